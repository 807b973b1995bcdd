// SPDX-License-Identifier: Apache-2.0
// The controller on simulated lines, in virtual time, and on feedback that was recorded from Chromium.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { type Line, simulate } from '../../test/simulated-line.ts'
import { controlLink, type LinkReport, startLink } from './link-control.ts'

const CLEAN: Line = { rateKbps: 30_000, queueMs: 200, delayMs: 15, jitterMs: 0, loss: 0 }
const SEEDS = [1, 2, 3]

/** The line is clean for 10 s, impaired for 20 s, and clean again for 12 s. */
function run(
  impaired: (ms: number) => Partial<Line>,
  options: Partial<Parameters<typeof simulate>[0]> = {},
  clean = {},
) {
  const usual = { ...CLEAN, ...clean }
  const line = (ms: number) => (ms >= 10_000 && ms < 30_000 ? { ...usual, ...impaired(ms - 10_000) } : usual)
  const result = simulate({ line, durationMs: 42_000, seed: 1, ...options })
  const before = result.targetAt(9_999)
  return {
    ...result.between(10_000, 30_000),
    before,
    usedKbps: result.between(20_000, 30_000).arrivedKbps,
    backAfterMs: result.reaches(0.8 * before, 30_000) - 30_000,
  }
}

function holds(condition: boolean, ...context: unknown[]): void {
  assert.ok(condition, JSON.stringify(context))
}

test('a clean line gets the highest bitrate and no pause', () => {
  const result = run(() => ({}))
  assert.deepEqual([result.before, result.lowestKbps, result.skippedFrames], [8_000, 8_000, 0])
})

test('when capacity falls, the video stays fresh, uses the line, and is back within 10 s', () => {
  for (const [maxKbps, rateKbps] of [
    [8_000, 800],
    [8_000, 1_500],
    [8_000, 5_000],
    [40_000, 4_000],
    [80_000, 20_000],
  ] as const) {
    for (const queueMs of [50, 200, 800, 2_000]) {
      for (const delayMs of [2, 15, 40]) {
        for (const spends of [0.75, 1.1]) {
          const result = run(() => ({ rateKbps, queueMs }), { maxKbps, spends }, { rateKbps: 4 * maxKbps, delayMs })
          const context = { maxKbps, rateKbps, queueMs, delayMs, spends, ...result }
          holds(result.stale <= 0.15 && result.usedKbps >= 0.6 * rateKbps && result.backAfterMs <= 10_000, context)
        }
      }
    }
  }
})

test('outages, stalls, jitter and random loss leave the bitrate up', () => {
  const lines: Record<string, (ms: number) => Partial<Line>> = {
    'outage of 200 ms': (ms) => ({ loss: ms % 4_000 < 200 ? 1 : 0 }),
    'outage of 1 s': (ms) => ({ loss: ms % 4_000 < 1_000 ? 1 : 0 }),
    'stall of 150 ms': (ms) => ({ isStalled: ms % 4_000 < 150 }),
    'stall of 400 ms': (ms) => ({ isStalled: ms % 2_000 < 400 }),
    'jitter of 30 ms': () => ({ jitterMs: 30 }),
    '2 % loss': () => ({ loss: 0.02 }),
    '5 % loss': () => ({ loss: 0.05 }),
    '10 % loss': () => ({ loss: 0.1 }),
    'a longer route': () => ({ delayMs: 90 }),
  }
  for (const [name, line] of Object.entries(lines)) {
    for (const seed of SEEDS) {
      const result = run(line, { seed })
      holds(result.lowestKbps >= 0.7 * result.before && result.keyFrames === 0, name, seed, result)
    }
  }
})

test('a line that drops without a queue is found by its loss', () => {
  for (const seed of SEEDS) {
    const result = run(() => ({ rateKbps: 3_000, queueMs: 20 }), { seed })
    holds(result.lostShare < 0.12 && result.usedKbps >= 1_800 && result.backAfterMs <= 10_000, result)
  }
})

test("the runner's upload at 85 % of the stream, with feedback every 100 ms, builds no long queue", () => {
  for (const seed of SEEDS) {
    const options = { seed, minKbps: 200, startKbps: 1_000, maxKbps: 1_000, spends: 1, feedbackMs: 100 }
    const result = run(() => ({ rateKbps: 850, queueMs: 1_000 }), options)
    holds(result.stale <= 0.05 && result.usedKbps >= 600, result)
  }
})

test('a line that is thinner than the lowest bitrate gets fewer frames, not older ones', () => {
  const result = run(() => ({ rateKbps: 1_500, queueMs: 2_000 }), { minKbps: 3_000 })
  holds(result.skippedFrames > 200 && result.medianLateMs < 150 && result.usedKbps >= 900, result)
})

test('the target does not climb while little is sent, and a longer route does not ruin it then', () => {
  const result = run(() => ({ delayMs: 90 }), { maxKbps: 80_000, spends: 0.025 })
  holds(result.before <= 6_100 && result.lowestKbps >= 0.7 * result.before, result)
})

test('a large key frame on a fast line cuts nothing', () => {
  const result = run(() => ({}), { keyFrame: { atMs: 15_000, bytes: 1_200_000 } }, { rateKbps: 40_000, queueMs: 500 })
  assert.equal(result.lowestKbps, 8_000)
})

test('an overflow that would take long to retransmit is healed by one key frame', () => {
  const result = run(() => ({ rateKbps: 2_000, queueMs: 100 }), { maxKbps: 40_000 }, { rateKbps: 100_000 })
  assert.equal(result.keyFrames, 1)
})

/** Replays what the relay logged as `connection measured`. The line of `bench:lines` with that name begins at 0 ms. */
function replay(name: string) {
  const file = readFileSync(new URL(`../../test/recorded-feedback/${name}.csv`, import.meta.url), 'utf8')
  const [keys = [], ...rows] = file
    .trim()
    .split('\n')
    .map((line) => line.split(','))
  let state = startLink(8_000)
  return rows.flatMap((row) => {
    const { atMs, ...report } = Object.fromEntries(keys.map((key, i) => [key, Number(row[i])])) as LinkReport & {
      atMs: number
    }
    const step = controlLink(state, { report, atMs, range: { minKbps: 500, maxKbps: 8_000 } })
    state = step.state
    return step.decision === undefined ? [] : [{ atMs, ...step.decision }]
  })
}

test("Chromium's feedback from a line that falls to 1.5 Mbit/s leads to a cut and a pause within 400 ms", () => {
  const decisions = replay('drop-1.5M')
  const cut = decisions.find(({ targetKbps }) => targetKbps < 2_200)
  holds(cut !== undefined && cut.atMs > 0 && cut.atMs < 400 && cut.pauseMs > 0, cut)
  holds(
    decisions.every(({ targetKbps }) => targetKbps > 900),
    decisions,
  )
})

test("Chromium's feedback from an outage, a stall and random loss leaves the bitrate up", () => {
  for (const name of ['outage-200ms', 'stall-150ms', 'loss-5']) {
    const harmful = replay(name).filter(({ targetKbps, wantsKeyFrame }) => targetKbps < 5_600 || wantsKeyFrame)
    assert.deepEqual(harmful, [], name)
  }
})
