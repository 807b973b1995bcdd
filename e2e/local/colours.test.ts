// SPDX-License-Identifier: Apache-2.0
// A game's colours arrive unchanged in each client. VP8 cannot describe its colours, so every decoder must assume the same.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { NO_WEBRTC } from '../support/browser-profiles.ts'
import {
  openBrowser,
  openFirefox,
  openRelay,
  openRunner,
  openScreen,
  SCREEN,
  startOurs,
  VIEW,
} from '../support/index.ts'

const ROOM = 'colours'
const GREEN = [0x20, 0xc0, 0x40]
/** The wrong matrix is off by more than 20. */
const MAX_ERROR = 6
const GAME = `gst-launch-1.0 videotestsrc is-live=true pattern=solid-color foreground-color=0xff20c040 ! video/x-raw,width=1280,height=720,framerate=5/1 ! ximagesink`
/** The pointer is in the centre. */
const PIXEL = `(() => {
  const video = document.querySelector('#video')
  const context = new OffscreenCanvas(9, 9).getContext('2d')
  if (video?.videoWidth > 0) context.drawImage(video, 0, 0, 9, 9)
  return [...context.getImageData(2, 2, 1, 1).data.subarray(0, 3)]
})()`

async function assertGreen(client: string, read: () => Promise<number[]>): Promise<void> {
  let seen: number[] = []
  const isGreen = async () => {
    seen = await read()
    return GREEN.every((value, i) => Math.abs(value - (seen[i] ?? 0)) <= MAX_ERROR)
  }
  await waitFor(isGreen, { what: 'green', deadlineMs: 15_000, everyMs: 250 }).catch(() =>
    assert.fail(`${client} shows ${seen.join()}`),
  )
}

// Decoders guess the colours by the size of the frame.
for (const size of ['640x360', '1280x720']) {
  test(`VP8 at ${size} has the game's colours`, async (t) => {
    await using relay = await openRelay()
    const env = { VIDEO_CODEC: 'vp8', RESOLUTION: size, FRAMERATE: '5', NESTRI_ADAPTIVE_RESOLUTION: 'false' }
    await using _runner = await openRunner(relay, { room: ROOM, game: GAME, env })
    const link = await relay.link(ROOM, 'spectator')
    for (const [name, openIt] of Object.entries({ Chromium: openBrowser, Firefox: openFirefox })) {
      await using browser = await openIt({ 'media.peerconnection.ice.loopback': true })
      for (const [path, script] of Object.entries({ WebRTC: '', WebSocket: NO_WEBRTC })) {
        await t.test(`in ${name} over ${path}`, async () => {
          await using page = await browser.newPage({ viewport: { width: 640, height: 400 } })
          await page.addInitScript(script)
          await page.goto(link)
          await assertGreen(name, async () => await page.evaluate<number[]>(PIXEL))
        })
      }
    }
    await t.test('in nestri view', async () => {
      await using screen = await openScreen()
      await using _view = startOurs(VIEW, screen.env, ['--fullscreen', link])
      const at = SCREEN.width
      await assertGreen(
        'the window',
        async () => await Promise.resolve([...screen.line(SCREEN.height / 3).subarray(at, at + 3)].toReversed()),
      )
    })
  })
}
