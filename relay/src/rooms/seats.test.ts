// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SEAT_GRACE_MS } from '@nestri/protocol'
import {
  actOnSeats,
  askSeat,
  connectedHolder,
  expireSeats,
  freeSeats,
  grantSeat,
  isTaken,
  joinSeats,
  leaveSeat,
  loseConnection,
  nextExpiryMs,
  releaseSeat,
  RELOAD_MS,
  resizeSeats,
  seatStatusOf,
  seatOf,
} from './seats.ts'
import type { Seats } from './seats.ts'

const join = (state: Seats, ...viewers: string[]): Seats =>
  viewers.reduce((seats, viewer) => joinSeats(seats, viewer), state)
const holders = (state: Seats): (string | null)[] => seatStatusOf(state).map(({ holder }) => holder)

test('players take free seats as they come, the next ones wait', () => {
  const seats = join(freeSeats(2), 'ann', 'bob', 'cid')
  assert.deepEqual(holders(seats), ['ann', 'bob'])
  assert.deepEqual(seats.waiting, ['cid'])
})

test('a seat that is given up goes to the player that waits longest, not back', () => {
  const seats = releaseSeat(join(freeSeats(1), 'ann', 'bob', 'cid'), 'ann', 0)
  assert.deepEqual(holders(seats), ['bob'])
  assert.deepEqual(holders(releaseSeat(seats, 'bob', 0)), ['cid'])
  assert.deepEqual(holders(releaseSeat(releaseSeat(seats, 'bob', 0), 'cid', 0)), [null])
})

test('a viewer that asked comes before those who wait', () => {
  const asked = askSeat(join(freeSeats(1), 'ann', 'bob', 'cid'), 'cid', 0)
  assert.deepEqual(asked.asks, [{ seat: 0, viewer: 'cid' }])
  assert.deepEqual(holders(releaseSeat(asked, 'ann', 0)), ['cid'])
})

test('the holder hands its seat to whom it wants among those who asked', () => {
  const asked = askSeat(askSeat(join(freeSeats(1), 'ann', 'bob', 'cid'), 'bob', 0), 'cid', 0)
  const granted = grantSeat(asked, 'ann', { seat: 0, to: 'cid' })
  assert.deepEqual(holders(granted), ['cid'])
  assert.deepEqual(granted.asks, [{ seat: 0, viewer: 'bob' }])
  assert.equal(seatOf(granted, 'ann'), undefined)
})

test('nobody can give what is not theirs or to somebody who neither asks nor waits', () => {
  const seats = join(freeSeats(1), 'ann', 'bob')
  assert.throws(() => releaseSeat(seats, 'bob', 0), { code: 'ERR_SEAT' })
  assert.throws(() => grantSeat(seats, 'ann', { seat: 0, to: 'cid' }), { code: 'ERR_SEAT' })
  assert.throws(() => grantSeat(askSeat(seats, 'bob', 0), 'bob', { seat: 0, to: 'bob' }), { code: 'ERR_SEAT' })
  assert.throws(() => askSeat(seats, 'bob', 7), { code: 'ERR_SEAT' })
})

test('a free seat that is asked for is given at once, and the one held before goes on', () => {
  const seats = join(freeSeats(2), 'ann')
  const moved = askSeat(join(seats), 'ann', 1)
  assert.deepEqual(holders(moved), [null, 'ann'])
  const third = releaseSeat(join(freeSeats(2), 'ann', 'bob', 'cid'), 'bob', 1)
  assert.deepEqual(holders(third), ['ann', 'cid'])
})

test('a lost connection keeps the seat for its grace time', () => {
  const lost = loseConnection(join(freeSeats(1), 'ann', 'bob'), 'ann', 1_000)
  assert.deepEqual(seatStatusOf(lost), [{ seat: 0, holder: 'ann', connected: false, keys: true }])
  assert.equal(connectedHolder(lost, 0), undefined)
  assert.equal(nextExpiryMs(lost), 1_000 + SEAT_GRACE_MS)
  const back = joinSeats(lost, 'ann')
  assert.deepEqual(seatStatusOf(back), [{ seat: 0, holder: 'ann', connected: true, keys: true }])
  assert.equal(nextExpiryMs(back), undefined)
})

test('a seat whose holder does not come back goes to the next', () => {
  const lost = loseConnection(join(freeSeats(1), 'ann', 'bob'), 'ann', 1_000)
  assert.equal(expireSeats(lost, 1_000 + SEAT_GRACE_MS - 1), lost)
  assert.deepEqual(holders(expireSeats(lost, 1_000 + SEAT_GRACE_MS)), ['bob'])
})

test('a page that was closed frees its seat at once, for whoever waits or comes', () => {
  const closed = leaveSeat(join(freeSeats(1), 'ann'), 'ann', 1_000)
  assert.deepEqual(seatStatusOf(closed), [{ seat: 0, holder: null, connected: false, keys: false }])
  assert.deepEqual(holders(join(closed, 'ann again')), ['ann again'])
  assert.deepEqual(holders(leaveSeat(join(freeSeats(1), 'ann', 'bob'), 'ann', 1_000)), ['bob'])
})

test('a page that is loaded again has its seat back, and who got it meanwhile waits as before', () => {
  const waits = joinSeats(leaveSeat(join(freeSeats(1), 'ann', 'bob'), 'ann', 1_000), 'ann')
  assert.deepEqual([holders(waits), waits.waiting, waits.asks], [['ann'], ['bob'], []])
  const asks = joinSeats(leaveSeat(askSeat(join(freeSeats(1), 'ann', 'bob'), 'bob', 0), 'ann', 1_000), 'ann')
  assert.deepEqual([holders(asks), asks.asks], [['ann'], [{ seat: 0, viewer: 'bob' }]])
  const gone = joinSeats(loseConnection(leaveSeat(join(freeSeats(1), 'ann', 'bob'), 'ann', 1_000), 'bob', 1_100), 'ann')
  assert.deepEqual([holders(gone), gone.waiting], [['ann'], []], 'who is not there does not wait')
})

test('the right to come back ends, and nothing is taken from anybody after that', () => {
  const closed = leaveSeat(join(freeSeats(1), 'ann', 'bob'), 'ann', 1_000)
  assert.equal(nextExpiryMs(closed), 1_000 + RELOAD_MS)
  assert.equal(expireSeats(closed, 1_000 + RELOAD_MS - 1), closed)
  const over = expireSeats(closed, 1_000 + RELOAD_MS)
  assert.equal(nextExpiryMs(over), undefined)
  assert.deepEqual(holders(joinSeats(over, 'ann', { seat: 0, fromEarlierLife: false })), ['bob'])
})

test('while a reload may bring the player back the seat counts as taken for the bitrate', () => {
  const closed = leaveSeat(join(freeSeats(1), 'ann'), 'ann', 1_000)
  assert.deepEqual([isTaken(closed, 0), isTaken(expireSeats(closed, 1_000 + RELOAD_MS), 0)], [true, false])
})

test('who leaves no longer waits or asks', () => {
  const asked = askSeat(join(freeSeats(1), 'ann', 'bob'), 'bob', 0)
  const left = loseConnection(asked, 'bob', 0)
  assert.deepEqual([left.asks, left.waiting], [[], []])
})

test('a token from before a restart wins against a player that found the seat free', () => {
  const claim = { seat: 0, fromEarlierLife: true }
  const taken = joinSeats(join(freeSeats(1), 'bob'), 'ann', claim)
  assert.deepEqual(holders(taken), ['ann'])
  assert.deepEqual(taken.waiting, ['bob'])
  const again = joinSeats(taken, 'cid', claim)
  assert.deepEqual(holders(again), ['ann'], 'but not against another claim')
})

test('a token of this life of the room does not take a seat that was given on', () => {
  const seats = joinSeats(join(freeSeats(1), 'bob'), 'ann', { seat: 0, fromEarlierLife: false })
  assert.deepEqual(holders(seats), ['bob'])
})

test('a room that gets fewer seats lets their holders wait, more seats let them in', () => {
  const fewer = resizeSeats(join(freeSeats(2), 'ann', 'bob'), 1)
  assert.deepEqual([holders(fewer), fewer.waiting], [['ann'], ['bob']])
  assert.deepEqual(holders(resizeSeats(fewer, 3)), ['ann', 'bob', null])
})

test('keyboard and mouse belong to the first player, who may lend them and has them back', () => {
  const keys = (state: Seats): boolean[] => seatStatusOf(state).map((seat) => seat.keys === true)
  const lend = (state: Seats, viewer: string, seat: number, lent: boolean): Seats =>
    actOnSeats(state, viewer, { action: { type: 'seat-lend', seat, lent }, nowMs: 0 })
  const seats = join(freeSeats(3), 'ann', 'bob')
  assert.deepEqual(keys(seats), [true, false, false])
  const lent = lend(seats, 'ann', 1, true)
  assert.deepEqual(keys(lent), [true, true, false])
  assert.deepEqual(keys(lend(lent, 'ann', 1, false)), [true, false, false])
  assert.throws(() => lend(seats, 'bob', 0, true), { code: 'ERR_SEAT' })
  assert.throws(() => lend(seats, 'ann', 2, true), { code: 'ERR_SEAT' })
  assert.deepEqual(keys(releaseSeat(seats, 'ann', 0)), [false, true, false], 'the next one has them')
})

test('who only watches for the moment takes no seat, and has the one that he had', () => {
  const watches = joinSeats(freeSeats(1), 'ann', undefined, false)
  assert.deepEqual([holders(watches), watches.waiting], [[null], []])
  assert.deepEqual(holders(askSeat(watches, 'ann', 0)), ['ann'])
  assert.deepEqual(holders(joinSeats(freeSeats(1), 'ann', { seat: 0, fromEarlierLife: true }, false)), ['ann'])
})
