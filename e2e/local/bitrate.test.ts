// SPDX-License-Identifier: Apache-2.0
// The first rendition follows the first seat's line and the runner's upload.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { pause, waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Browser } from 'playwright-core'
import {
  FULL_RATE,
  inboundStats,
  inviteClaims,
  linkThrough,
  openReceiver,
  type MediaProxies,
  openBrowser,
  openMediaProxies,
  openRelay,
  openStreamer,
  type Program,
  type Relay,
} from '../support/index.ts'

const ROOM = 'bitrate'
const RANGE = { VIDEO_BITRATE: '6000', VIDEO_BITRATE_MAX: '8000', NESTRI_VIDEO_BITRATE_MIN: '500' }

describe('a room whose viewers have links of their own', () => {
  let relay: Relay
  let streamer: Program
  let browser: Browser
  let line: MediaProxies

  before(async () => {
    relay = await openRelay()
    streamer = await openStreamer(relay, { room: ROOM, env: { ...FULL_RATE, ...RANGE } })
    browser = await openBrowser()
    line = await openMediaProxies(relay, ROOM)
  })
  after(async () => {
    await browser?.close()
    await line?.[Symbol.asyncDispose]()
    await streamer?.[Symbol.asyncDispose]()
    await relay?.[Symbol.asyncDispose]()
  })

  const targetKbps = async (): Promise<number> => await relay.targetKbps()
  const encodedKbps = async (): Promise<number> => (await relay.room(ROOM))?.stats?.bitrateKbps ?? Number.NaN

  test('the target falls within 3 s when the player is throttled to 2 Mbit/s; a thinner line gets a smaller video; both come back', async (t) => {
    const page = await line.openPage(browser, 'player')
    t.after(async () => await page.context().close())
    await pause(1_000)
    const proxy = line.all.find((candidate) => candidate.counts().packets > 100)
    assert.ok(proxy, "the player's media goes through a proxy")
    await pause(8_000)
    const before = await targetKbps()
    assert.ok(before > 4_000, `the target is ${before} kbit/s on a clean link`)
    proxy.impair({ rateKbps: 2_000, queueMs: 300 })
    const startedAt = performance.now()
    // x264 spends three quarters of its target.
    await waitFor(async () => (await targetKbps()) * 0.75 <= 2_000, {
      what: 'a target that fits the link',
      deadlineMs: 3_000,
      everyMs: 50,
    })
    t.diagnostic(`down to ${await targetKbps()} kbit/s after ${Math.round(performance.now() - startedAt)} ms`)
    await pause(6_000)
    proxy.counts()
    await pause(3_000)
    const { packets, dropped } = proxy.counts()
    assert.ok(dropped < packets * 0.05, `${dropped} packets beside ${packets} are lost on the thin link`)
    assert.ok((await encodedKbps()) <= 2_300, `the encoder still makes ${await encodedKbps()} kbit/s`)
    const held = await targetKbps()
    // The target probes beyond the link's rate every few seconds.
    assert.ok(held >= 700 && held <= 4_000, `the target is ${held} kbit/s on a link of 2000`)
    proxy.impair({ rateKbps: 800 })
    const widthPx = async (): Promise<number> => (await inboundStats(page))?.frameWidth ?? Number.NaN
    await waitFor(async () => (await widthPx()) < 1280, { what: 'a smaller video', deadlineMs: 20_000 })
    proxy.impair({ rateKbps: Number.POSITIVE_INFINITY })
    await waitFor(async () => (await targetKbps()) >= before * 0.8, {
      what: 'the old target',
      deadlineMs: 20_000,
      everyMs: 200,
    })
    t.diagnostic(
      `back at ${await targetKbps()} kbit/s ${Math.round(performance.now() - startedAt)} ms after the throttle`,
    )
    await waitFor(async () => (await widthPx()) === 1280, { what: 'the full size', deadlineMs: 20_000 })
  })
})

test("the encoder follows the runner's upload, also without a player", async () => {
  await using relay = await openRelay()
  await using line = await openMediaProxies(relay, ROOM)
  using proxied = await linkThrough(line, relay, `ws://127.0.0.1:${relay.port}`)
  await using _streamer = await openStreamer(relay, { room: ROOM, env: { ...RANGE, RELAY_URL: proxied.href } })
  using spectator = openReceiver({
    url: relay.url,
    room: ROOM,
    token: await relay.keys.sign(inviteClaims(ROOM, 'spectator')),
  })
  await spectator.playing()
  const reaches = async (holds: (kbps: number) => boolean): Promise<void> => {
    const look = async (): Promise<boolean> => holds((await relay.room(ROOM))?.stats?.targetBitrateKbps ?? Number.NaN)
    await waitFor(look, { what: `a bitrate with ${String(holds)}`, deadlineMs: 15_000 })
  }
  line.impair({ rateToRelayKbps: 1_500, queueMs: 1_000 })
  await reaches((kbps) => kbps < 2_200)
  await waitFor(async () => ((await relay.room(ROOM))?.stats?.drops.network ?? 0) > 0, {
    what: 'frames that are skipped while the queue drains',
    deadlineMs: 10_000,
  })
  line.impair({ rateToRelayKbps: Number.POSITIVE_INFINITY })
  await reaches((kbps) => kbps > 4_800)
  assert.equal(spectator.received.lost, 0)
})

test("the encoder follows a player's line on another relay", async () => {
  const mesh = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
  await using origin = await openRelay(mesh)
  await using edge = await openRelay({ ...mesh, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }, origin.keys)
  await using _streamer = await openStreamer(origin, { room: ROOM, env: RANGE })
  await using line = await openMediaProxies(edge, ROOM)
  await using browser = await openBrowser()
  await line.openPage(browser, 'player')
  line.impair({ rateKbps: 1_500, queueMs: 800 })
  // Only link reports lead to pauses.
  const follows = async (): Promise<boolean> =>
    (await origin.targetKbps()) < 2_200 && ((await origin.room(ROOM))?.stats?.drops.network ?? 0) > 0
  await waitFor(follows, { what: 'a lower target and skipped frames', deadlineMs: 10_000 })
})
