// SPDX-License-Identifier: Apache-2.0
// Player numbers and gamepad-only devices, on the room's relay and on another one.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import type { PassTraits, Role } from '@nestri/protocol'
import { pause, waitFor } from '@nestri/runtime'
import { inSeconds, type RelayProcess, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { startMesh } from './support/mesh.ts'
import { type Publisher, startPublisher } from './support/publisher.ts'

const mesh = await startMesh(2)
after(async () => await mesh[Symbol.asyncDispose]())
const [origin, edge] = mesh.relays as [RelayProcess, RelayProcess]

async function publish(room: string): Promise<Publisher> {
  const publisher = startPublisher({
    url: origin.url,
    room,
    token: await origin.keys.sign({ ...runnerClaims(room), generation: 0, seats: 2 }),
  })
  await publisher.flowing()
  return publisher
}

async function join({ url }: RelayProcess, room: string, claims: PassTraits & { viewer: string; role?: Role }) {
  const pass = { use: 'pass', room, role: 'player', exp: inSeconds(60) } as const
  return new TestViewer({ url, room, token: await origin.keys.sign({ ...pass, link: ['admission-1'], ...claims }) })
}

async function reaches(publisher: Publisher, viewer: TestViewer): Promise<void> {
  const before = publisher.inputs.length
  const arrives = async () => await viewer.input('input', Uint8Array.of(1)).then(() => publisher.inputs.length > before)
  await waitFor(arrives, { what: `input number ${before + 1}`, deadlineMs: 10_000, everyMs: 100 })
}

for (const [room, relay] of Object.entries({ origin, edge })) {
  test(`at the ${room}, a phone sends input and gets no media, and the owner swaps with it`, async () => {
    using publisher = await publish(room)
    using phone = await join(relay, room, { viewer: 'phone', inputOnly: true })
    const { sdp, echoStreamId } = await phone.message('offer')
    assert.deepEqual([sdp.match(/^m=\w+/gm), echoStreamId], [['m=application'], null])
    await reaches(publisher, phone)
    assert.equal((await phone.message('seats')).seats[0]?.keys, false)

    using owner = await join(relay, room, { viewer: 'owner', owner: true })
    await owner.message('seats', ({ seats }) => seats[0]?.holder === 'owner' && seats[1]?.player === 1)
    await owner.playing()
    phone.send({ type: 'seat-swap', seat: 1, player: 0 })
    assert.equal((await phone.message('error')).code, 'ERR_SEAT')
    owner.send({ type: 'seat-swap', seat: 1, player: 0 })
    await phone.message('seats', ({ seats }) => seats[0]?.player === 1 && seats[1]?.player === 0)
    await reaches(publisher, phone)
  })
}

test('input that reaches the runner before its stream is named does not end the input of that player', async () => {
  using publisher = await publish('early')
  publisher.socket.pause()
  using phone = await join(edge, 'early', { viewer: 'phone', inputOnly: true })
  for (let sent = 0; sent < 10; sent++) {
    await phone.input('input', Uint8Array.of(1))
    await pause(30)
  }
  assert.deepEqual(publisher.inputs, [])
  publisher.socket.resume()
  await reaches(publisher, phone)
})

test('input from a second device at an edge goes on when the first one is disconnected', async () => {
  using publisher = await publish('devices')
  using first = await join(edge, 'devices', { viewer: 'owner' })
  await reaches(publisher, first)
  using second = await join(edge, 'devices', { viewer: 'owner' })
  await first.closed
  // The origin hears of the end a moment later.
  await pause(300)
  await reaches(publisher, second)
})

test('a spectator cannot be a gamepad', async () => {
  using viewer = await join(origin, 'watched', { viewer: 'phone', role: 'spectator', inputOnly: true })
  assert.equal((await viewer.message('error')).code, 'ERR_ROLE')
})
