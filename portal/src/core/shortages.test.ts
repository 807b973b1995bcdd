// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { RoomStatus, Shortage } from '../backend.ts'
import type { Session } from './documents.ts'
import { isInTheWay } from './shortages.ts'

/** `pauses` has the time at which each session paused; undefined = it is being played. */
function yielding(pauses: Record<string, number | undefined>, ...shortages: Shortage[]): string[] {
  const sessions = Object.entries({ ...pauses, waiter: undefined }).map(
    ([room, pausedAt]) => ({ room, pausedAt }) as unknown as Session,
  )
  const rooms = new Map<string, RoomStatus>([['waiter', { step: 'node', shortages }]])
  return sessions.filter((session) => isInTheWay(sessions, session, { rooms })).map(({ room }) => room)
}
const cpu = (lack: number, held: Record<string, number>): Shortage => ({
  lacks: { cpu: lack },
  holders: Object.fromEntries(Object.entries(held).map(([room, amount]) => [room, { cpu: amount }])),
})

test('only the session that has been paused longest yields, if one is enough', () => {
  assert.deepEqual(yielding({ a: 2, b: 1, c: undefined }, cpu(300, { a: 500, b: 500, c: 500 })), ['b'])
})

test('no session yields if the paused ones hold too little, or hold it on different nodes', () => {
  assert.deepEqual(yielding({ a: 1, b: undefined }, cpu(800, { a: 500, b: 500 })), [])
  assert.deepEqual(
    yielding({ a: 1, b: 2, c: undefined, d: undefined }, cpu(800, { a: 500, c: 500 }), cpu(800, { b: 500, d: 500 })),
    [],
  )
})

test('the node on which fewest sessions must end is chosen', () => {
  assert.deepEqual(yielding({ a: 1, b: 2, c: 3 }, cpu(800, { a: 500, b: 500 }), cpu(800, { c: 1_500 })), ['c'])
})

test('a session that has already ended counts as freed', () => {
  assert.deepEqual(yielding({ b: 2, c: 3 }, cpu(300, { a: 500, b: 500 }), cpu(300, { c: 500 })), [])
})

test('sessions yield exactly if that lets the waiting one start, and none of them could be spared', async () => {
  const amounts = fc.record({ cpu: fc.nat(4), memory: fc.nat(4) })
  const holder = fc.record({ held: amounts, pausedAt: fc.option(fc.nat(9), { nil: undefined }) })
  await fc.assert(
    fc.property(amounts, fc.array(holder, { maxLength: 6 }), (lacks, list) => {
      const byRoom = <T>(value: (one: (typeof list)[number]) => T) =>
        Object.fromEntries(list.map((one, at) => [`r${at}`, value(one)]))
      const holders = byRoom(({ held }) => held)
      const starts = (rooms: string[]) =>
        (['cpu', 'memory'] as const).every(
          (name) => rooms.reduce((sum, room) => sum + (holders[room]?.[name] ?? 0), 0) >= lacks[name],
        )
      const pauses = byRoom(({ pausedAt }) => pausedAt)
      const paused = Object.keys(pauses).filter((room) => pauses[room] !== undefined)
      const chosen = yielding(pauses, { lacks, holders })
      assert.ok(chosen.every((room) => paused.includes(room)))
      assert.ok(starts(paused) ? starts(chosen) : chosen.length === 0)
      for (const room of chosen) assert.ok(!starts(chosen.filter((other) => other !== room)))
    }),
    { seed: 79, numRuns: 500 },
  )
})
