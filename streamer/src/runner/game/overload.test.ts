// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isOverloaded } from './overload.ts'

const CASES: [game: string, overloaded: boolean, rates: number[], running: number, waiting: number, gpu?: boolean][] = [
  ['Doom at its full rate on a busy machine', false, [35, 34, 36, 35], 0.5, 0.4],
  ['a puzzle that draws on input', false, [5, 14, 8, 20], 0.05, 0.02],
  ['a light game that is capped at 12', false, [12, 12, 12, 12], 0.2, 0.1],
  ['a game that spins to hold 25', false, [25, 25, 19, 25], 1, 0.05],
  ['a game with one bad second', false, [9], 1, 1],
  ['a game under a CPU limit', true, [25, 25, 25, 25], 0.2, 0.7],
  ['a game that fills a core', true, [27, 33, 22, 30], 1, 0],
  ['a heavy scene that does not change', true, [8, 8, 8, 8], 1.7, 0.1],
  ['a game that waits for its GPU', true, [27, 33, 22, 30], 0.4, 0, true],
]

for (const [game, overloaded, rates, runningCores, waitingCores, hasGpu = false] of CASES) {
  test(`${game} is ${overloaded ? '' : 'not '}overloaded`, () => {
    const samples = rates.map((fps) => ({ fps, runningCores, waitingCores }))
    assert.equal(isOverloaded(samples, hasGpu), overloaded)
  })
}
