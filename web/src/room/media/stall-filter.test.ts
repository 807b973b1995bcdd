// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { StallFilter } from './stall-filter.ts'

/** The delay of a packet by the time at which it is sent, or undefined if it never arrives. */
type Delay = (sentMs: number, random: () => number) => number | undefined

interface Packet {
  sentMs: number
  lateMs: number
  passes: boolean
}

/** Two minutes on a connection that keeps the order and has 4 ms of jitter. Timestamps wrap after 10.1 s. */
function simulate(frameMs: number, seed: number, delay: Delay, mediaMs = (sentMs: number) => sentMs): Packet[] {
  let state = seed
  const random = (): number => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
  const filter = new StallFilter()
  const packets: Packet[] = []
  let atMs = 0
  for (let sentMs = 0; sentMs < 120_000; sentMs += frameMs) {
    const delayMs = delay(sentMs, random)
    if (delayMs === undefined) continue
    atMs = Math.max(atMs + 0.05, sentMs + delayMs + 4 * random())
    const passes = filter.passes(((mediaMs(sentMs) - 10_100) * 48) >>> 0, atMs)
    packets.push({ sentMs, lateMs: atMs - sentMs, passes })
  }
  return packets
}

/** Stalls from the tenth second on. The backlog arrives at once, or at `speed` times the rate of the stream. */
function stalls(lengthMs: number, everyMs = Infinity, speed = Infinity): (sentMs: number) => number {
  return (ms) => (ms < 10_000 ? 0 : Math.max(0, lengthMs - ((ms - 10_000) % everyMs) * (1 - 1 / speed)))
}

/** The same, but the delay stays at its peak for as long as the stall took. */
function plateaus(lengthMs: number, everyMs = Infinity): Delay {
  return (ms) => (stalls(lengthMs, everyMs)(ms) > 0 ? lengthMs : 0)
}

/** Each with the most sound that it may cost, in ms. */
const RARE: Record<string, [Delay, number]> = {
  'stalls of 150 ms every 4 s': [stalls(150, 4_000), 28 * 150],
  'stalls of 150 ms every 2 s': [stalls(150, 2_000), 55 * 150],
  'plateaus of 150 ms every 4 s': [plateaus(150, 4_000), 28 * 300],
  'stalls of 300 ms every 5 s': [stalls(300, 5_000), 22 * 300],
  'a stall of 1 s': [stalls(1_000), 1_010],
  'a plateau of 1 s': [plateaus(1_000), 2_010],
  'a stall of 1 s that drains slowly': [stalls(1_000, Infinity, 2), 2_000],
  'a stall of 4 s': [stalls(4_000), 4_050],
}

const HARMLESS: Record<string, Delay> = {
  'a clean connection': () => 0,
  'hiccups of 40 ms': stalls(40, 3_000),
  'random loss': (_, random) => (random() < 0.2 ? undefined : 0),
  'a slow sender clock': (ms) => ms * 0.005,
  'a fast sender clock': (ms) => 600 - ms * 0.005,
  'a queue that fills and empties': (ms) => (ms % 5_000) / 10,
  'a room that sends nothing for a while': (ms) => (ms > 10_000 && ms < 40_000 ? undefined : 0),
}

const STEADY: Record<string, Delay> = {
  'jitter of 150 ms': (_, random) => 150 * random(),
  'bursts every 100 ms': stalls(100, 100),
  'stalls of 150 ms every second': stalls(150, 1_000),
  'stalls of 1 s every 3 s': stalls(1_000, 3_000),
  'a worker that wakes once a second': stalls(1_000, 1_000),
}

for (const frameMs of [5, 10]) {
  const droppedMs = (packets: Packet[], fromMs = 0): number =>
    frameMs * packets.filter(({ passes, sentMs }) => !passes && sentMs >= fromMs).length
  const runs = (delay: Delay, mediaMs?: (sentMs: number) => number): Packet[][] =>
    [1, 2, 3].map((seed) => simulate(frameMs, seed, delay, mediaMs))
  const atMost = (value: number, limit: number): void => assert.ok(value <= limit, `${value} exceeds ${limit}`)

  describe(`frames of ${frameMs} ms`, () => {
    for (const [name, [delay, costMs]] of Object.entries(RARE)) {
      test(`hides ${name} from the jitter buffer`, () => {
        for (const packets of runs(delay)) {
          // The buffer grows only if over 5 % of its half seconds have a packet that is 20 ms late.
          const late = packets.filter(({ passes, lateMs }) => passes && lateMs >= 20)
          atMost(new Set(late.map(({ sentMs }) => Math.floor(sentMs / 500))).size, 1)
          atMost(Math.max(...late.map(({ lateMs }) => lateMs)), 55)
          atMost(droppedMs(packets), costMs)
        }
      })
    }

    for (const [name, delay] of Object.entries(HARMLESS)) {
      test(`drops nothing for ${name}`, () => {
        for (const packets of runs(delay)) assert.equal(droppedMs(packets), 0)
      })
    }

    for (const [name, delay] of Object.entries(STEADY)) {
      test(`lets the buffer grow for ${name}`, () => {
        for (const packets of runs(delay)) {
          atMost(droppedMs(packets), 3_100)
          assert.equal(droppedMs(packets, 20_000), 0)
        }
      })
    }

    test('accepts a lasting step in delay', () => {
      for (const stepMs of [60, 200, 1_000]) {
        for (const packets of runs((ms) => (ms < 10_000 ? 0 : stepMs))) atMost(droppedMs(packets), 1.2 * stepMs + 120)
      }
    })

    test('resumes quickly if the timestamps stood still during a pause', () => {
      for (const packets of runs((ms) => (ms < 10_000 ? 0 : 60_000))) atMost(droppedMs(packets), 120)
    })

    test('drops nothing at a timestamp jump, and still hides the next stall', () => {
      for (const jumpMs of [-4e7, -3_000, 500, 4e7]) {
        for (const packets of runs(stalls(300), (ms) => (ms < 5_000 ? ms : ms + jumpMs))) {
          assert.equal(packets.find(({ passes }) => !passes)?.sentMs, 10_000)
          atMost(droppedMs(packets), 300)
        }
      }
    })

    test('drops nothing when the timestamps step back a little', () => {
      for (const packets of runs(
        () => 0,
        (ms) => (ms < 5_000 ? ms : ms - 500),
      ))
        assert.equal(droppedMs(packets), 0)
    })

    test('drops less than a tenth on an overloaded machine', () => {
      for (const perSecond of [0.3, 1, 3, 10]) {
        const delay: Delay = (_, random) => (random() < (perSecond * frameMs) / 1_000 ? 20 * 50 ** random() : 0)
        for (const packets of runs(delay)) atMost(droppedMs(packets), 12_000)
      }
    })

    test('hides stalls again after steady jitter has ended', () => {
      for (const packets of runs((ms) => stalls(150, ms < 30_000 ? 300 : 4_000)(ms))) {
        assert.ok(packets.every(({ sentMs, lateMs, passes }) => sentMs < 60_000 || !passes || lateMs < 20))
      }
    })
  })
}

test('passes retransmitted and repeated packets', () => {
  const filter = new StallFilter()
  for (let ms = 100; ms < 2_000; ms += 10) {
    assert.ok(filter.passes(ms * 48, ms))
    assert.ok(filter.passes(ms * 48, ms + 1))
    assert.ok(filter.passes((ms - 90) * 48, ms + 2))
  }
})
