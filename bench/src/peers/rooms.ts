// SPDX-License-Identifier: Apache-2.0
// One player's room of ours beside that of Selkies, in many short pairs. A pair measures each of them once,
// so that whatever the machine does meanwhile meets both.

import { availableParallelism } from 'node:os'
import { openBrowser } from '@nestri/e2e'
import { type BenchOptions, wants } from '../options.ts'
import type { Row } from '../report.ts'
import { median } from '../stats.ts'
import { buildNativePrograms } from '../support/native-programs.ts'
import { progress } from '../support/run-bench.ts'
import { openOurs } from './ours.ts'
import { OURS, pairRows, SELKIES } from './pair-rows.ts'
import type { Pair } from './pair-rows.ts'
import { openSelkies } from './selkies.ts'
import { playDoom, playOpenGl, playScene } from './turns.ts'

const SYSTEMS = [
  { name: OURS, open: openOurs },
  { name: SELKIES, open: openSelkies },
]
const TURNS = { scene: playScene, doom: playDoom, '1080p': playOpenGl }
/** With fewer, the browser falls far behind both systems at 1080p, so that turn runs only if it is asked for. */
const CORES_FOR_1080P = 4
/** What `--only` takes beside Selkies. */
export const ROOM_PARTS: readonly string[] = Object.keys(TURNS)

/** Measures `starts` pairs, every other one in the opposite order. */
export async function compareRooms(options: BenchOptions, save: (rows: Row[]) => Promise<void>): Promise<Row[]> {
  await buildNativePrograms()
  const isTooLarge = (part: string): boolean =>
    part === '1080p' && options.only.length === 0 && availableParallelism() < CORES_FOR_1080P
  const turns = Object.entries(TURNS).flatMap(([part, turn]) => (wants(options, part) && !isTooLarge(part) ? turn : []))
  await using browser = await openBrowser()
  const pairs: Pair[] = []
  for (let i = 0; i < options.starts; i++) {
    const pair: Pair = {}
    for (const turn of turns) {
      for (const { name, open } of i % 2 === 0 ? SYSTEMS : SYSTEMS.toReversed()) {
        const figures = await turn(open, browser, options)
        pair[name] = { ...pair[name], ...figures }
        const medians = Object.entries(figures).map(([row, value]) => `${row} ${medianText([value].flat())}`)
        progress(`pair ${i + 1}, ${name}: ${medians.join(', ')}`)
      }
    }
    pairs.push(pair)
    await save(pairRows(pairs))
  }
  return pairRows(pairs)
}

function medianText(samples: readonly number[]): string {
  return samples.length === 0 ? 'none' : median(samples).toFixed(1)
}
