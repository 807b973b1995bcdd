// SPDX-License-Identifier: Apache-2.0
// A page that WebRTC does not reach plays over its WebSocket. e2e/friends/office.test.ts has real firewalls and proxies.

import { test } from 'node:test'
import {
  blockWebRtc,
  keyReachesGame,
  logPage,
  openBrowser,
  openRelay,
  openRunner,
  playsOver,
  SMALL_WINDOW,
  untilTrue,
} from '../support/index.ts'

test('a page without a WebRTC path decodes the game from its WebSocket, and times a key in the picture', async () => {
  await using relay = await openRelay({ NESTRI_WORKERS: '1' })
  const env = { RESOLUTION: '800x240', NESTRI_ADAPTIVE_RESOLUTION: 'false' }
  await using _runner = await openRunner(relay, { room: 'socket', env })
  await using browser = await openBrowser()
  const page = await browser.newPage({ viewport: SMALL_WINDOW })
  logPage(page)
  await page.addInitScript(blockWebRtc)
  await page.goto(await relay.link('socket', 'player'))
  await playsOver(page, 'websocket')
  await keyReachesGame(page)
  await untilTrue(page, 'nestri.lastEcho && nestri.stats()?.fps > 0 && nestri.stats().protocol === "websocket"')
})
