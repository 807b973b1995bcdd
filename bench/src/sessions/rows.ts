// SPDX-License-Identifier: Apache-2.0
// The rows of `bench:sessions` for games, and their targets. Pure.

import { type Row, valueRow } from '../report.ts'
import type { Played } from './cost.ts'
import type { Session } from './games.ts'

/** A Game Boy draws 59.7 frames a second, and a short window may miss a few. */
export const FULL_ROM_FPS = 58

const CPU = '% of a core'
const TARGETS = {
  doom: { fps: 34, unwatched: 'unwatched-cpu' },
  rom: { fps: FULL_ROM_FPS, unwatched: 'left-cpu' },
}

/** What sizes a machine or a pod's requests. */
export function playedRows(game: string, runs: readonly Played[], leastFps?: number): Row[] {
  const of = (figure: keyof Played): number[] => runs.map((run) => run[figure])
  const target = leastFps === undefined ? {} : { target: { atLeast: leastFps } }
  return [
    valueRow({ name: `cpu ${game}`, unit: CPU }, of('cpuPercent')),
    valueRow({ name: `frames ${game}`, unit: 'frames/s', ...target }, of('fps')),
    valueRow({ name: `memory ${game}`, unit: 'MiB' }, of('memoryMib')),
    valueRow({ name: `video ${game}`, unit: 'kbit/s' }, of('kbps')),
  ]
}

/** `playedRows`, and the CPU time for each frame and without a viewer. */
export function sessionRows(game: 'doom' | 'rom', runs: readonly Session[]): Row[] {
  const { fps, unwatched } = TARGETS[game]
  const frameMs = runs.map((run) => (run.cpuPercent * 10) / run.fps)
  const unwatchedPercents = runs.map((run) => run.unwatchedPercent)
  return [
    ...playedRows(game, runs, fps),
    valueRow({ name: `frame-cpu ${game}`, unit: 'ms' }, frameMs),
    valueRow({ name: `${unwatched} ${game}`, unit: CPU }, unwatchedPercents),
  ]
}

/** The desktop refreshes at 60 Hz. */
export function vsyncRow(rates: readonly number[]): Row {
  return valueRow({ name: 'vsync', unit: 'frames/s', target: { atLeast: 58, value: 61 } }, rates)
}
