// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SoundSchedule } from './socket-sound.ts'

const PACKET = 0.01

/** Places packets that arrive at these times. `gaps` counts those that do not start where the one before has ended. */
function play(arrivals: readonly number[]): { dropped: number; gaps: number; leads: number[] } {
  const schedule = new SoundSchedule()
  const placed = arrivals.flatMap((now) => {
    const start = schedule.place(now, PACKET)
    return start === undefined ? [] : [{ start, lead: start - now }]
  })
  const gaps = placed.slice(1).filter(({ start }, i) => Math.abs(start - PACKET - (placed[i]?.start ?? 0)) > 1e-9)
  return { dropped: arrivals.length - placed.length, gaps: gaps.length, leads: placed.map(({ lead }) => lead) }
}

function arrivals(count: number, at: (sent: number) => number): number[] {
  return Array.from({ length: count }, (_, i) => at(i * PACKET))
}

test('plays every packet without a gap while the audio clock advances in steps of 20 ms', () => {
  assert.partialDeepStrictEqual(play(arrivals(1_000, (sent) => Math.floor(sent / 0.02) * 0.02)), {
    dropped: 0,
    gaps: 0,
  })
})

test('bounds the delay after a stall of a second, and is back at a short one within 3 s', () => {
  const { leads, gaps } = play(arrivals(500, (sent) => (sent > 1 && sent < 2 ? 2 : sent)))
  assert.equal(gaps, 1)
  assert.ok(Math.max(...leads) <= 0.15 + 1e-9)
  assert.ok((leads.at(-1) ?? 1) <= 0.04 + 1e-9)
})

test('keeps a longer buffer while bursts need it', () => {
  const { gaps, dropped } = play(arrivals(1_000, (sent) => (sent < 1 ? sent : Math.ceil(sent / 0.08) * 0.08)))
  assert.ok(gaps <= 2 && dropped <= 3, `${gaps} gaps, ${dropped} dropped`)
})

test('follows a sender whose clock is faster', () => {
  assert.ok(Math.max(...play(arrivals(60_000, (sent) => sent * 0.999)).leads) < 0.05)
})
