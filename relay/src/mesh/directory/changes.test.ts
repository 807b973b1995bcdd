// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MAX_CLAIM_SEQ, MAX_MESSAGE_BYTES } from '@nestri/protocol'
import type { DirectoryUpdate, DirectoryReply } from '@nestri/protocol'
import { DISTRUST_MS, MAX_ROOMS, MEMORY_MS, PARTS_PER_REQUEST, TTL_MS } from './bounds.ts'
import { changesSince } from './changes.ts'
import { OtherRelay } from './other-relay.ts'
import { OwnRooms } from './own-rooms.ts'
import { partsOf } from './pulls.ts'
import { RoomIndex } from './room-index.ts'

const LIFE = 7
const CLAIM = { uid: '3f2b8c1e-0000-4000-8000-000000000000', epoch: 0 }

/** A relay with a table, and another one that has read it. */
function pair() {
  const own = new OwnRooms('a', new RoomIndex())
  const index = new RoomIndex()
  const copy = new OtherRelay('a', index, 0)
  let beat = 0
  const rooms = () => {
    index.settle()
    return index.owners().map(({ room }) => room)
  }
  const read = (nowMs: number) => {
    let request = copy.firstRequest()
    const replies: DirectoryReply[] = []
    for (;;) {
      const parts = [...partsOf({ life: LIFE, beat, table: own.table }, request)]
      replies.push(...parts)
      const next = parts.map((part) => copy.take(part, nowMs)).at(-1)
      if (next === undefined) return replies
      request = next
    }
  }
  const update = (base: number): DirectoryUpdate => ({ life: LIFE, beat: ++beat, ...changesSince(own.table, base) })
  return { own, copy, rooms, read, update }
}

test('a full table is read in messages that the mesh carries, each question answered by a few', () => {
  const { own, rooms, read } = pair()
  for (let i = 0; i < MAX_ROOMS; i++) own.claim(`room-${i}`, CLAIM, 0)
  const parts = read(0)
  assert.equal(rooms().length, MAX_ROOMS)
  assert.ok(parts.every((part) => Buffer.byteLength(JSON.stringify(part)) <= MAX_MESSAGE_BYTES))
  assert.ok(parts.filter(({ next }) => next === 'ask').length <= Math.ceil(parts.length / PARTS_PER_REQUEST))
})

test('the longest names and the ugliest uids stay below the largest message', () => {
  const { own, read } = pair()
  const uid = '\u0001'.repeat(100)
  for (let i = 0; i < 200; i++) own.claim(`${'x'.repeat(120)}${i}`, { uid, epoch: Number.MAX_SAFE_INTEGER }, 0)
  const longest = Math.max(...read(0).map((part) => Buffer.byteLength(JSON.stringify(part))))
  assert.ok(longest <= MAX_MESSAGE_BYTES && longest > MAX_MESSAGE_BYTES / 2, String(longest))
})

test('gossip that leaves something out is not merged, and makes the relay be asked', () => {
  const { own, copy, rooms, read, update } = pair()
  own.claim('one', CLAIM, 0)
  read(0)
  own.claim('two', CLAIM, 0)
  own.claim('three', CLAIM, 0)
  assert.equal(copy.hear(update(2), 0), true)
  assert.deepEqual(rooms(), ['one'])
  assert.equal(copy.hear(update(1), 0), false)
  assert.deepEqual(rooms(), ['one', 'two', 'three'])
})

test('a table that was asked for before a change does not take the change back', () => {
  const { own, copy, rooms, read, update } = pair()
  read(0)
  const late = [...partsOf({ life: LIFE, beat: 0, table: own.table }, copy.firstRequest())]
  own.claim('one', CLAIM, 0)
  copy.hear(update(0), 0)
  for (const part of late) copy.take(part, 0)
  assert.deepEqual(rooms(), ['one'])
})

test('who missed the end of a room for so long that it was forgotten reads the whole table', () => {
  const { own, rooms, read } = pair()
  own.claim('old', CLAIM, 0)
  own.claim('kept', CLAIM, 0)
  read(0)
  own.release('old', 1)
  own.claim('new', CLAIM, 1)
  own.forget(MEMORY_MS + 2)
  assert.equal(read(MEMORY_MS + 2)[0]?.base, 0)
  assert.deepEqual(rooms(), ['kept', 'new'])
})

test('closed rooms are forgotten after their time, by their relay and by the others', () => {
  const { own, copy, read } = pair()
  own.claim('old', CLAIM, 0)
  own.release('old', 0)
  read(0)
  own.forget(MEMORY_MS - 1)
  assert.equal(own.table.size, 1)
  own.forget(MEMORY_MS + 1)
  assert.equal(own.table.size, 0)
  assert.equal(copy.age(TTL_MS + MEMORY_MS - 1), 'kept')
  assert.equal(copy.age(TTL_MS + MEMORY_MS), 'forgotten')
})

test('a copy that is wrong is read anew, but not again and again', () => {
  const { own, copy, read, update } = pair()
  own.claim('one', CLAIM, 0)
  read(0)
  const wrong = () => ({ ...update(1), hash: 1 })
  assert.equal(copy.hear(wrong(), 1), false)
  assert.equal(copy.hear(wrong(), DISTRUST_MS), true)
  assert.deepEqual(copy.firstRequest(), { life: LIFE, since: 0, whole: false })
  read(DISTRUST_MS)
  assert.equal(copy.hear(wrong(), DISTRUST_MS + 1), false)
})

test('a relay that tells more rooms than one can have is not listened to beyond them', () => {
  const { own, rooms, read } = pair()
  for (let i = 0; i < MAX_ROOMS + 5; i++) own.claim(`room-${i}`, CLAIM, 0)
  read(0)
  assert.equal(rooms().length, MAX_ROOMS)
})

test('a claim above the highest one that can be told is still one that can be told', () => {
  const index = new RoomIndex()
  const record = { room: 'x', owner: 'b', ...CLAIM, seq: MAX_CLAIM_SEQ, state: 'live', public: false } as const
  index.replace(undefined, { record: { ...record, players: 0, spectators: 0 }, version: 1, closed: false })
  const own = new OwnRooms('a', index)
  own.claim('x', CLAIM, 0)
  assert.equal(own.carried()[0]?.seq, MAX_CLAIM_SEQ)
})
