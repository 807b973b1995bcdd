// SPDX-License-Identifier: Apache-2.0
// What a page on the WebSocket path goes through: other formats and sizes, a lost relay, the relay's limit, and browsers
// that lack something.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import type { Browser, Page } from 'playwright-core'
import { NO_WEBRTC } from '../support/browser-profiles.ts'
import {
  blockWebRtc,
  inviteClaims,
  keyReachesGame,
  logPage,
  openBrowser,
  openFirefox,
  openRelay,
  openRunner,
  playsOver,
  untilTrue,
} from '../support/index.ts'
import { inspect, sees, until } from '../support/library/pages.ts'

const ROOM = 'socket'
/** The clock cannot be read in a video that a busy machine has scaled down. */
const SMALL = {
  RESOLUTION: '800x240',
  FRAMERATE: '10',
  VIDEO_BITRATE: '1000',
  NESTRI_ADAPTIVE_RESOLUTION: 'false',
  NESTRI_SECOND_RENDITION: 'false',
}

async function open(browser: Browser, link: string, ...scripts: (string | (() => void))[]): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 800, height: 600 } })
  logPage(page)
  for (const script of scripts) await page.addInitScript(script)
  await page.goto(link)
  return page
}

for (const [name, openIt] of Object.entries({ Chromium: openBrowser, Firefox: openFirefox })) {
  test(`${name} without WebRTC follows the room through sizes and formats, and a restart of the relay`, async () => {
    await using relay = await openRelay()
    await using browser = await openIt()
    const page = await open(browser, await relay.link(ROOM, 'player'), NO_WEBRTC)
    const rooms = ['vp8 800x240', 'vp8 832x256', 'h264 800x240', 'h264 832x256']
    for (const [i, [codec = '', size = '']] of rooms.map((room) => room.split(' ')).entries()) {
      const env = { ...SMALL, VIDEO_CODEC: codec, RESOLUTION: size }
      await using _runner = await openRunner(relay, { room: ROOM, epoch: i + 1, env })
      await untilTrue(page, `document.querySelector('#video')?.videoWidth === ${Number.parseInt(size, 10)}`)
      await playsOver(page, 'websocket')
      await untilTrue(page, `nestri.stats()?.codec.replace('.', '').toLowerCase() === '${codec}'`)
      await keyReachesGame(page)
      if (i > 0) continue
      await relay.crashAndRestart()
      await playsOver(page, 'websocket')
      await keyReachesGame(page, 'KeyE')
    }
  })
}

/** Runs in the page. WebRTC connects late, while the request for the WebSocket's media is on its way to the relay. */
function connectLate(): void {
  const held: (() => void)[] = []
  const waiting: (() => void)[] = []
  const connections: RTCPeerConnection[] = []
  Object.assign(window, { connections })
  window.WebSocket = class extends WebSocket {
    override send(data: string): void {
      if (typeof data === 'string' && data.includes('"socket-media"')) held.push(() => super.send(data))
      else super.send(data)
    }
  }
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override async setRemoteDescription(offer: RTCSessionDescriptionInit): Promise<void> {
      connections.push(this)
      await new Promise<void>((resolve) => void waiting.push(resolve))
      await super.setRemoteDescription(offer)
    }
  }
  setInterval(() => {
    const hasFallenBack = held.length > 0 || (window as { nestri?: { path?: string } }).nestri?.path === 'websocket'
    if (hasFallenBack) for (const goOn of waiting.splice(0)) goOn()
    if (connections.at(-1)?.connectionState === 'connected') for (const send of held.splice(0)) send()
  }, 20)
}

test('a page whose WebRTC needs just over two seconds settles on its second connection', async () => {
  await using relay = await openRelay()
  await using _runner = await openRunner(relay, { room: ROOM, env: SMALL })
  await using browser = await openBrowser()
  const page = await open(browser, await relay.link(ROOM, 'player'), connectLate)
  await untilTrue(page, `connections[1]?.connectionState === 'connected'`)
  await playsOver(page, 'webrtc')
  await keyReachesGame(page)
  await keyReachesGame(page, 'KeyE')
  assert.equal(await page.evaluate('connections.length'), 2)
})

test('a page says why its WebSocket brings no video, and plays once the relay has a place', async () => {
  await using relay = await openRelay()
  await using _runner = await openRunner(relay, { room: ROOM, env: SMALL })
  await using browser = await openBrowser()
  const link = await relay.link(ROOM, 'spectator')
  const first = await open(browser, link, blockWebRtc)
  await playsOver(first, 'websocket')
  await first.keyboard.press('Control+Alt+s')
  await sees(first, 'WebRTC does not connect from here')
  await inspect(first, 'socket-statistics')
  using crowd = new DisposableStack()
  for (let isFull = false; !isFull;) {
    const token = await relay.keys.sign(inviteClaims(ROOM, 'spectator'))
    const { messages } = crowd.use(new TestViewer({ url: relay.url, room: ROOM, token, onSocket: true }))
    const answer = await until('an answer', () =>
      messages.find(({ type }) => type === 'error' || type === 'socket-media'),
    )
    isFull = answer.type === 'error'
  }
  const [second, old] = [
    await open(browser, link, blockWebRtc),
    await open(browser, link, blockWebRtc, 'delete window.VideoDecoder'),
  ]
  await sees(second, /blocks WebRTC.*already get video over their WebSockets/)
  await inspect(second, 'socket-limit')
  await sees(old, /blocks WebRTC.*with WebCodecs/)
  await first.close()
  await playsOver(second, 'websocket')
})

test('the room changes to a format that WebCodecs decodes, or the page names the one that it lacks', async () => {
  await using relay = await openRelay()
  await using browser = await openBrowser()
  const lacksH264 = `const { configure } = VideoDecoder.prototype
    VideoDecoder.prototype.configure = function ({ codec }) { configure.call(this, { codec: codec.replace('avc1', 'none') }) }`
  const link = await relay.link(ROOM, 'player')
  {
    await using _runner = await openRunner(relay, { room: ROOM, env: SMALL })
    await using page = await open(browser, link, blockWebRtc, lacksH264)
    await playsOver(page, 'websocket')
    await untilTrue(page, `nestri.stats()?.codec === 'VP8'`)
  }
  await using _runner = await openRunner(relay, { room: ROOM, epoch: 2, env: { ...SMALL, VIDEO_ENCODER: 'x264enc' } })
  const page = await open(browser, link, blockWebRtc, lacksH264)
  await sees(page, /cannot decode H\.264, and the room's encoder makes no format that it can/)
  assert.equal(await page.locator('#video').count(), 0)
})
