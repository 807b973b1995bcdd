// SPDX-License-Identifier: Apache-2.0
// A phone that is only a gamepad, in a network that passes no WebRTC.

import { test } from 'node:test'
import { SMALL_WINDOW } from '../support/browser.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { drawsGame, openDevice, padReaches, pressPlay, signIn } from '../support/library/pages.ts'
import { isPlayer, scanScreen } from '../support/library/phones.ts'
import { inGameMenu } from '../support/page/game-menu.ts'
import { blockWebRtc, untilTrue } from '../support/page/socket-path.ts'

test('a phone without WebCodecs is a gamepad over its WebSocket, and stays one when WebRTC connects', async () => {
  await using site = await openMachineSite()
  const tv = await signIn(site.browser, site.hostLink)
  await pressPlay(tv)
  await drawsGame(tv)
  await inGameMenu(tv, 'Players', 'Phones as gamepads')
  const phone = await openDevice(site.browser, 'about:blank', { viewport: SMALL_WINDOW })
  await phone.addInitScript(blockWebRtc)
  await phone.addInitScript('delete window.VideoDecoder')
  await phone.goto(await scanScreen(tv))
  for (const path of ['websocket', 'webrtc']) {
    await untilTrue(phone, `window.nestri?.path === '${path}'`)
    await isPlayer(phone, 1)
    await padReaches(phone, async () => await site.inHome('host', 'wc -c <pad'))
    await phone.evaluate('isBlocked = false')
  }
})
