// SPDX-License-Identifier: Apache-2.0
// Each kind of viewer moves to the second rendition and back, while the first seat keeps its stream.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import {
  inboundStats,
  inviteClaims,
  linkThrough,
  openBrowser,
  openFirefox,
  openMediaProxies,
  openReceiver,
  openRelay,
  openScreen,
  openStreamer,
  runnerClaims,
  startView,
} from '../support/index.ts'

const ROOM = 'renditions'
const STREAM = { RESOLUTION: '640x360', FRAMERATE: '20', VIDEO_BITRATE: '3000', VIDEO_BITRATE_MAX: '3000' }
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
const THIN = { rateKbps: 1_000, queueMs: 300 }
const WIDE = { rateKbps: Infinity }

/** The first seat is taken on a clean line. `line` leads to the origin, or to an edge. */
async function openRoom({ isOnEdge = false, env = {} } = {}) {
  await using stack = new AsyncDisposableStack()
  const origin = stack.use(await openRelay(isOnEdge ? MESH : {}))
  const peers = { ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }
  const relay = isOnEdge ? stack.use(await openRelay(peers, origin.keys)) : origin
  const NESTRI_TOKEN = await origin.keys.sign({ ...runnerClaims(ROOM), seats: 3 })
  stack.use(await openStreamer(origin, { room: ROOM, env: { ...STREAM, NESTRI_TOKEN, ...env } }))
  const token = async (role: 'player' | 'spectator') => await origin.keys.sign(inviteClaims(ROOM, role))
  const host = stack.use(openReceiver({ url: origin.url, room: ROOM, token: await token('player') }))
  await advances(() => host.received.frames, 1)
  const line = stack.use(await openMediaProxies(relay, ROOM))
  const path = () => relay.program.lines.flatMap((text) => /"rendition":"(\w+)"/.exec(text)?.[1] ?? []).join()
  const moves = async (expected: string) => {
    await waitFor(() => path().length >= expected.length, { what: `the moves ${expected}`, deadlineMs: 40_000 })
    assert.equal(path(), expected)
  }
  return Object.assign(stack.move(), { origin, relay, host, line, token, moves })
}

async function advances(frames: () => Promise<number> | number, by = 40) {
  const before = await frames()
  await waitFor(async () => (await frames()) >= before + by, {
    what: `${by} more frames`,
    deadlineMs: 20_000,
    everyMs: 50,
  })
}

const decodedBy = (page: Page) => async () => (await inboundStats(page))?.framesDecoded ?? 0

async function movesDownAndBack(
  room: Awaited<ReturnType<typeof openRoom>>,
  frames: () => Promise<number> | number,
  thin = THIN,
) {
  await advances(frames, 20)
  room.line.impair(thin)
  await room.moves('second')
  await advances(frames, 20)
  const { keyFrames } = room.host.received
  await advances(frames)
  assert.deepEqual([room.host.received.keyFrames, await room.origin.targetKbps()], [keyFrames, 3_000])
  room.line.impair(WIDE)
  await room.moves('second,first')
  await advances(frames, 20)
}

for (const [role, isOnEdge] of [
  ['player', false],
  ['spectator', true],
] as const) {
  test(`a ${role} on ${isOnEdge ? 'an edge' : 'the origin'} moves down and back`, async () => {
    await using room = await openRoom({ isOnEdge })
    await using browser = await openBrowser()
    await movesDownAndBack(room, decodedBy(await room.line.openPage(browser, role)))
  })
}

test('a WHEP player is measured by its own extension id, and moves without a new offer', async () => {
  await using room = await openRoom()
  await using browser = await openBrowser()
  const page = await browser.newPage()
  await page.goto(`${room.relay.url}/health`)
  const ports = room.line.all.map(({ port }, worker) => [room.relay.mediaPort + worker, port])
  await page.evaluate(
    async ({ token, ports, url }) => {
      const peer = new RTCPeerConnection()
      Object.assign(window, { nestri: { peerConnection: () => peer } })
      const { track } = peer.addTransceiver('video', { direction: 'recvonly' }).receiver
      document.body.append(Object.assign(document.createElement('video'), { srcObject: new MediaStream([track]) }))
      await peer.setLocalDescription()
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/sdp' }
      let sdp = await (await fetch(url, { method: 'POST', headers, body: peer.localDescription?.sdp ?? '' })).text()
      for (const [from, to] of ports) sdp = sdp.replaceAll(` ${from} typ`, ` ${to} typ`)
      await peer.setRemoteDescription({ type: 'answer', sdp })
    },
    { token: await room.token('spectator'), ports, url: `/whep/${ROOM}` },
  )
  // Receiver reports would show nothing: this queue loses no packet for a minute.
  await movesDownAndBack(room, decodedBy(page), { ...THIN, queueMs: 100_000 })
})

for (const codec of ['h264', 'h265', 'vp8']) {
  test(`nestri view moves down and back as a spectator, with ${codec}`, async () => {
    await using room = await openRoom({ env: { VIDEO_CODEC: codec } })
    await using screen = await openScreen()
    using link = await linkThrough(room.line, room.relay, await room.relay.link(ROOM, 'spectator'))
    await using _view = startView([link.href], screen.env)
    const pixels = new Set<string>()
    await movesDownAndBack(room, () => pixels.add(screen.line(360).toString('latin1')).size)
  })
}

test('Firefox moves down, and back by padding while a slower player holds the second rendition down', async () => {
  await using room = await openRoom({ env: { VIDEO_CODEC: 'vp8' } })
  using slower = openReceiver({ url: room.relay.url, room: ROOM, token: await room.token('player'), maxKbps: 600 })
  await slower.playing()
  await room.moves('second')
  room.relay.program.lines.length = 0
  // Firefox reaches a proxy on loopback only with these.
  await using browser = await openFirefox({
    'media.peerconnection.ice.loopback': true,
    'media.peerconnection.ice.force_interface': 'lo',
    'permissions.default.microphone': 1,
  })
  await movesDownAndBack(room, decodedBy(await room.line.openPage(browser, 'spectator')))
})

test('a spectator that sends only receiver reports moves down by its loss', async () => {
  await using room = await openRoom()
  await using browser = await openBrowser()
  const page = await room.line.openPage(browser, 'spectator', () => {
    window.RTCPeerConnection = class extends RTCPeerConnection {
      override async setRemoteDescription({ type, sdp = '' }: RTCSessionDescriptionInit) {
        await super.setRemoteDescription({ type, sdp: sdp.replaceAll(/^.*transport-(wide-)?cc.*\r\n/gm, '') })
      }
    }
  })
  room.line.impair(THIN)
  await room.moves('second')
  await advances(decodedBy(page))
})

test('a spectator whose line carries no rendition reads why, causes no key frames, and returns by itself', async () => {
  await using room = await openRoom({ env: { NESTRI_SECOND_RENDITION: 'false' } })
  await using browser = await openBrowser()
  const page = await room.line.openPage(browser, 'spectator')
  room.line.impair(THIN)
  await room.moves('none')
  await page.getByRole('heading', { name: /too slow/ }).waitFor()
  await advances(() => room.host.received.frames, 20)
  const { keyFrames } = room.host.received
  await advances(() => room.host.received.frames, 120)
  assert.deepEqual([room.host.received.keyFrames, await room.origin.targetKbps()], [keyFrames, 3_000])
  room.line.impair(WIDE)
  await room.moves('none,first')
  await advances(decodedBy(page), 20)
})

test('without a second rendition, the one stream follows a second player on an edge', async () => {
  await using room = await openRoom({ isOnEdge: true, env: { NESTRI_SECOND_RENDITION: 'false' } })
  await using browser = await openBrowser()
  const page = await room.line.openPage(browser, 'player')
  room.line.impair(THIN)
  await waitFor(async () => (await room.origin.targetKbps()) < 1_500, { what: 'a lower target', deadlineMs: 10_000 })
  await advances(decodedBy(page))
  await page.context().close()
  await waitFor(async () => (await room.origin.targetKbps()) === 3_000, { what: 'the old target', deadlineMs: 10_000 })
})
