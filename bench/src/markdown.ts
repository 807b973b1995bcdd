// SPDX-License-Identifier: Apache-2.0
// Renders docs/benchmarks.md, its plots and bench/README.md from reports and notes. Pure and deterministic.

import { distributionPlot, stagePlot } from './plots.ts'
import { describeTarget, misses, type Report, type Row } from './report.ts'
import { significant } from './stats.ts'

/** One plot of a bench, made of the rows that it names; left out where the bench has none of them. */
export interface Plot {
  /** Name of the file without `.svg`. */
  file: string
  title: string
  kind: 'distribution' | 'stages'
  rows: readonly string[]
}

export interface BenchText {
  bench: string
  /** Letters, hyphens and spaces only, because the anchor is derived from it. */
  title: string
  command: string
  /** How it measures, in Markdown. */
  about: string
  /** What each row measures, by the beginning of its name; the longest that fits counts. */
  rows: Readonly<Record<string, string>>
  /** Whether single values are followed by the range of their starts. */
  showsSpread?: true
  plots?: readonly Plot[]
}

/** A row that docs/benchmarks.md shows. */
export interface Headline {
  bench: string
  row: string
  /** What the row means to a user. */
  label: string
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

/** Everything that the pages are made from. */
export interface Sources {
  texts: readonly BenchText[]
  headlines: readonly Headline[]
  reports: readonly Report[]
  notes: ReadonlyMap<string, string>
}

const GENERATED = '<!-- Written by `npm run bench` from bench/results/; edit bench/notes.md instead. -->'

/** The text of docs/benchmarks.md: the method, then the headline rows of each bench that has some. */
export function renderPage(sources: Sources): string {
  const { notes } = sources
  return `${paragraphs([
    GENERATED,
    '# Benchmarks',
    notes.get('introduction'),
    ...measured(sources).map(({ text, report }) => summary(text, report, sources)),
    notes.get('closing'),
  ])}\n`
}

/** The text of bench/README.md: the full table of every bench, and why targets are missed. */
export function renderReadme(sources: Sources): string {
  const { notes } = sources
  const benches = measured(sources)
  const missed = benches.flatMap(({ report }) => report.rows).filter((row) => misses(row).length > 0)
  return `${paragraphs([
    GENERATED,
    '# Benchmark tools and full results',
    notes.get('readme'),
    ...benches.map(({ text, report }) => renderBench(text, report, notes)),
    missedTargets(missed, notes),
    notes.get('without targets'),
    notes.get('one-off'),
  ])}\n`
}

function measured({ texts, reports }: Sources): { text: BenchText; report: Report }[] {
  return texts.flatMap((text) => {
    const report = reports.find(({ bench }) => bench === text.bench)
    return report === undefined ? [] : [{ text, report }]
  })
}

function paragraphs(parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined && part !== '').join('\n\n')
}

function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  return [line(headings), `${'|---'.repeat(headings.length)}|`, ...rows.map(line)].join('\n')
}

function anchorOf({ title }: BenchText): string {
  return title.toLowerCase().replaceAll(' ', '-')
}

/** Rows that a partial run has not measured are left out. */
function summary(text: BenchText, report: Report, { headlines, notes }: Sources): string {
  const cells = headlines.flatMap(({ bench, row: name, label }) => {
    const row = report.rows.find((candidate) => candidate.name === name)
    if (bench !== text.bench || row === undefined) return []
    const tail = row.p95 === undefined ? spreadOf(text, row) : ` (p95: ${rounded(row.p95)})`
    return [[label, `${rounded(row.value ?? row.p50)} ${row.unit}${tail}`]]
  })
  if (cells.length === 0) return ''
  const { cpu, cores } = report.machine
  const link = `[Full table](../bench/README.md#${anchorOf(text)})`
  return paragraphs([
    `## ${text.title}`,
    notes.get(`summary ${text.bench}`),
    table(['what', 'median'], cells),
    `Measured by \`${text.command}\` at commit \`${report.commit}\`, on ${cores} cores of ${cpu}. ${link}.`,
  ])
}

function renderBench(text: BenchText, report: Report, notes: ReadonlyMap<string, string>): string {
  const { cpu, cores, memoryGib, kernel, system, node, date } = report.machine
  const machine = `${cpu}, ${cores} cores, ${memoryGib} GiB, Linux ${kernel}, ${system}, Node ${node.slice(1)}`
  const plots = (text.plots ?? [])
    .filter((plot) => plotRows(plot, report).length > 0)
    .map(({ file, title }) => `![${title}](../docs/img/${file}.svg)`)
  return paragraphs([
    `## ${text.title}`,
    `\`\`\`\n${text.command}\n\`\`\``,
    text.about,
    `Measured ${date.slice(0, 10)} at commit \`${report.commit}\` with \`${report.settings}\` on ${machine}.`,
    resultTable(text, report.rows),
    ...plots,
    notes.get(`bench ${report.bench}`),
  ])
}

function resultTable(text: BenchText, rows: readonly Row[]): string {
  const meanings = rows.map(({ name }) => meaningOf(text, name))
  const cells = rows.map((row, i) => [
    row.name,
    (row.ok === false ? `**${resultOf(row)}**` : resultOf(row)) + spreadOf(text, row),
    row.target === null ? '' : describeTarget(row.target),
    meanings[i] === meanings[i - 1] ? 'as above' : (meanings[i] ?? ''),
  ])
  return table(['row', 'result', 'target', 'what it measures'], cells)
}

/** The sentence for a row; empty where it has none. */
export function meaningOf({ rows }: Pick<BenchText, 'rows'>, name: string): string {
  const fitting = Object.keys(rows).filter((start) => name.startsWith(start))
  const [longest = ''] = fitting.toSorted((a, b) => b.length - a.length)
  return rows[longest] ?? ''
}

/** Percentiles 50, 95 and 99 of a distribution, as far as there are enough samples, or the one value. */
function resultOf({ unit, p50, p95, p99, value }: Row): string {
  const values = value === undefined ? [p50, p95, p99] : [value]
  return `${values.map(rounded).join(' / ')} ${unit}`.trim()
}

function spreadOf({ showsSpread }: BenchText, { value, starts = [] }: Row): string {
  if (!showsSpread || value === undefined || starts.length < 2) return ''
  return ` (${rounded(Math.min(...starts.flat()))} to ${rounded(Math.max(...starts.flat()))})`
}

function rounded(value: number | undefined): string {
  return value === undefined ? '–' : String(significant(value, 3))
}

/** The cause of each missed target, from the notes. Rows with the same cause share a line. */
function missedTargets(missed: readonly Row[], notes: ReadonlyMap<string, string>): string {
  if (missed.length === 0) return ''
  const causes = Map.groupBy(missed, ({ name }) => notes.get(name) ?? 'The cause is not known yet.')
  const lines = [...causes].map(
    ([cause, of]) => `- **${of.map(({ name }) => name).join(', ')}.** ${cause.replaceAll('\n', ' ')}`,
  )
  return `## Why targets are missed\n\n${lines.join('\n')}`
}

/** The SVG of each plot whose rows exist, by file name. */
export function renderPlots(texts: readonly BenchText[], reports: readonly Report[]): Map<string, string> {
  const files = new Map<string, string>()
  for (const { bench, plots = [] } of texts) {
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
  }
}
