// SPDX-License-Identifier: Apache-2.0
// What becomes of a seat when its player goes: on purpose, for a reload, or because the line was cut. On one relay and where
// the player is connected to another one than the room.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { SeatInfo } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, type RelayProcess, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { startMesh } from './support/mesh.ts'
import type { TestMesh } from './support/mesh.ts'
import { startPublisher } from './support/publisher.ts'
import type { Publisher } from './support/publisher.ts'

/** Close codes (RFC 6455 §7.4.1): what the page says, and what browsers say for a page that says nothing. */
const GOODBYES = [1000, 1001]

describe('a player that goes', () => {
  let mesh: TestMesh
  let carrier: RelayProcess
  let other: RelayProcess
  before(async () => {
    mesh = await startMesh(2)
    ;[carrier, other] = mesh.relays as [RelayProcess, RelayProcess]
  })
  after(async () => {
    await mesh[Symbol.asyncDispose]()
  })

  const publish = async (room: string): Promise<Publisher> => {
    const publisher = startPublisher({ url: carrier.url, room, token: await carrier.keys.sign(runnerClaims(room)) })
    await publisher.flowing()
    return publisher
  }
  const seat = async (room: string): Promise<SeatInfo | undefined> => (await carrier.room(room))?.seats[0]
  /** A player that sits, and the token that its page would keep. */
  const sit = async (
    { url }: RelayProcess,
    room: string,
  ): Promise<{ player: TestViewer; id: string; resume: string }> => {
    const player = new TestViewer({ url, room, token: await carrier.keys.sign(inviteClaims(room, 'player')) })
    const { viewer: id } = await player.message('welcome')
    await player.message('seats', ({ seats }) => seats[0]?.holder === id)
    return { player, id, resume: (await player.message('resume-token')).resume }
  }

  for (const [place, relayOf] of [
    ['on the relay of the room', () => carrier],
    ['on another relay', () => other],
  ] as const) {
    test(`closes its page ${place}: the seat is free at once, and the same link takes it`, async () => {
      const room = `closed-${place.length}`
      using _publisher = await publish(room)
      for (const code of GOODBYES) {
        const { player } = await sit(relayOf(), room)
        player.socket.close(code)
        await waitFor(async () => (await seat(room))?.holder === null, { what: 'a free seat', deadlineMs: 3_000 })
      }
      const { player } = await sit(relayOf(), room)
      player[Symbol.dispose]()
    })

    test(`loads its page anew ${place}: it sits again, although somebody else waited for the seat`, async () => {
      const room = `reload-${place.length}`
      using _publisher = await publish(room)
      const { player, id, resume } = await sit(relayOf(), room)
      const token = await carrier.keys.sign(inviteClaims(room, 'player'))
      using guest = new TestViewer({ url: carrier.url, room, token })
      const { viewer: guestId } = await guest.message('welcome')
      player.socket.close(1000)
      await guest.message('seats', ({ seats }) => seats[0]?.holder === guestId)
      using back = new TestViewer({ url: relayOf().url, room, resume })
      assert.equal((await back.message('welcome')).viewer, id)
      await guest.message('seats', ({ seats }) => seats[0]?.holder === id && seats[0].connected)
      player[Symbol.dispose]()
    })

    test(`is cut off ${place}: the seat is kept for it`, async () => {
      const room = `lost-${place.length}`
      using _publisher = await publish(room)
      // Without a code: what pages of the releases before say, also when they only change the connection.
      for (const cut of [(lost: TestViewer) => lost.socket.terminate(), (lost: TestViewer) => lost.socket.close()]) {
        const { player, id, resume } = await sit(relayOf(), room)
        cut(player)
        const isKept = async (): Promise<boolean> => (await seat(room))?.connected === false
        await waitFor(isKept, { what: 'the loss', deadlineMs: 3_000 })
        assert.equal((await seat(room))?.holder, id)
        using back = new TestViewer({ url: relayOf().url, room, resume })
        await back.message('seats', ({ seats }) => seats[0]?.holder === id && seats[0].connected)
        back.socket.close(1000)
        await waitFor(async () => (await seat(room))?.holder === null, { what: 'a free seat', deadlineMs: 3_000 })
        player[Symbol.dispose]()
      }
    })
  }

  test('leaves a tab whose place another tab of his has: that one plays on', async () => {
    using _publisher = await publish('tabs')
    const { player: first, id, resume } = await sit(carrier, 'tabs')
    using second = new TestViewer({ url: carrier.url, room: 'tabs', resume })
    await second.message('seats', ({ seats }) => seats[0]?.holder === id)
    first.socket.close(1000)
    await first.closed
    second.send({ type: 'ping', at: 1 })
    await second.message('pong')
    assert.deepEqual(await seat('tabs'), { seat: 0, holder: id, connected: true, keys: true, player: 0 })
    first[Symbol.dispose]()
  })
})
