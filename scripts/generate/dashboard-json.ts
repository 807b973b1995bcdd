// SPDX-License-Identifier: Apache-2.0
// Writes the Grafana dashboards of charts/nestri/dashboards from what dashboards.ts says of them. Pure.

import {
  LegendDisplayMode,
  LegendPlacement,
  ReduceDataOptionsBuilder,
  SortOrder,
  StackingConfigBuilder,
  StackingMode,
  TooltipDisplayMode,
  VizLegendOptionsBuilder,
  VizTooltipOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common'
import {
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkBuilder,
  DashboardLinkType,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard'
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus'
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat'
import { PanelBuilder as TimeSeriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries'
import type { DashboardSpec, PanelSpec } from './dashboard-spec.ts'
import { DASHBOARDS } from './dashboards.ts'

const SOURCE = { type: 'prometheus', uid: '${datasource}' } as const
/** Grafana's grid is 24 wide. */
const SIZES = { number: { span: 6, height: 4 }, lines: { span: 12, height: 8 }, stack: { span: 12, height: 8 } }

/** The dashboards' files, by path from the repository's root. */
export function generateDashboards(): Record<string, string> {
  const files = DASHBOARDS.map((spec): [string, string] => [
    `charts/nestri/dashboards/${spec.id}.json`,
    `${JSON.stringify(dashboardOf(spec).build(), null, 2)}\n`,
  ])
  return Object.fromEntries(files)
}

function dashboardOf({ id, title, text, variables, rows }: DashboardSpec): DashboardBuilder {
  const dashboard = new DashboardBuilder(`Nestri / ${title}`)
    .uid(`nestri-${id}`)
    .description(text)
    .tags(['nestri'])
    .time({ from: 'now-1h', to: 'now' })
    .refresh('30s')
    .timezone('browser')
    .tooltip(DashboardCursorSync.Crosshair)
    .readonly()
    .link(
      new DashboardLinkBuilder('Nestri')
        .type(DashboardLinkType.Dashboards)
        .tags(['nestri'])
        .asDropdown(true)
        .includeVars(true)
        .keepTime(true),
    )
    .withVariable(new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'))
  for (const [name, { label, query }] of Object.entries(variables)) {
    dashboard.withVariable(
      new QueryVariableBuilder(name)
        .label(label)
        .datasource(SOURCE)
        .query({ query, refId: name })
        .definition(query)
        .refresh(VariableRefresh.OnTimeRangeChanged)
        .sort(VariableSort.AlphabeticalAsc)
        .multi(true)
        .includeAll(true)
        .allValue('.*')
        .current({ text: 'All', value: '$__all' }),
    )
  }
  let number = 0
  for (const [row, panels] of Object.entries(rows)) {
    dashboard.withRow(new RowBuilder(row).id(++number))
    for (const panel of panels) dashboard.withPanel(panelOf(panel).id(++number))
  }
  return dashboard
}

function panelOf(spec: PanelSpec): StatBuilder | TimeSeriesBuilder {
  const { title, text, unit, show = 'lines', queries } = spec
  const panel = show === 'number' ? numberPanel() : linesPanel(show === 'stack')
  const { span, height } = SIZES[show]
  panel.title(title).description(text).datasource(SOURCE).unit(unit).span(span).height(height).noValue('0')
  for (const [index, [legend, expression]] of Object.entries(queries).entries()) {
    const query = new DataqueryBuilder()
      .datasource(SOURCE)
      .refId(String.fromCharCode(65 + index))
      .expr(expression)
      .legendFormat(legend)
    panel.withTarget(show === 'number' ? query.instant() : query.range())
  }
  return panel
}

function numberPanel(): StatBuilder {
  return new StatBuilder().reduceOptions(new ReduceDataOptionsBuilder().calcs(['lastNotNull']))
}

function linesPanel(stacked: boolean): TimeSeriesBuilder {
  const panel = new TimeSeriesBuilder()
    .min(0)
    .lineWidth(1)
    .fillOpacity(stacked ? 40 : 8)
    .legend(
      new VizLegendOptionsBuilder()
        .displayMode(LegendDisplayMode.List)
        .placement(LegendPlacement.Bottom)
        .showLegend(true),
    )
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi).sort(SortOrder.Descending))
  return stacked ? panel.stacking(new StackingConfigBuilder().mode(StackingMode.Normal)) : panel
}
