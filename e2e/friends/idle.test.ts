// SPDX-License-Identifier: Apache-2.0
// What a large library costs while nobody uses it.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { enterOwnNetwork } from '@nestri/cluster'
import { pause } from '@nestri/runtime'
import { descendants } from '../support/index.ts'
import { writeGames } from '../support/library/machine.ts'
import { gameObject } from '../support/library/site.ts'
import { ACME, Lab } from './support/lab.ts'
import { startService } from './support/service.ts'

const skip = enterOwnNetwork(import.meta.url)
/** V8 collects the garbage of the start within this time. */
const SETTLE_MS = 40_000
/** Launcher and relay have a burst of work about every 100 s, which a shorter window would miss or overstate. */
const MEASURE_MS = 200_000
const TICK_MS = 10

/** User and system time, with that of ended children. */
function cpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * TICK_MS, 0)
}

test('an idle library with 5,000 games uses under 1 % of a core', { skip }, async (t) => {
  await using lab = await Lab.open()
  const folder = join(lab.folder, 'games')
  await writeGames(
    folder,
    Array.from({ length: 5_000 }, (_, at) => gameObject(`game-${at}`, `Game ${at}`)),
  )
  await lab.startRouter()
  const libraries = Object.entries({ lan: ['--lan', '--port', '9000'], internet: ['--internet', ...ACME] }).map(
    ([mode, words]) => ({
      mode,
      service: startService(lab, lab.home, mode, ['start', folder, ...words]),
    }),
  )
  for (const { service } of libraries) {
    await service.says(/: 5000 games/, 120_000)
    await service.reaches()
  }
  await pause(SETTLE_MS)
  const measure = async ({ mode, service }: (typeof libraries)[number]): Promise<number> => {
    const launcher = service.child.pid ?? 0
    const pids = [launcher, ...descendants(launcher, /./)]
    const before = pids.map(cpuMs)
    await pause(MEASURE_MS)
    const usedMs = pids.map((pid, at) => cpuMs(pid) - (before[at] ?? 0))
    const percent = (100 * usedMs.reduce((sum, ms) => sum + ms)) / MEASURE_MS
    t.diagnostic(`--${mode}: ${percent.toFixed(2)} % of a core; ms by process: ${usedMs.join(', ')}`)
    return percent
  }
  assert.ok(Math.max(...(await Promise.all(libraries.map(measure)))) < 1)
})
