// SPDX-License-Identifier: Apache-2.0
// Writes docs/benchmarks.md, its plots and bench/README.md from bench/results/ and bench/notes.md.
// It also updates the figures in README.md and docs/choosing.md.

import { readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { BENCH_TEXTS, HEADLINES } from './bench-texts.ts'
import { parseNotes, renderPage, renderPlots, renderReadme, type Sources } from './markdown.ts'
import { parseReport, type Report } from './report.ts'
import { withSizingTable } from './sessions/sizing.ts'
import { FRONT_SECTIONS, isOneRecording, withPerformance } from './support/front-page.ts'

/** Where the committed reports are. */
export const RESULTS: string = fileURLToPath(new URL('../results/', import.meta.url))
const NOTES: string = fileURLToPath(new URL('../notes.md', import.meta.url))
const README: string = fileURLToPath(new URL('../README.md', import.meta.url))
const DOCS: string = fileURLToPath(new URL('../../docs/', import.meta.url))

/** Reads every report of a folder. */
export async function readReports(folder: string): Promise<Report[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.json')).sort()
  return await Promise.all(names.map(async (name) => parseReport(await readFile(join(folder, name), 'utf8'))))
}

/** Rewrites the notes' relative links for a page in `folder`. */
function rebaseLinks(notes: string, folder: string): string {
  return notes.replaceAll(/(?<=\]\()\.\.\/[^)#]*/g, (path) => relative(folder, join(dirname(NOTES), path)))
}

/** The text of every generated file, by its absolute path. */
export async function render(): Promise<Map<string, string>> {
  const reports = await readReports(RESULTS)
  const notes = await readFile(NOTES, 'utf8')
  const sources = (folder: string): Sources => ({
    texts: BENCH_TEXTS,
    headlines: HEADLINES,
    reports,
    notes: parseNotes(rebaseLinks(notes, folder)),
  })
  const files = new Map([
    [join(DOCS, 'benchmarks.md'), renderPage(sources(DOCS))],
    [README, renderReadme(sources(dirname(README)))],
  ])
  for (const [name, svg] of renderPlots(BENCH_TEXTS, reports)) files.set(join(DOCS, 'img', name), svg)
  const sessions = reports.find(({ bench }) => bench === 'sessions')?.rows ?? []
  const [choosing, front] = [join(DOCS, 'choosing.md'), join(DOCS, '../README.md')]
  files.set(choosing, withSizingTable(await readFile(choosing, 'utf8'), sessions))
  let page = await readFile(front, 'utf8')
  for (const [note, heading] of Object.entries(FRONT_SECTIONS)) {
    const template = sources(dirname(front)).notes.get(note) ?? ''
    // A section says that its figures are one recording, so it keeps them until all have been recorded again.
    if (isOneRecording(template, reports)) page = withPerformance(page, template, reports, heading)
  }
  files.set(front, page)
  return files
}

if (import.meta.main) {
  for (const [file, text] of await render()) {
    await writeFile(file, text)
    console.log(file)
  }
}
