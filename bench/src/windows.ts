// SPDX-License-Identifier: Apache-2.0
// `npm run bench:windows`: what a person's first Play of a Windows game costs, and what a large game adds.

import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { addLargeGameData } from '@nestri/e2e'
import { newFriend, type Site, type Suite } from '@nestri/e2e/library'
import * as pc from '@nestri/e2e/pc'
import type { Page } from 'playwright-core'
import { readOptions, wants } from './options.ts'
import { type Row, valueRow } from './report.ts'
import { progress, runBench } from './support/run-bench.ts'
import { withCluster } from './support/with-cluster.ts'

const DEFAULTS = { starts: 3, seconds: 1, warmUpSeconds: 0 }
const options = readOptions('windows', ['machine', 'cluster'], DEFAULTS, process.argv.slice(2))

interface Library {
  site: Site
  host: Page
  foldersOf: (person: string) => Promise<string[]>
}

async function fill(folder: string): Promise<void> {
  for (const title of ['Tiny', 'Large']) pc.putGame(join(folder, title), ['game.exe', await pc.buildProbe()])
  addLargeGameData(join(folder, 'Large'))
}

/** The time from Play to the game's first frame, in ms. The session has ended afterwards. */
async function playOnce(site: Site, page: Page, title: string): Promise<number> {
  await pc.start(page, title)
  const startMs = performance.now()
  await pc.probeShows(page, { isDxvk: true }, 180_000)
  const ms = performance.now() - startMs
  await pc.end(site, page)
  return ms
}

async function measure(where: string, { site, host, foldersOf }: Library): Promise<Row[]> {
  const play = async (page: Page, title: string, person: string): Promise<{ ms: number; mib: number }> => {
    const ms = await playOnce(site, page, title)
    const total = execFileSync('du', ['-skc', ...(await foldersOf(person))], { encoding: 'utf8' })
    return { ms, mib: Number(/(\d+)\ttotal/.exec(total)?.[1]) / 1_024 }
  }
  // The machine's template, and the kernel's cache of Wine's files, are nobody's first Play.
  await play(host, 'Tiny', 'host')
  const runs: Record<'first' | 'second' | 'large', { ms: number; mib: number }>[] = []
  for (let run = 1; run <= options.starts; run++) {
    progress(`${where}: run ${run} of ${options.starts}`)
    const person = `player${run}`
    await using page = await newFriend(host, person)
    const [first, second] = [await play(page, 'Tiny', person), await play(page, 'Tiny', person)]
    runs.push({ first, second, large: await play(page, 'Large', person) })
  }
  const row = (name: string, unit: string, of: (run: (typeof runs)[number]) => number, value?: number): Row =>
    valueRow({ name: `${name} ${where}`, unit, ...(value !== undefined && { target: { value } }) }, runs.map(of))
  return [
    row('play second', 'ms', ({ second }) => second.ms),
    row('ratio first/second', 'ratio', ({ first, second }) => first.ms / second.ms, 1.5),
    row('ratio large/tiny', 'ratio', ({ large, second }) => large.ms / second.ms, 2),
    row('home first', 'MiB', ({ first }) => first.mib, 30),
    row('home large', 'MiB', ({ large }) => large.mib, 30),
  ]
}

async function onMachine(): Promise<Row[]> {
  await using system = await pc.openDebian13(64)
  await using library = await pc.openPcLibrary(system, fill)
  const data = join(library.site.home, '.local/share/nestri')
  const foldersOf = async (person: string): Promise<string[]> =>
    ['homes', 'layers'].map((part) => join(data, part, person))
  return await measure('machine', { ...library, foldersOf })
}

async function onCluster(suite: Suite): Promise<Row[]> {
  await using cluster = await pc.openPcCluster(suite, 2, fill)
  return await measure('cluster', { ...cluster, foldersOf: async (person) => [await cluster.homeOf(person)] })
}

await runBench('windows', options, async (save) => {
  if (pc.NEEDS_ROOT !== false) {
    progress(`nothing is measured, because ${pc.NEEDS_ROOT}`)
    return []
  }
  const rows = wants(options, 'machine') ? await onMachine() : []
  await save(rows)
  return wants(options, 'cluster') ? [...rows, ...(await withCluster(onCluster))] : rows
})
