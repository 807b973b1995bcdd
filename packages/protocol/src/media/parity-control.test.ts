// SPDX-License-Identifier: Apache-2.0
// The parity decision on simulated lines, in virtual time.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Line, simulate } from '../../test/simulated-line.ts'
import { controlParity, NO_PARITY, noteSoundLoss, type ParityState } from './parity-control.ts'

const CLEAN: Line = { rateKbps: 30_000, queueMs: 200, delayMs: 15, jitterMs: 0, loss: 0 }
const SEEDS = [1, 2, 3]
const IMPAIRED_FROM_MS = 5_000
const IMPAIRED_MS = 15_000
const OFF_WITHIN_MS = 6_500

type Decided = Pick<ParityState, 'percent' | 'repeatsSound' | 'share'> & { ms: number }
interface Scenario {
  seed: number
  line: (ms: number) => Partial<Line>
  delayMs?: number
  /** The share of its target that the encoder sends. */
  spends?: number
  losesSound?: (ms: number) => boolean
}

/** Every decision. Times count from the start of the impairment. */
function run({ seed, line, delayMs = 15, spends = 0.75, losesSound }: Scenario): Decided[] {
  const decided: Decided[] = []
  let state = NO_PARITY
  simulate({
    seed,
    spends,
    durationMs: 28_000,
    line: (atMs) => {
      const ms = atMs - IMPAIRED_FROM_MS
      return { ...CLEAN, delayMs, ...(ms >= 0 && ms < IMPAIRED_MS ? line(ms) : {}) }
    },
    onReport: (report, atMs) => {
      const ms = atMs - IMPAIRED_FROM_MS
      if (ms >= 0 && ms < IMPAIRED_MS && losesSound?.(ms) === true) state = noteSoundLoss(state, atMs)
      state = controlParity(state, report, atMs)
      decided.push({ ms, percent: state.percent, repeatsSound: state.repeatsSound, share: state.share })
    },
  })
  assert.ok(decided.length > 100)
  return decided
}

function assertAll(decided: Decided[], [fromMs, toMs]: [number, number], holds: (one: Decided) => boolean): void {
  const wrong = decided.find((one) => one.ms >= fromMs && one.ms < toMs && !holds(one))
  assert.equal(wrong, undefined)
}

for (const { loss, least, most, spends, withinMs } of [
  { loss: 0.01, least: 15, most: 30, spends: 0.75, withinMs: 2_000 },
  { loss: 0.03, least: 25, most: 35, spends: 0.75, withinMs: 1_500 },
  { loss: 0.03, least: 25, most: 35, spends: 0.15, withinMs: 3_000 },
  { loss: 0.08, least: 35, most: 35, spends: 0.75, withinMs: 1_500 },
]) {
  test(`random loss of ${loss} at ${spends} of the bitrate gets ${least} to ${most} % parity while it lasts`, () => {
    for (const [seed, delayMs] of [5, 40, 100].entries()) {
      const decided = run({ seed: seed + 1, delayMs, spends, line: () => ({ loss, jitterMs: 5 }) })
      assertAll(decided, [withinMs, IMPAIRED_MS], ({ percent }) => percent >= least && percent <= most)
      assertAll(decided, [withinMs, IMPAIRED_MS], (one) => one.repeatsSound && one.share > one.percent / 100)
      assertAll(decided, [IMPAIRED_MS + OFF_WITHIN_MS, Infinity], ({ share }) => share === 0)
    }
  })
}

const WITHOUT_PARITY: Record<string, Scenario['line']> = {
  'a clean line': () => ({}),
  jitter: () => ({ jitterMs: 30 }),
  'a rare lost packet': () => ({ loss: 0.0002 }),
  'a long outage': (ms) => ({ loss: ms < 2_000 ? 1 : 0 }),
  'a short outage every second': (ms) => ({ loss: ms % 1_000 < 150 ? 1 : 0 }),
  'congestion behind a deep queue': () => ({ rateKbps: 1_500, queueMs: 800 }),
  'congestion behind a short queue': () => ({ rateKbps: 3_000, queueMs: 60 }),
}
for (const [name, line] of Object.entries(WITHOUT_PARITY)) {
  test(`no parity for ${name}`, () => {
    for (const seed of SEEDS) assertAll(run({ seed, line }), [-Infinity, Infinity], ({ share }) => share === 0)
  })
}

test('sound is repeated while it is lost in a still scene, but not after one loss', () => {
  const still = { seed: 1, spends: 0.001, line: () => ({}) }
  const lossy = run({ ...still, losesSound: (ms) => ms % 400 === 0 })
  assertAll(lossy, [1_000, IMPAIRED_MS], (one) => one.repeatsSound && one.percent === 0 && one.share === 0.12)
  assertAll(lossy, [IMPAIRED_MS + OFF_WITHIN_MS, Infinity], ({ repeatsSound }) => !repeatsSound)
  assertAll(run({ ...still, losesSound: (ms) => ms < 300 }), [0, Infinity], ({ repeatsSound }) => !repeatsSound)
})
