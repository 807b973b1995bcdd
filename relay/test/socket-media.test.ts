// SPDX-License-Identifier: Apache-2.0
// Media and input on a viewer's WebSocket, on two real relays.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { encodeInput, encodeSocketMessage, MAX_INPUT_BYTES } from '@nestri/protocol'
import type { Role } from '@nestri/protocol'
import { pause, waitFor } from '@nestri/runtime'
import { inviteClaims, operatorClaims, type RelayProcess, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer, type ViewerOptions } from '@nestri/testing/viewer'
import { drive, echo } from './support/driving.ts'
import { startMesh } from './support/mesh.ts'
import { type Publisher, startPublisher } from './support/publisher.ts'
import { scrape } from './support/scrape.ts'

const mesh = await startMesh(2)
after(async () => await mesh[Symbol.asyncDispose]())
const [origin, edge] = mesh.relays as [RelayProcess, RelayProcess]

async function publish(room: string, kbps = 1_000): Promise<Publisher> {
  const token = await origin.keys.sign(runnerClaims(room, { maxViewers: 100 }))
  const bitrate = { minKbps: 100, startKbps: kbps, maxKbps: kbps }
  const publisher = startPublisher({ url: origin.url, room, token, audio: true, bitrate })
  await publisher.flowing()
  return publisher
}

async function join({ url }: RelayProcess, room: string, role: Role, options: Partial<ViewerOptions> = {}) {
  const token = await origin.keys.sign(inviteClaims(room, role))
  return new TestViewer({ url, room, token, onSocket: true, ...options })
}

async function watching(viewer: TestViewer, frames = 10): Promise<void> {
  const from = viewer.frames.length
  await waitFor(() => viewer.frames.length >= from + frames, { what: 'frames on the socket', deadlineMs: 15_000 })
}

/** The publisher's frames are 3000 ticks apart, so a larger step is a skip. */
function assertDecodable({ frames }: TestViewer): number {
  const starts = frames.filter(({ rtpTimestamp }, i) => rtpTimestamp - (frames[i - 1]?.rtpTimestamp ?? NaN) !== 3_000)
  assert.deepEqual(new Set(starts.map(({ isKey }) => isKey)), new Set([true]))
  return starts.length - 1
}

for (const [name, relay] of Object.entries({ origin, edge })) {
  test(`at the ${name}, a player has video, sound, input and echo, also after the runner's next offer`, async () => {
    const room = `plays-${name}`
    using publisher = await publish(room)
    using player = await join(relay, room, 'player')
    for (const isFirst of [true, false]) {
      const { audioPackets } = player
      await watching(player)
      await drive(player, publisher, 'input')
      await drive(player, publisher, 'motion')
      await echo(publisher, player)
      assert.ok(player.audioPackets > audioPackets)
      if (!isFirst) continue
      const { keyFramesSent } = publisher
      publisher.offer()
      await waitFor(() => publisher.keyFramesSent > keyFramesSent, { what: 'the new stream', deadlineMs: 10_000 })
    }
    assertDecodable(player)
    assert.equal(player.frames[0]?.decoder, 'vp8')
  })

  test(`at the ${name}, only input from a seat arrives, and a revoked link ends its viewers`, async () => {
    const room = `guards-${name}`
    using publisher = await publish(room)
    using seated = await join(relay, room, 'player')
    await drive(seated, publisher)
    using waiting = await join(relay, room, 'player')
    using spectator = await join(relay, room, 'spectator')
    for (const viewer of [waiting, spectator]) {
      await watching(viewer)
      await viewer.input('input', encodeInput({ type: 'key', code: 1, pressed: true, seq: 1 }))
      await watching(viewer)
    }
    await echo(publisher, seated)
    assert.deepEqual(spectator.echoes, [])
    const { viewer } = await seated.message('welcome')
    assert.deepEqual(new Set(publisher.inputs.map((input) => input.viewer)), new Set([viewer]))
    assert.equal((await scrape(relay))('socket_viewers'), 3)

    const headers = { authorization: `Bearer ${await origin.keys.sign(operatorClaims())}` }
    const rooms = [{ room, uid: `uid-${room}`, generation: 2, epoch: 1, removedLinks: [] }]
    await fetch(`${origin.url}/api/access`, { method: 'POST', headers, body: JSON.stringify({ rooms }) })
    for (const one of [seated, waiting, spectator]) {
      await one.message('error', ({ final }) => final, 2_000)
      assert.equal(await one.closed, 1008)
    }
    assert.equal((await scrape(relay))('socket_viewers'), 0)
  })

  test(`at the ${name}, a player moves from WebRTC to the socket and back, and each key arrives once`, async () => {
    const room = `returns-${name}`
    using publisher = await publish(room)
    using player = await join(relay, room, 'player', { onSocket: false })
    await player.playing()
    for (const [index, on] of [true, false].entries()) {
      player.useSocket(on)
      await (on ? watching(player) : player.answerOffer().then(async () => await player.playing(100)))
      await drive(player, publisher)
      // The runner releases a viewer's keys when one of its streams closes. A page's retries must not cause that.
      const closed = () => publisher.messages.filter(({ type }) => type === 'input-stream-closed').length
      const before = closed()
      if (on) player.send({ type: 'restart', reason: 'another try' })
      const key = encodeInput({ type: 'key', code: 2, pressed: true, seq: 1e6 + index })
      await player.input('input', key)
      await drive(player, publisher)
      await (on ? watching(player) : player.playing(30))
      assert.equal(closed(), before)
      assert.equal(publisher.inputs.filter(({ bytes }) => Buffer.compare(bytes, key) === 0).length, 1)
    }
    const { length } = player.frames
    await player.playing(30)
    assert.equal(player.frames.length, length)
  })
}

test('a viewer who stops reading is sent little, costs no key frame, and goes on with one', async () => {
  using publisher = await publish('stalls', 4_000)
  using player = await join(origin, 'stalls', 'player')
  using stalled = await join(origin, 'stalls', 'spectator')
  await Promise.all([watching(player, 45), watching(stalled, 45)])
  stalled.socket.pause()
  const { keyFramesSent } = publisher
  const before = stalled.frames.length
  await watching(player, 75)
  assert.equal(publisher.keyFramesSent, keyFramesSent)
  stalled.socket.resume()
  const resumed = () => stalled.frames.findIndex(({ isKey }, index) => isKey && index >= before)
  await waitFor(() => resumed() >= 0, { what: 'a key frame', deadlineMs: 30_000 })
  assert.ok(resumed() - before < 30, `${resumed() - before} frames were queued`)
  assert.ok(assertDecodable(stalled) >= 1)
  assertDecodable(player)
})

test("a runner's flood of echoes is cut off, and later ones arrive", async () => {
  using publisher = await publish('flood')
  using player = await join(origin, 'flood', 'player')
  await echo(publisher, player)
  const copied = new Uint8Array(10 + 16 * 1024)
  const hasCopied = () => (publisher.echo(copied), player.echoes.some(({ length }) => length === copied.length))
  await waitFor(hasCopied, { what: 'a piece of copied text', deadlineMs: 10_000, everyMs: 200 })
  const startMs = performance.now()
  // In one piece, the flood would hold up the publisher's own heartbeat and video.
  for (let i = 0; i < 4_000; i++) {
    publisher.echo(new Uint8Array(8))
    if (i % 50 === 0) await pause(5)
  }
  await watching(player, 45)
  await echo(publisher, player)
  assert.ok(player.echoes.length < 500 + (performance.now() - startMs) / 2, `${player.echoes.length} echoes`)
})

test('spectators beyond the limit are refused and stay connected, while players and gamepads still get in', async () => {
  using publisher = await publish('full', 100)
  using viewers = new DisposableStack()
  const first = viewers.use(await join(origin, 'full', 'spectator'))
  await first.message('socket-media')
  for (let i = 1; i < 24; i++) await viewers.use(await join(origin, 'full', 'spectator')).message('socket-media')
  using late = await join(origin, 'full', 'spectator')
  const message = '24 viewers of this room already get video over their WebSockets, and no more can'
  assert.partialDeepStrictEqual(await late.message('error'), { code: 'ERR_SOCKET_VIEWERS', message, final: false })
  {
    using gamepad = await join(origin, 'full', 'player', { inputOnly: true })
    await drive(gamepad, publisher)
    using player = await join(origin, 'full', 'player')
    await watching(player)
    assert.deepEqual([gamepad.frames, gamepad.audioPackets, late.frames], [[], 0, []])
  }
  first.useSocket(false)
  await waitFor(async () => (await scrape(origin))('socket_viewers') === 23, { what: 'a place', deadlineMs: 5_000 })
  late.useSocket(true)
  await watching(late)
})

test('a binary message that a viewer may not send ends only that viewer', async () => {
  using _publisher = await publish('garbage')
  using other = await join(origin, 'garbage', 'spectator')
  const cases = [
    ['ERR_MESSAGE_FORMAT', new Uint8Array()],
    ['ERR_MESSAGE_FORMAT', Uint8Array.of(3, 0)],
    ['ERR_MESSAGE_FORMAT', encodeSocketMessage({ type: 'echo', data: new Uint8Array(8) })],
    ['ERR_MESSAGE_SIZE', encodeSocketMessage({ type: 'input', data: new Uint8Array(MAX_INPUT_BYTES + 1) })],
  ] as const
  for (const [code, bytes] of cases) {
    using viewer = await join(origin, 'garbage', 'player')
    await viewer.message('socket-media')
    viewer.socket.send(bytes)
    assert.partialDeepStrictEqual(await viewer.message('error'), { code, final: true })
  }
  using flooding = await join(origin, 'garbage', 'spectator')
  await flooding.message('socket-media')
  while (flooding.socket.readyState === flooding.socket.OPEN) {
    for (let i = 0; i < 2_000; i++) flooding.socket.send(encodeSocketMessage({ type: 'mark', sentAtMs: i }))
    await pause(1)
  }
  assert.equal((await flooding.message('error')).code, 'ERR_RATE')
  await watching(other)
})
