// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PointerUpdate, RelayToRunner, RelayToViewer, SeatTraits } from '@nestri/protocol'
import { IMAGE_CHARS_PER_SECOND, MAX_DRAWING_VIEWERS, type PointedRoom, RoomPointer } from './room-pointer.ts'

const MOVED: PointerUpdate = { type: 'pointer', position: { x: 1, y: 2, widthPx: 640, heightPx: 480 } }
const NONE: PointerUpdate = { type: 'pointer' }

class Peer<Message> {
  readonly #got: Message[] = []
  readonly id: string
  readonly traits: SeatTraits

  constructor(id: string, traits: SeatTraits = {}) {
    this.id = id
    this.traits = traits
  }

  send(message: Message): void {
    this.#got.push(message)
  }

  take(): Message[] {
    return this.#got.splice(0)
  }
}

/** Its seated player has a free mouse, and draws the pointer. */
class TestRoom implements PointedRoom {
  viewers: Peer<RelayToViewer>[] = []
  runner = new Peer<RelayToRunner>('runner')
  stats: PointedRoom['stats'] = { sendsPointer: true }
  readonly pointer = new RoomPointer(this)
  readonly player = this.join('player')

  constructor() {
    this.ask(this.player, true)
    assert.deepEqual(this.orders(), [true])
    this.player.take()
  }

  seatOf(viewer: string): number | undefined {
    return viewer === 'player' ? 0 : undefined
  }

  join(id: string, traits?: SeatTraits): Peer<RelayToViewer> {
    const viewer = new Peer<RelayToViewer>(id, traits)
    this.viewers.push(viewer)
    this.pointer.update()
    return viewer
  }

  ask(viewer: Peer<RelayToViewer>, isFree: boolean): void {
    this.pointer.onRequest(viewer, { type: 'draw-pointer', isFree })
  }

  /** Whether the runner was told to send the pointer, for each message since the last call. */
  orders(): boolean[] {
    return this.runner.take().map((message) => message.type === 'send-pointer' && message.on)
  }
}

test('the pointer is in the video from when a viewer joins until it has said that it draws', () => {
  const room = new TestRoom()
  const spectator = room.join('spectator')
  room.pointer.onUpdate(room.runner, MOVED)
  assert.deepEqual([room.orders(), room.player.take(), spectator.take()], [[false], [NONE], []])
  room.ask(spectator, false)
  room.pointer.onUpdate(room.runner, MOVED)
  assert.deepEqual([room.orders(), room.player.take(), spectator.take()], [[true], [MOVED], [NONE, MOVED]])
})

test('another relay gets each update once for all of its viewers', () => {
  const room = new TestRoom()
  const edge = new Peer<RelayToViewer>('edge')
  const far = ['a', 'b'].map((id) => Object.assign(room.join(id), { edge }))
  for (const viewer of far) room.ask(viewer, false)
  room.pointer.onUpdate(room.runner, MOVED)
  assert.deepEqual([edge.take(), ...far.map((viewer) => viewer.take())], [[MOVED], [NONE], [NONE]])
})

test('pages draw the pointer again when a viewer who cannot has left', () => {
  const room = new TestRoom()
  room.join('moonlight')
  room.viewers.pop()
  room.pointer.update()
  assert.deepEqual(room.orders(), [false, true])
})

test('a phone that is only a gamepad neither counts nor is sent the pointer', () => {
  const room = new TestRoom()
  const phone = room.join('phone', { inputOnly: true })
  room.pointer.onUpdate(room.runner, MOVED)
  assert.deepEqual([room.orders(), phone.take()], [[], []])
})

test('the pointer is in the video unless a seated player has a free mouse', () => {
  const room = new TestRoom()
  room.ask(room.player, false)
  room.ask(room.join('spectator'), true)
  assert.deepEqual(room.orders(), [false])
})

test('the pointer is in the video for a large audience', () => {
  const room = new TestRoom()
  while (room.viewers.length < MAX_DRAWING_VIEWERS) room.ask(room.join(`viewer-${room.viewers.length}`), false)
  assert.equal(room.orders().at(-1), true)
  room.ask(room.join('one more'), false)
  assert.deepEqual(room.orders(), [false])
})

test("a runner's flood of images is not passed on, but its positions are", () => {
  const room = new TestRoom()
  const image = { widthPx: 64, heightPx: 96, hotX: 0, hotY: 0, rgba: 'A'.repeat(IMAGE_CHARS_PER_SECOND / 2) }
  for (let nowMs = 0; nowMs < 10_000; nowMs += 10) room.pointer.onUpdate(room.runner, { ...MOVED, image }, nowMs)
  assert.equal(room.player.take().length, 31)
  room.pointer.onUpdate(room.runner, MOVED, 9_990)
  assert.deepEqual(room.player.take(), [MOVED])
})

test('a new runner is asked only once its stats say that it can send the pointer, and the old one is not heard', () => {
  const room = new TestRoom()
  const old = room.runner
  room.runner = new Peer('new runner')
  room.stats = {}
  room.pointer.update()
  assert.deepEqual([room.orders(), room.player.take()], [[], [NONE]])
  room.stats = { sendsPointer: true }
  room.pointer.update()
  room.pointer.onUpdate(old, MOVED)
  assert.deepEqual([room.orders(), room.player.take()], [[true], []])
})
