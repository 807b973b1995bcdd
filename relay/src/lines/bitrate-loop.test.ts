// SPDX-License-Identifier: Apache-2.0
// Rooms of up to eight viewers on simulated lines.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger } from '@nestri/runtime'
import { type Line, type Person, simulateRoom } from '../../test/support/simulated-room.ts'
import { DEFAULT_RANGE } from './bitrate-control.ts'
import { BitrateLoop } from './bitrate-loop.ts'

const HOST = { seat: 0, isAtHome: true }

/** Impaired from 10 s on. */
const during =
  (line: Line, untilS = 30, always: Line = {}) =>
  (ms: number) => ({ ...always, ...(ms >= 10_000 && ms < untilS * 1_000 ? line : {}) })
const path = ({ moves }: { moves: { rendition: string }[] }) => moves.map(({ rendition }) => rendition).join()

function holds(condition: boolean, ...context: unknown[]) {
  assert.ok(condition, JSON.stringify(context))
}

test('eight clean lines get one encoder at the highest bitrate, and no padding', () => {
  const people = Array.from({ length: 8 }, (_, i): Person => (i < 4 ? { seat: i } : { isOnEdge: i > 5 }))
  const { first, second, viewers } = simulateRoom(people, { seconds: 20 })
  assert.deepEqual([first.between(10, 20).lowestKbps, second.between(0, 20).highestKbps], [8_000, 0])
  for (const viewer of viewers) assert.deepEqual([viewer.moves, viewer.paddedBytes], [[], 0])
})

test('a viewer whose line falls moves down and back once, and the first seat keeps its stream', () => {
  let seed = 0
  for (const [maxKbps, rateKbps] of [
    [8_000, 900],
    [8_000, 3_000],
    [8_000, 5_500],
    [30_000, 4_000],
  ] as const) {
    for (const queueMs of [50, 200, 1_500]) {
      for (const delayMs of [2, 15, 50]) {
        const person = { ...(++seed % 2 === 0 && { seat: 1 }), isOnEdge: seed % 4 < 2 }
        const line = during({ rateKbps, queueMs }, 30, { delayMs })
        const { first, second, viewers } = simulateRoom([HOST, { ...person, line }], { seconds: 50, maxKbps, seed })
        const [seen, host, own] = [viewers[1].between(10, 30), first.between(10, 50), second.between(20, 30)]
        const context = [{ maxKbps, rateKbps, queueMs, delayMs }, person, seen, own, viewers[1].moves]
        holds(seen.stale <= 0.12 && seen.oldestMs <= 2_000 && own.meanKbps >= 0.8 * rateKbps, context)
        holds(path(viewers[1]) === 'second,first' && second.kbps === 0, context)
        assert.deepEqual([host.lowestKbps, host.keyFrames], [maxKbps, 1])
      }
    }
  }
})

test('stalls, outages, jitter and random loss move nobody', () => {
  const lines: Record<string, (ms: number) => Line> = {
    'stall of 150 ms': (ms) => ({ stalledUntilMs: ms - (ms % 4_000) + 150 }),
    'stall of 400 ms': (ms) => ({ stalledUntilMs: ms - (ms % 2_000) + 400 }),
    'outage of 1 s': (ms) => ({ loss: ms % 4_000 > 3_000 ? 1 : 0 }),
    'jitter of 30 ms': () => ({ jitterMs: 30 }),
    '5 % loss': () => ({ loss: 0.05 }),
    'a fifth to spare': () => ({ rateKbps: 7_200 }),
  }
  for (const [name, line] of Object.entries(lines)) {
    const { viewers } = simulateRoom([HOST, { seat: 1, line }, { line }], { seconds: 30 })
    holds(viewers.map(path).join('') === '', name, viewers[1].moves, viewers[2].moves)
  }
})

test("friends who share the host's upload all stay fresh", () => {
  for (const [friends, rateKbps] of [
    [2, 5_000],
    [3, 10_000],
    [3, 16_000],
    [7, 10_000],
    [7, 30_000],
  ] as const) {
    for (const queueMs of [100, 1_000]) {
      const people = Array.from(
        { length: friends },
        (_, i): Person => ({ ...(i < 3 && { seat: i + 1 }), line: () => ({ delayMs: 5 + 8 * i }) }),
      )
      const upload = during({ rateKbps, queueMs }, 90)
      const { first, viewers } = simulateRoom([HOST, ...people], { seconds: 90, upload })
      assert.equal(first.between(10, 90).lowestKbps, 8_000)
      for (const viewer of viewers) {
        const [early, late] = [viewer.between(10, 30), viewer.between(30, 90)]
        holds(
          early.stale <= 0.12 && late.stale <= 0.03 && viewer.moves.length <= 3,
          { friends, rateKbps, queueMs },
          early,
          late,
          viewer.moves,
        )
      }
    }
  }
})

test('a friend who joins on a thin line has fresh video within 3 s', () => {
  for (const rateKbps of [700, 1_500, 3_000]) {
    for (const queueMs of [100, 2_000]) {
      const friend = { seat: 1, joinsAtMs: 10_000, line: () => ({ rateKbps, queueMs }) }
      const seen = simulateRoom([HOST, friend], { seconds: 16 }).viewers[1].between(13, 16)
      holds(seen.oldestMs <= 400, rateKbps, queueMs, seen)
    }
  }
})

test('a viewer whom a slower one holds down returns by probing, without flapping before', () => {
  const people = [
    HOST,
    { seat: 1, line: during({ rateKbps: 1_200 }, 200) },
    { seat: 2, line: during({ rateKbps: 4_000 }, 100) },
  ] as const
  const { first, second, viewers } = simulateRoom(people, { seconds: 135 })
  assert.deepEqual(viewers.map(path), ['', 'second', 'second,first'])
  assert.equal(first.between(10, 100).keyFrames, 0)
  holds(
    viewers[2].between(15, 100).stale <= 0.02 && second.between(15, 135).highestKbps < 2_200,
    viewers[2].between(15, 100),
    second.between(15, 135),
  )
})

test('a WHEP player, whose line cannot be padded, tries the first rendition ever more rarely', () => {
  const people = [
    HOST,
    { seat: 1, line: during({ rateKbps: 1_200 }, 400) },
    { canPad: false, line: during({ rateKbps: 4_000 }, 120) },
  ] as const
  const { viewers } = simulateRoom(people, { seconds: 160 })
  assert.equal(path(viewers[2]), 'second,first,second,first,second,first')
})

test('a spectator never lowers what a player gets: it loses its video, causes no key frames, and returns', () => {
  for (const hasSecond of [true, false]) {
    const people = [
      HOST,
      { seat: 1, line: during({ rateKbps: 3_000 }, 100) },
      { line: during({ rateKbps: 1_000 }, 50) },
    ] as const
    const room = simulateRoom(people, { seconds: 100, hasSecond: () => hasSecond })
    const played = room[hasSecond ? 'second' : 'first'].between(15, 50)
    holds(played.meanKbps >= 3_000 && played.keyFrames === 0, played)
    assert.equal(path(room.viewers[2]), hasSecond ? 'second,none,second,first' : 'none,first')
  }
})

test('with one stream, a spectator loses its video to a queue that overflows, but not to a longer route', () => {
  const lines = [{ rateKbps: 5_500, queueMs: 80 }, { rateKbps: 1_000, queueMs: 5_000 }, { delayMs: 90 }]
  const people = lines.map((line) => ({ line: during(line) }))
  const { viewers } = simulateRoom([HOST, ...people], { seconds: 30, hasSecond: () => false })
  assert.deepEqual(viewers.map(path), ['', 'none', 'none', ''])
})

test('a spectator below the lowest bitrate does not stall the other spectators', () => {
  const people = [HOST, { line: during({ rateKbps: 3_000 }, 60) }, { line: during({ rateKbps: 200 }, 60) }] as const
  const { second, viewers } = simulateRoom(people, { seconds: 60 })
  assert.deepEqual(viewers.map(path), ['', 'second', 'second,none'])
  holds(
    viewers[1].between(15, 60).stale <= 0.02 && second.between(25, 60).meanKbps >= 3_000,
    viewers[1].between(15, 60),
  )
})

test('the one stream follows the slowest seated player while the runner has no second rendition', () => {
  const hasSecond = (ms: number) => ms < 20_000 || ms >= 40_000
  for (const isOnEdge of [false, true]) {
    const friend = { seat: 1, isOnEdge, line: during({ rateKbps: 2_000 }, 60) }
    const { first, second, viewers } = simulateRoom([HOST, friend], { seconds: 60, hasSecond })
    assert.equal(path(viewers[1]), 'second,first,second')
    holds(
      first.between(21, 39).meanKbps < 2_700 && viewers[1].between(12, 60).oldestMs <= 350,
      first.between(21, 39),
      viewers[1].between(10, 60),
    )
    assert.deepEqual([second.between(21, 39).highestKbps, first.kbps], [0, 8_000])
  }
})

test('the first rendition follows whoever takes the first seat, and starts over when nobody has it', () => {
  const host = { seat: (ms: number) => (ms < 20_000 ? 0 : 1) }
  const friend = { seat: (ms: number) => (ms < 20_000 ? 1 : 0), line: during({ rateKbps: 2_000 }), leavesAtMs: 30_000 }
  const { first, second, viewers } = simulateRoom([host, friend], { seconds: 31 })
  assert.deepEqual([...viewers.map(path), first.kbps, second.kbps], ['', 'second,first', 6_000, 0])
  holds(first.between(21, 29).highestKbps < 3_500 && viewers[1].between(20, 29).stale <= 0.03, first.between(21, 29))
})

test('two equally thin lines settle', () => {
  const line = during({ rateKbps: 3_000 }, 200)
  const { viewers } = simulateRoom(
    [
      { seat: 0, line },
      { seat: 1, line },
    ],
    { seconds: 120 },
  )
  holds(viewers[1].moves.length <= 2 && viewers[1].between(12, 120).stale <= 0.03, viewers[1].moves)
})

test('a calm scene wins its bitrate back after a dip, and stays fresh on a line that remains thin', () => {
  const spends = (ms: number) => (ms < 18_000 ? 0.75 : 0.02)
  const healed = simulateRoom([{ seat: 0, line: during({ rateKbps: 800 }, 19) }], { seconds: 29, spends })
  holds(healed.first.kbps >= 5_800, healed.first.kbps)
  const thin = simulateRoom([{ seat: 0, line: during({ rateKbps: 800 }, 90) }], { seconds: 90, spends })
  const [target, seen] = [thin.first.between(25, 90), thin.viewers[0].between(19, 90)]
  holds(target.highestKbps < 1_300 && target.lowestKbps >= 550 && seen.stale <= 0.02, target, seen)
})

test("each viewer's ceiling holds, and lowers nothing for the first seat", () => {
  const people = [
    { seat: 0, maxKbps: 4_000 },
    { seat: 1, maxKbps: 1_500 },
  ] as const
  const { first, second, viewers } = simulateRoom(people, { seconds: 30 })
  const [host, friend] = [first.between(1, 30), second.between(1, 30)]
  assert.deepEqual(
    [host.lowestKbps, host.highestKbps, friend.lowestKbps, friend.highestKbps],
    [4_000, 4_000, 1_500, 1_500],
  )
  assert.deepEqual(
    viewers.map(({ paddedBytes }) => paddedBytes),
    [0, 0],
  )
})

test('parity and "smoother" take their share from the video, and cause no probes', () => {
  for (const [person, kbps] of [
    [{ parityShare: 0.25 }, 6_400],
    [{ quality: 'smoother' }, 5_600],
  ] as const) {
    const { first, viewers } = simulateRoom([{ seat: 0, ...person }], { seconds: 20 })
    assert.deepEqual([first.kbps, viewers[0].paddedBytes], [kbps, 0])
  }
})

test('a runner hears of the second rendition only on a connection that offers it', () => {
  const sent: unknown[] = []
  const seats = { of: () => undefined, isTaken: () => false }
  using loop = new BitrateLoop({ log: createLogger('test', 'silent'), seats, send: (message) => sent.push(message) })
  const need = { kbps: 900, reason: 'delay', pauseMs: 80, halved: false, pinned: true }
  const edge = loop.addEdge(() => undefined)
  loop.start(DEFAULT_RANGE, false)
  loop.setSecondAvailable(true, undefined)
  edge.set({ players: need })
  assert.equal(sent.length, 0)
  loop.start(DEFAULT_RANGE, true)
  loop.stop()
  edge.set({ spectators: { ...need, kbps: 1, pinned: false } })
  loop.start(DEFAULT_RANGE, true)
  edge[Symbol.dispose]()
  const type = 'second-rendition'
  assert.deepEqual(sent, [
    { type, bitrateKbps: 900, pinned: true },
    { type, bitrateKbps: 500 },
    { type, bitrateKbps: 0 },
  ])
})

test("a player's size reaches each new runner, and ends when that player leaves", () => {
  const sizes: unknown[] = []
  using loop = new BitrateLoop({
    log: createLogger('test', 'silent'),
    seats: { of: () => undefined, isTaken: () => false },
    send: (message) => sizes.push('size' in message && message.size),
  })
  const size = { widthPixels: 1_920, heightPixels: 1_080 }
  const edge = loop.addEdge(() => undefined)
  loop.start(DEFAULT_RANGE, true)
  edge.set({ size })
  loop.update()
  loop.start(DEFAULT_RANGE, true)
  loop.stop()
  edge[Symbol.dispose]()
  loop.start(DEFAULT_RANGE, true)
  assert.deepEqual(sizes, [size, size, false])
})

const CAPS = [
  { atMs: 5_010, maxKbps: 2_000, pauseMs: 300 },
  { atMs: 8_000, maxKbps: 0 },
  { atMs: 10_000, maxKbps: 50_000 },
]

test("the first seat's cap sets the bitrate at once and pauses once, also from an edge", () => {
  for (const isOnEdge of [false, true]) {
    const { first, viewers } = simulateRoom([{ ...HOST, isOnEdge, caps: CAPS }], { seconds: 12 })
    const kbps = [first.between(5.05, 7.9), first.between(8.5, 9.9), first.between(10.05, 12)].map((s) => s.meanKbps)
    assert.deepEqual(kbps, [2_000, 500, 8_000])
    const [paused, after] = [viewers[0].between(5, 5.5), viewers[0].between(5.5, 12)]
    holds(paused.oldestMs >= 300 && after.stale === 0, paused, after)
  }
})

test("a cap waits for the media and for a seat, and does not lift the ceiling of the viewer's hello", () => {
  const caps = [
    { atMs: 0, maxKbps: 2_000 },
    { atMs: 4_000, maxKbps: 7_000 },
  ]
  const seat = (ms: number) => (ms < 2_000 ? undefined : 0)
  const { first } = simulateRoom([{ seat, caps, maxKbps: 6_000 }], { seconds: 10 })
  assert.deepEqual(
    [first.between(0, 1.9).lowestKbps, first.between(2.5, 3.9).highestKbps, first.kbps],
    [6_000, 2_000, 6_000],
  )
})

test("the caps of a spectator and of a later seat leave the first seat's video alone", () => {
  const { first, second, viewers } = simulateRoom([HOST, { caps: CAPS }, { seat: 1, caps: CAPS }], { seconds: 7 })
  assert.deepEqual(viewers.map(path), ['', '', 'second'])
  assert.deepEqual([first.between(5, 7).lowestKbps, viewers[0].between(5, 7).stale, second.kbps], [8_000, 0, 2_000])
})
