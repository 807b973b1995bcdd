// SPDX-License-Identifier: Apache-2.0
// Text and plots of docs/benchmarks.md, from reports and hand-written notes. Pure: rendering twice gives the same bytes.

import { barPlot, distributionPlot, type GrowthSeries, growthPlot, stagePlot } from './plots.ts'
import { describeTarget, misses, type Report, type Row } from './report.ts'
import { significant } from './stats.ts'

/** One picture of a bench, made of the rows that it names; left out where the bench has none of them. */
export interface Plot {
  /** Name of the file without `.svg`. */
  file: string
  title: string
  /** `growth` wants rows that are called `what 10 sizes, series`. */
  kind: 'distribution' | 'bars' | 'stages' | 'growth'
  rows: readonly string[]
}

export interface BenchText {
  bench: string
  title: string
  /** How it measures, in Markdown. */
  about: string
  /** What each row measures, by the beginning of its name; the longest that fits counts. */
  rows: Readonly<Record<string, string>>
  /** Rows that the page shows, where they are so many that the pictures say more; the others stay in tools/bench/results. */
  shown?: RegExp
  plots: readonly Plot[]
}

/** The notes file: text by heading, of which one may have several, with ` | ` between them; text before the first is dropped. */
export function parseNotes(markdown: string): Map<string, string> {
  const sections = markdown.split(/^# /m).slice(1)
  return new Map(
    sections.flatMap((section) => {
      const [headings = '', ...body] = section.split('\n')
      return headings.split(' | ').map((heading): [string, string] => [heading.trim(), body.join('\n').trim()])
    }),
  )
}

/** The whole page. */
export function renderPage(
  texts: readonly BenchText[],
  reports: readonly Report[],
  notes: ReadonlyMap<string, string>,
): string {
  const parts = texts.flatMap((text) => {
    const report = reports.find(({ bench }) => bench === text.bench)
    return report === undefined ? [] : [renderBench(text, report, notes)]
  })
  const intro = notes.get('introduction') ?? ''
  return `<!-- Written by \`npm run bench\` from tools/bench/results/; edit tools/bench/results/notes.md instead. -->\n\n# Benchmarks\n\n${intro}\n\n${parts.join('\n\n')}\n`
}

function renderBench(text: BenchText, report: Report, notes: ReadonlyMap<string, string>): string {
  const { cpu, cores, memoryGib, kernel, system, node, date } = report.machine
  const machine = `${cpu}, ${cores} cores, ${memoryGib} GiB, Linux ${kernel}, ${system}, Node ${node.slice(1)}`
  const pictures = text.plots
    .filter((plot) => plotRows(plot, report).length > 0)
    .map(({ file, title }) => `![${title}](img/${file}.svg)`)
  return [
    `## ${text.title}`,
    text.about,
    `Measured ${date.slice(0, 10)} at commit \`${report.commit}\` with \`${report.settings}\` on ${machine}.`,
    table(text, report.rows),
    ...pictures,
    missedTargets(report, notes),
    notes.get(`bench ${report.bench}`) ?? '',
  ]
    .filter((part) => part !== '')
    .join('\n\n')
}

function table(text: BenchText, rows: readonly Row[]): string {
  const shown = rows.filter(({ name }) => text.shown?.test(name) !== false)
  const meanings = shown.map(({ name }) => meaningOf(text, name))
  const lines = shown.map((row, i) => {
    const result = resultOf(row)
    const meaning = meanings[i] === meanings[i - 1] ? 'as above' : meanings[i]
    const cells = [row.name, row.ok === false ? `**${result}**` : result, describeTarget(row.target), meaning]
    return `| ${cells.join(' | ')} |`
  })
  return ['| row | result | target | what it measures |', '|---|---|---|---|', ...lines].join('\n')
}

/** The sentence for a row; empty where it has none. */
export function meaningOf({ rows }: Pick<BenchText, 'rows'>, name: string): string {
  const fitting = Object.keys(rows).filter((start) => name.startsWith(start))
  const [longest = ''] = fitting.toSorted((a, b) => b.length - a.length)
  return rows[longest] ?? ''
}

/** Percentiles 50, 95 and 99 of a distribution, as far as there are enough samples, or the one value. */
function resultOf({ unit, p50, p95, p99, value }: Row): string {
  const figures = value === undefined ? [p50, p95, p99] : [value]
  const texts = figures.map((figure) => (figure === undefined ? '–' : String(significant(figure, 3))))
  return `${texts.join(' / ')} ${unit}`.trim()
}

/** What takes the time where a target is missed, from the notes: rows with one cause in one line. */
function missedTargets({ rows }: Report, notes: ReadonlyMap<string, string>): string {
  const missed = rows.filter((row) => misses(row).length > 0)
  if (missed.length === 0) return ''
  const causes = Map.groupBy(missed, ({ name }) => notes.get(name) ?? 'The cause is not known yet.')
  const lines = [...causes].map(
    ([cause, of]) => `- **${of.map(({ name }) => name).join(', ')}.** ${cause.replaceAll('\n', ' ')}`,
  )
  return `Why targets are missed:\n\n${lines.join('\n')}`
}

/** The SVG of each plot whose rows exist, by file name. */
export function renderPlots(texts: readonly BenchText[], reports: readonly Report[]): Map<string, string> {
  const files = new Map<string, string>()
  for (const { bench, plots } of texts) {
    const report = reports.find((candidate) => candidate.bench === bench)
    for (const plot of report === undefined ? [] : plots) {
      const rows = plotRows(plot, report)
      if (rows.length > 0) files.set(`${plot.file}.svg`, draw(plot, rows))
    }
  }
  return files
}

function plotRows(plot: Plot, report: Report | undefined): Row[] {
  return plot.rows.flatMap((name) => report?.rows.find((row) => row.name === name) ?? [])
}

function draw({ kind, title }: Plot, rows: readonly Row[]): string {
  const unit = rows[0]?.unit ?? ''
  switch (kind) {
    case 'distribution':
      return distributionPlot(
        title,
        unit,
        rows.map(({ name, starts = [] }) => ({ name, starts })),
      )
    case 'stages':
      return stagePlot(
        title,
        unit,
        rows.map(({ name, p50 = 0 }) => ({ name: name.replace(/^stage /, ''), value: significant(p50, 3) })),
      )
    case 'bars':
      return barPlot(title, rows.map(barOf))
    case 'growth':
      return growthPlot(title, /\d+ (\w+),/.exec(rows[0]?.name ?? '')?.[1] ?? '', unit, seriesOf(rows))
  }
}

function seriesOf(rows: readonly Row[]): GrowthSeries[] {
  const series = Map.groupBy(rows, ({ name }) => name.split(', ')[1] ?? '')
  const sizeOf = ({ name }: Row): number => Number(/\d+/.exec(name)?.[0])
  return [...series].map(([name, each]) => ({ name, points: each.map((row) => [sizeOf(row), row.value ?? 0]) }))
}

function barOf({ name, unit, value, p50, target }: Row): Parameters<typeof barPlot>[1][number] {
  const limit = value === undefined ? target?.p50 : (target?.value ?? target?.atLeast)
  const bar = { name, unit, value: value ?? p50 ?? 0 }
  return limit === undefined ? bar : { ...bar, target: limit }
}
