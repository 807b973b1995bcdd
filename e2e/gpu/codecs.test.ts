// SPDX-License-Identifier: Apache-2.0
// A running room changes its codec for real viewers, on the test drivers. The pauses say nothing about a card.

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { after, test } from 'node:test'
import type { TestContext } from 'node:test'
import { inviteClaims } from '@nestri/testing'
import type { Page } from 'playwright-core'
import {
  longestPauseMs,
  openBrowser,
  openFirefox,
  openPage,
  openRelay,
  showsNewFrames,
  SMALL_WINDOW,
} from '../support/index.ts'
import {
  DEADLINE_MS,
  hasInputAndSound,
  ON_LOOPBACK,
  openCodecRoom,
  openWindow,
  playsIn,
  watchScreens,
  type Window,
} from './codec-room.ts'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const relay = stack.use(await openRelay())
const chromium = stack.use(await openBrowser())
const firefox = stack.use(await openFirefox(ON_LOOPBACK))

/** A pause of two seconds shows the notice `stalled`, which a busy machine may cause. */
const CALM_SCREENS = ['connecting', 'joining', 'preview', 'playing', 'stalled']

async function leave(page: Page): Promise<void> {
  await page.goto('about:blank')
  await page.context().close()
}

async function printPauses(t: TestContext, change: string, window: Window, page?: Page): Promise<void> {
  const ofPage = page === undefined ? '' : `, Chromium ${Math.round(await longestPauseMs(page))} ms`
  t.diagnostic(`pause at ${change}: nestri view ${Math.round(window.longestPauseMs())} ms${ofPage}`)
}

async function playByWhep(token: string): Promise<{ page: Page; stop: () => Promise<unknown> }> {
  const page = await openPage(chromium, `${relay.url}/healthz`, SMALL_WINDOW)
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/sdp' }
  const path = await page.evaluate(async (given) => {
    const peer = new RTCPeerConnection()
    const srcObject = new MediaStream([peer.addTransceiver('video', { direction: 'recvonly' }).receiver.track])
    document.body.append(Object.assign(document.createElement('video'), { srcObject, autoplay: true, peer }))
    await peer.setLocalDescription()
    const response = await fetch('/whep/visited', {
      method: 'POST',
      headers: given,
      body: peer.localDescription?.sdp ?? '',
    })
    await peer.setRemoteDescription({ type: 'answer', sdp: await response.text() })
    return response.headers.get('location') ?? ''
  }, headers)
  return {
    page,
    stop: async () => await fetch(new URL(path, `${relay.url}/whep/visited`), { method: 'DELETE', headers }),
  }
}

test('a session starts in H.265, Chromium and Firefox join, and the game runs on', async (t) => {
  await using room = await openCodecRoom(relay, 'friends')
  const link = await relay.link('friends', 'player')
  await using window = await openWindow(link)
  await window.playsBy('vah265dec')
  await room.encodes('h265 hardware')
  const game = room.gamePid()
  window.longestPauseMs()

  const second = await openPage(chromium, link, SMALL_WINDOW)
  const screensOfSecond = await watchScreens(second)
  await playsIn(second, 'H264')
  await window.playsBy('vah264dec')
  await room.encodes('h264 hardware')
  await printPauses(t, 'H.265 to H.264', window)
  await longestPauseMs(second)

  const third = await openPage(firefox, link, SMALL_WINDOW)
  const screensOfThird = await watchScreens(third)
  for (const page of [third, second]) await playsIn(page, 'VP8')
  await window.playsBy('vp8dec')
  await room.encodes('vp8 software')
  await printPauses(t, 'H.264 to VP8', window, second)
  const screens = await screensOfThird()
  await third.reload()
  await playsIn(third, 'VP8')
  window.longestPauseMs()
  await longestPauseMs(second)

  await leave(third)
  await playsIn(second, 'H264')
  await window.playsBy('vah264dec')
  await room.encodes('h264 hardware')
  await printPauses(t, 'VP8 to H.264', window, second)
  const others = [...screens, ...(await screensOfSecond())].filter((screen) => !CALM_SCREENS.includes(screen))
  assert.deepEqual(others, [])

  await leave(second)
  await window.playsBy('vah265dec')
  await printPauses(t, 'H.264 to H.265', window)
  assert.deepEqual(room.chosen(), ['h264', 'h265', 'h264', 'vp8', 'h264', 'h265'])
  assert.doesNotMatch(window.view.lines.join('\n'), /^Waiting for/m)
  assert.equal((await relay.room('friends'))?.seats[0]?.connected, true)
  assert.ok(game !== undefined && room.gamePid() === game)
})

test('spectators that come and go, and a WHEP client, change the format once', async () => {
  await using room = await openCodecRoom(relay, 'visited')
  await using window = await openWindow(await relay.link('visited', 'player'))
  await window.playsBy('vah265dec')
  for (let visit = 0; visit < 3; visit++) {
    const page = await openPage(chromium, await relay.link('visited', 'spectator'), SMALL_WINDOW)
    await playsIn(page, 'H264')
    await leave(page)
  }
  const spectator = await openPage(firefox, await relay.link('visited', 'spectator'), SMALL_WINDOW)
  await spectator.getByText(/changes to another format only for players/).waitFor()
  await leave(spectator)

  const token = await relay.keys.sign(inviteClaims('visited', 'spectator'))
  const whep = await playByWhep(token)
  await showsNewFrames(whep.page, 'frames by WHEP', DEADLINE_MS)
  const player = await openPage(firefox, await relay.link('visited', 'player'), SMALL_WINDOW)
  await player.getByText(/somebody in the room could not follow a change of format/).waitFor()
  await showsNewFrames(whep.page, 'frames by WHEP', DEADLINE_MS)
  assert.deepEqual(room.chosen(), ['h264', 'h265', 'h264'])
  await whep.stop()
  await playsIn(player, 'VP8')
  await leave(player)
  await leave(whep.page)
})

test('a room that requires its hardware encoder tells Firefox why it gets no video', async () => {
  await using room = await openCodecRoom(relay, 'required', { NESTRI_ENCODER_FALLBACK: 'deny' })
  const page = await openPage(firefox, await relay.link('required', 'player'), SMALL_WINDOW)
  await page.getByRole('heading', { name: 'This browser cannot decode H.264' }).waitFor()
  await page.getByText(/the room's encoder makes no format that it can/).waitFor()
  assert.deepEqual(room.chosen(), ['h264'])
  await leave(page)
})

test('a window whose only decoder of a format fails plays on in another', async () => {
  await using room = await openCodecRoom(relay, 'window')
  await using window = await openWindow(await relay.link('window', 'player'))
  await window.playsBy('vah265dec')
  writeFileSync(window.faultFile, 'error')
  await window.playsBy('avdec_h264')
  await room.encodes('h264 hardware')
})

/** Runs in the page: it claims H.265 in hardware, which it lacks, and makes no frames of H.264. */
function imitateBrokenDecoders(): void {
  const { codecs = [], headerExtensions = [] } = RTCRtpReceiver.getCapabilities('video') ?? {}
  const h265 = { mimeType: 'video/H265', clockRate: 90_000 }
  RTCRtpReceiver.getCapabilities = () => ({ codecs: [...codecs, h265], headerExtensions })
  navigator.mediaCapabilities.decodingInfo = async ({ video }) =>
    ({
      supported: true,
      smooth: true,
      powerEfficient: video?.contentType === h265.mimeType,
    }) as MediaCapabilitiesDecodingInfo
  const swallow = 'onrtctransform = ({ transformer }) => transformer.readable.pipeTo(new WritableStream())'
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override async setRemoteDescription(description: RTCSessionDescriptionInit): Promise<void> {
      await super.setRemoteDescription(description)
      const video = this.getReceivers().find(({ track }) => track.kind === 'video')
      const worker = new Worker(URL.createObjectURL(new Blob([swallow])))
      if (video) video.transform = description.sdp?.includes('H264') ? new RTCRtpScriptTransform(worker) : null
    }
  }
}

test('a page whose decoders fail gets the next format, and keeps seat, input and sound', async () => {
  await using room = await openCodecRoom(relay, 'page')
  await using context = await chromium.newContext({ viewport: SMALL_WINDOW, bypassCSP: true })
  await context.addInitScript(imitateBrokenDecoders)
  const page = await context.newPage()
  await page.goto(await relay.link('page', 'player'))
  const screens = await watchScreens(page)
  await playsIn(page, 'VP8')
  await page.locator('.stage').click()
  await hasInputAndSound(page)
  assert.deepEqual(room.chosen(), ['h264', 'h265', 'h264', 'vp8'])
  assert.deepEqual(
    (await screens()).filter((screen) => !CALM_SCREENS.includes(screen)),
    [],
  )
})
