// SPDX-License-Identifier: Apache-2.0
// `npm run bench:sessions`: what whole sessions of real games cost and sound like.

import { readOptions, wants } from './options.ts'
import { type Row, valueRow } from './report.ts'
import { measureDensity } from './sessions/density.ts'
import { measureDoom, measureExamples, measureRom, measureVsync } from './sessions/games.ts'
import { playedRows, sessionRows, vsyncRow } from './sessions/rows.ts'
import { measureSound, soundRows } from './sessions/sound.ts'
import { progress, runBench } from './support/run-bench.ts'

const PARTS: Readonly<Record<string, () => Promise<Row[]>>> = {
  doom: async () => sessionRows('doom', await repeat(async () => await measureDoom(options))),
  rom: async () => sessionRows('rom', await repeat(async () => await measureRom(options))),
  vsync: async () => [vsyncRow(await repeat(measureVsync))],
  sound: async () => soundRows(await repeat(async () => await measureSound())),
  density: async () => [valueRow({ name: 'roms-per-core', unit: '' }, [await measureDensity(options)])],
  examples: async () => [...(await measureExamples(options))].flatMap(([title, run]) => playedRows(title, [run])),
}

const DEFAULTS = { starts: 3, seconds: 4, warmUpSeconds: 2 }
const options = readOptions('sessions', Object.keys(PARTS), DEFAULTS, process.argv.slice(2))

async function repeat<T>(measure: () => Promise<T>): Promise<T[]> {
  const runs: T[] = []
  for (let run = 1; run <= options.starts; run++) {
    progress(`run ${run} of ${options.starts}`)
    runs.push(await measure())
  }
  return runs
}

await runBench('sessions', options, async (save) => {
  const rows: Row[] = []
  for (const [part, measure] of Object.entries(PARTS)) {
    if (!wants(options, part)) continue
    progress(part)
    rows.push(...(await measure()))
    await save(rows)
  }
  return rows
})
