// SPDX-License-Identifier: Apache-2.0
// A room changes its video format for its viewers, on its own relay and on another one.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { decoderOfOffer } from '@nestri/protocol'
import type { Decoders, FormatChoice, Role } from '@nestri/protocol'
import { pause, waitFor } from '@nestri/runtime'
import { inSeconds, inviteClaims, type RelayProcess, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { KEY_FRAME_REQUEST_DELAY_MS } from '../src/sfu/ingest.ts'
import { drive } from './support/driving.ts'
import { CARD, DEVICES } from './support/format-devices.ts'
import { ask } from './support/http-sessions.ts'
import { startMesh } from './support/mesh.ts'
import { type Publisher, startPublisher } from './support/publisher.ts'

const mesh = await startMesh(2)
after(async () => await mesh[Symbol.asyncDispose]())
const [origin, edge] = mesh.relays as [RelayProcess, RelayProcess]
const FORMATS = CARD.filter(({ format }) => format !== 'av1')

async function publish(room: string, formats: readonly FormatChoice[] | null = FORMATS): Promise<Publisher> {
  const token = await origin.keys.sign({ ...runnerClaims(room), generation: 0, seats: 2 })
  const publisher = startPublisher({ url: origin.url, room, token, audio: true, ...(formats && { formats }) })
  await publisher.flowing()
  return publisher
}

async function join({ url }: RelayProcess, room: string, viewer: string, decoders?: Decoders, role: Role = 'player') {
  const token = await origin.keys.sign({ use: 'pass', room, role, viewer, link: ['admission-1'], exp: inSeconds(60) })
  return new TestViewer({ url, room, token, ...(decoders && { decoders }) })
}

function offered(viewer: TestViewer): (string | undefined)[] {
  return viewer.messages.flatMap((message) => (message.type === 'offer' ? decoderOfOffer(message.sdp) : []))
}

function asked(publisher: Publisher): string[] {
  return publisher.messages.flatMap((message) => (message.type === 'format' ? message.format : []))
}

async function playsIn(viewer: TestViewer, format: string): Promise<void> {
  await waitFor(() => offered(viewer).at(-1) === format, { what: `an offer of ${format}`, deadlineMs: 10_000 })
  await waitFor(() => viewer.receivedCodec?.toLowerCase() === format, {
    what: `packets of ${format}`,
    deadlineMs: 10_000,
  })
}

for (const [name, relay] of Object.entries({ origin, edge })) {
  test(`at the ${name}, the format follows the players, who keep seat, input and sound`, async () => {
    const room = `follows-${name}`
    using publisher = await publish(room)
    using first = await join(relay, room, 'first', DEVICES.laptop)
    await playsIn(first, 'h265')
    using watcher = await join(relay, room, 'watcher', DEVICES.laptop, 'spectator')
    await playsIn(watcher, 'h265')
    const states = first.messages.length

    using second = await join(relay, room, 'second', DEVICES.firefox)
    for (const viewer of [second, first, watcher]) await playsIn(viewer, 'vp8')
    assert.deepEqual(offered(second), ['vp8'])
    const { audioPackets } = first
    await drive(first, publisher)
    await waitFor(() => first.audioPackets > audioPackets, { what: 'sound', deadlineMs: 5_000 })
    const later = first.messages.slice(states)
    assert.ok(later.every((one) => one.type !== 'error' && (one.type !== 'room-state' || one.state === 'live')))
    assert.equal((await first.message('seats')).seats[0]?.holder, 'first')
    assert.deepEqual((await origin.room(room))?.formats, FORMATS)
  })

  for (const role of ['player', 'spectator'] as const) {
    test(`at the ${name}, the only key frames that are requested are those that a ${role} can take`, async () => {
      const room = `key-frames-${role}-${name}`
      using publisher = await publish(room)
      // A request that the throttle has held back arrives within this time.
      const requests = async () => await pause(1.2 * KEY_FRAME_REQUEST_DELAY_MS).then(() => publisher.keyFrameRequests)
      assert.equal(await requests(), 0)
      using viewer = await join(relay, room, 'viewer', DEVICES.chromium, role)
      await playsIn(viewer, 'h264')
      assert.equal(await requests(), 1)
      if (role === 'spectator') return
      viewer.send({ type: 'decoders', decoders: DEVICES.firefox })
      await playsIn(viewer, 'vp8')
      // A viewer that answers at once gets the key frame with which the new stream begins.
      assert.ok((await requests()) <= 2)
    })
  }

  test(`at the ${name}, a failed decoder moves the room, and one that was the last gets the reason`, async () => {
    const room = `fails-${name}`
    using _publisher = await publish(room)
    using player = await join(relay, room, 'player', DEVICES.laptop)
    await playsIn(player, 'h265')
    player.send({ type: 'decoders', decoders: DEVICES.chromium })
    await playsIn(player, 'h264')
    player.send({ type: 'decoders', decoders: { formats: [], hardware: [] } })
    assert.partialDeepStrictEqual(await player.message('error'), { code: 'ERR_FORMAT_ENCODER', final: false })
  })

  test(`at the ${name}, a WHEP client gets the own format and keeps it, and a newcomer waits for it to leave`, async () => {
    const room = `whep-${name}`
    using publisher = await publish(room)
    using first = await join(relay, room, 'first', DEVICES.laptop)
    await playsIn(first, 'h265')
    const token = await origin.keys.sign({ ...inviteClaims(room, 'spectator'), generation: 0 })
    const whep = await ask(`${relay.url}/whep/${room}`, { token })
    assert.equal(decoderOfOffer(whep.text), 'h264')

    using second = await join(relay, room, 'second', DEVICES.firefox)
    assert.match((await second.message('error')).message, /cannot decode H\.264, and somebody in the room could not/)
    assert.deepEqual(asked(publisher), ['h264', 'h265', 'h264'])
    const session = new URL(whep.headers.get('location') ?? '', `${relay.url}/whep/${room}`).href
    assert.equal((await ask(session, { method: 'DELETE', token })).status, 200)
    await playsIn(second, 'vp8')
  })
}

test('clients without a report never see an upgrade, and their visits change the format once', async () => {
  using publisher = await publish('visits')
  using player = await join(origin, 'visits', 'player', DEVICES.laptop)
  await playsIn(player, 'h265')
  for (const [visit, role] of (['spectator', 'player', 'spectator'] as const).entries()) {
    using visitor = await join(origin, 'visits', `visitor-${visit}`, undefined, role)
    await playsIn(visitor, 'h264')
    assert.deepEqual(offered(visitor), ['h264'])
  }
  assert.deepEqual(asked(publisher), ['h264', 'h265', 'h264'])
})

test('a phone that is only a gamepad has no say', async () => {
  using _publisher = await publish('phone')
  const pass = { use: 'pass', room: 'phone', role: 'player', inputOnly: true, exp: inSeconds(60) } as const
  using phone = new TestViewer({
    url: origin.url,
    room: 'phone',
    token: await origin.keys.sign({ ...pass, viewer: 'phone', link: ['admission-1'] }),
  })
  await phone.message('offer')
  using player = await join(origin, 'phone', 'player', DEVICES.laptop)
  await playsIn(player, 'h265')
})

test("a person's second device that would get no video leaves the game to the first", async () => {
  using _publisher = await publish('required', [{ format: 'h264', type: 'hardware' }])
  using first = await join(origin, 'required', 'owner', DEVICES.chromium)
  await playsIn(first, 'h264')
  using second = await join(origin, 'required', 'owner', DEVICES.firefox)
  assert.partialDeepStrictEqual(await second.message('error'), { code: 'ERR_FORMAT_ENCODER', final: true })
  await first.playing()
  assert.equal((await origin.room('required'))?.seats[0]?.connected, true)
})

test('a player who waits for a change that fails gets the reason', async () => {
  using publisher = await publish('failing')
  publisher.failingFormat = 'vp8'
  using player = await join(origin, 'failing', 'player', DEVICES.firefox)
  assert.equal((await player.message('error')).code, 'ERR_FORMAT_CHANGE')
})

test('a runner without formats is asked for none, and its video is offered to everybody', async () => {
  using publisher = await publish('released', null)
  using player = await join(origin, 'released', 'player', DEVICES.moonlight)
  await playsIn(player, 'vp8')
  assert.deepEqual([asked(publisher), (await player.message('room-state')).format], [[], undefined])
})
