// SPDX-License-Identifier: Apache-2.0
import { inGameMenu } from '../support/page/game-menu.ts'
// A spectator whose line carries no video. For the page, the test sends the relay's `rendition` messages, so that the
import { inGameMenu } from '../support/page/game-menu.ts'
// first one comes before any frame.
import { inGameMenu } from '../support/page/game-menu.ts'

import { inGameMenu } from '../support/page/game-menu.ts'
import assert from 'node:assert/strict'
import { inGameMenu } from '../support/page/game-menu.ts'
import { test } from 'node:test'
import { inGameMenu } from '../support/page/game-menu.ts'
import { pause } from '@nestri/runtime'
import { inGameMenu } from '../support/page/game-menu.ts'
import {
import { inGameMenu } from '../support/page/game-menu.ts'
  linkThrough,
import { inGameMenu } from '../support/page/game-menu.ts'
  openBrowser,
import { inGameMenu } from '../support/page/game-menu.ts'
  openMediaProxies,
import { inGameMenu } from '../support/page/game-menu.ts'
  openRelay,
import { inGameMenu } from '../support/page/game-menu.ts'
  openRunner,
import { inGameMenu } from '../support/page/game-menu.ts'
  openScreen,
import { inGameMenu } from '../support/page/game-menu.ts'
  openStreamer,
import { inGameMenu } from '../support/page/game-menu.ts'
  startView,
import { inGameMenu } from '../support/page/game-menu.ts'
} from '../support/index.ts'
import { inGameMenu } from '../support/page/game-menu.ts'

import { inGameMenu } from '../support/page/game-menu.ts'
const ROOM = 'thin'
import { inGameMenu } from '../support/page/game-menu.ts'
const VIDEO_PAYLOAD_TYPES = [101, 102]
import { inGameMenu } from '../support/page/game-menu.ts'
/** Longer than the page waits for a frame. */
import { inGameMenu } from '../support/page/game-menu.ts'
const WATCHDOG_MS = 5_600
import { inGameMenu } from '../support/page/game-menu.ts'

import { inGameMenu } from '../support/page/game-menu.ts'
test('without a rendition the page says why, plays sound, keeps its connection, and shows video when it returns', async () => {
import { inGameMenu } from '../support/page/game-menu.ts'
  await using relay = await openRelay()
import { inGameMenu } from '../support/page/game-menu.ts'
  await using _runner = await openRunner(relay, { room: ROOM, env: { AUDIO_CAPTURE_METHOD: 'pulseaudio' } })
import { inGameMenu } from '../support/page/game-menu.ts'
  await using line = await openMediaProxies(relay, ROOM)
import { inGameMenu } from '../support/page/game-menu.ts'
  await using browser = await openBrowser()
import { inGameMenu } from '../support/page/game-menu.ts'
  line.impair({ loses: (packet) => VIDEO_PAYLOAD_TYPES.includes(packet.readUInt8(1) % 128) })
import { inGameMenu } from '../support/page/game-menu.ts'
  const page = await browser.newPage()
import { inGameMenu } from '../support/page/game-menu.ts'
  const throughLine = (text: string): string =>
import { inGameMenu } from '../support/page/game-menu.ts'
    text.replaceAll(
import { inGameMenu } from '../support/page/game-menu.ts'
      /\S+ (\d+) typ host/g,
import { inGameMenu } from '../support/page/game-menu.ts'
      (_, port) => `127.0.0.1 ${line.all[Number(port) - relay.mediaPort]?.port} typ host`,
import { inGameMenu } from '../support/page/game-menu.ts'
    )
import { inGameMenu } from '../support/page/game-menu.ts'
  const sent: string[] = []
import { inGameMenu } from '../support/page/game-menu.ts'
  let tell: (rendition: string) => void = () => assert.fail('the page has no socket')
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.routeWebSocket(/signal/, (socket) => {
import { inGameMenu } from '../support/page/game-menu.ts'
    const server = socket.connectToServer()
import { inGameMenu } from '../support/page/game-menu.ts'
    tell = (rendition) => socket.send(JSON.stringify({ type: 'rendition', rendition }))
import { inGameMenu } from '../support/page/game-menu.ts'
    server.onMessage((text) => {
import { inGameMenu } from '../support/page/game-menu.ts'
      if (!text.includes('"type":"rendition"')) socket.send(throughLine(String(text)))
import { inGameMenu } from '../support/page/game-menu.ts'
    })
import { inGameMenu } from '../support/page/game-menu.ts'
    socket.onMessage((text) => {
import { inGameMenu } from '../support/page/game-menu.ts'
      sent.push(String(text))
import { inGameMenu } from '../support/page/game-menu.ts'
      server.send(text)
import { inGameMenu } from '../support/page/game-menu.ts'
    })
import { inGameMenu } from '../support/page/game-menu.ts'
  })
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.goto(await relay.link(ROOM, 'spectator'))
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.getByText('Waiting for the first frame').waitFor()
import { inGameMenu } from '../support/page/game-menu.ts'
  assert.match(sent[0] ?? '', /"renditions":true/)
import { inGameMenu } from '../support/page/game-menu.ts'

import { inGameMenu } from '../support/page/game-menu.ts'
  tell('none')
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.getByRole('heading', { name: 'too slow for the video' }).waitFor()
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.getByRole('button', { name: 'Play with sound' }).click()
import { inGameMenu } from '../support/page/game-menu.ts'
  await pause(WATCHDOG_MS)
import { inGameMenu } from '../support/page/game-menu.ts'
  assert.ok(await page.locator('video').evaluate((video: HTMLVideoElement) => !video.muted && video.currentTime > 1))
import { inGameMenu } from '../support/page/game-menu.ts'

import { inGameMenu } from '../support/page/game-menu.ts'
  line.impair({ loses: () => false })
import { inGameMenu } from '../support/page/game-menu.ts'
  tell('second')
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.locator('.room[data-state="playing"]').waitFor()
import { inGameMenu } from '../support/page/game-menu.ts'
  await inGameMenu(page, 'Settings', 'Statistics')
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.getByText('second, lower quality').waitFor()
import { inGameMenu } from '../support/page/game-menu.ts'
  tell('first')
import { inGameMenu } from '../support/page/game-menu.ts'
  await page.getByText('second, lower quality').waitFor({ state: 'detached' })
import { inGameMenu } from '../support/page/game-menu.ts'
  assert.doesNotMatch(sent.join(), /"type":"restart"/)
import { inGameMenu } from '../support/page/game-menu.ts'
})
import { inGameMenu } from '../support/page/game-menu.ts'

import { inGameMenu } from '../support/page/game-menu.ts'
test('nestri view says why it has no video, and reports no stall meanwhile', async () => {
import { inGameMenu } from '../support/page/game-menu.ts'
  await using relay = await openRelay()
import { inGameMenu } from '../support/page/game-menu.ts'
  await using _streamer = await openStreamer(relay, { room: ROOM, env: { NESTRI_SECOND_RENDITION: 'false' } })
import { inGameMenu } from '../support/page/game-menu.ts'
  await using line = await openMediaProxies(relay, ROOM)
import { inGameMenu } from '../support/page/game-menu.ts'
  using link = await linkThrough(line, relay, await relay.link(ROOM, 'spectator'))
import { inGameMenu } from '../support/page/game-menu.ts'
  await using screen = await openScreen()
import { inGameMenu } from '../support/page/game-menu.ts'
  await using view = startView([link.href], screen.env)
import { inGameMenu } from '../support/page/game-menu.ts'
  await screen.showsNewFrame()
import { inGameMenu } from '../support/page/game-menu.ts'
  line.impair({ rateKbps: 200 })
import { inGameMenu } from '../support/page/game-menu.ts'
  await view.says(/too slow for the video/)
import { inGameMenu } from '../support/page/game-menu.ts'
  const from = view.lines.length
import { inGameMenu } from '../support/page/game-menu.ts'
  await pause(WATCHDOG_MS)
import { inGameMenu } from '../support/page/game-menu.ts'
  assert.doesNotMatch(view.lines.slice(from).join(), /video-stall/)
import { inGameMenu } from '../support/page/game-menu.ts'
})
import { inGameMenu } from '../support/page/game-menu.ts'
