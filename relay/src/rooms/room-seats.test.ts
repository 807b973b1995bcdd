// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EMULATOR_PAUSE_MS } from '@nestri/protocol'
import type { RoomViewer } from './peers.ts'
import { RoomSeats } from './room-seats.ts'

/** Ada has the only seat, and Bo and Cy wait. */
function open() {
  const told: RoomSeats['message'][] = []
  const ignore = (): void => undefined
  const seats = new RoomSeats({ kept: [], onChanged: ignore, onMoved: ignore, onChange: (one) => told.push(one) })
  const viewer = (id: string): RoomViewer => ({ id, takesSeat: true, send: ignore }) as unknown as RoomViewer
  const [ada, bo, cy] = [viewer('ada'), viewer('bo'), viewer('cy')]
  for (const one of [ada, bo, cy]) seats.join(one, undefined)
  told.length = 0
  return { seats, told, ada, bo, cy, [Symbol.dispose]: () => seats[Symbol.dispose]() }
}

test('only the holder declines a request, the asker is told once, and keeps their turn', () => {
  using room = open()
  const { seats, told, ada, bo, cy } = room
  const decline = { type: 'seat-decline', seat: 0, to: 'bo' } as const
  assert.throws(() => seats.act(ada, decline), { code: 'ERR_SEAT' }, 'nobody has asked')
  for (const one of [bo, cy]) seats.act(one, { type: 'seat-ask', seat: 0 })
  assert.throws(() => seats.act(cy, decline), { code: 'ERR_SEAT' })
  seats.act(ada, decline)
  const { asks, waiting, seats: status } = seats.message
  assert.deepEqual(
    [asks, waiting, status[0]?.holder],
    [[{ seat: 0, viewer: 'cy' }], [{ viewer: 'bo' }, { viewer: 'cy' }], 'ada'],
  )
  seats.act(bo, { type: 'seat-ask', seat: 0 })
  assert.deepEqual(
    told.map(({ declined }) => declined),
    [undefined, undefined, 'bo', undefined],
  )
})

test('everybody is told who pauses the emulator, until the pause ends or is not renewed', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  using room = open()
  const { seats, told, ada, bo } = room
  const stats = { game: { state: 'playing', reason: '', againInMs: 0, hasControls: true } } as const
  const emulated = { seats: seats.status, stats, runner: { send: () => undefined } }
  const pause = (viewer: RoomViewer, isOn: boolean): void =>
    seats.askEmulator(emulated, viewer, { type: 'emulator', id: 1, command: { action: 'pause', isOn } })
  pause(bo, true)
  assert.equal(told.length, 0, 'the request of a player without the keyboard pauses nothing')
  for (const _renewal of [1, 2]) {
    pause(ada, true)
    t.mock.timers.tick(EMULATOR_PAUSE_MS - 1)
  }
  assert.equal(seats.message.pausedBy, 'ada')
  t.mock.timers.tick(1)
  pause(ada, true)
  pause(ada, false)
  assert.deepEqual(
    told.map(({ pausedBy }) => pausedBy),
    ['ada', undefined, 'ada', undefined],
  )
})
