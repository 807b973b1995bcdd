// SPDX-License-Identifier: Apache-2.0
// The library in Debian's Firefox, which lacks H.264. The other journeys use Chromium.

import assert from 'node:assert/strict'
import { after, afterEach, test } from 'node:test'
import type { Page } from 'playwright-core'
import { openFirefox, SMALL_WINDOW } from '../support/browser.ts'
import { descendants } from '../support/launcher.ts'
import { putCartridge, shareCartridge } from '../support/library/found-cartridge.ts'
import { CARTRIDGE } from '../support/library/game-night.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, inspect, pressPlay, sees, showsGame, signIn, until, urlOf } from '../support/library/pages.ts'
import { inMenu, isPlayer } from '../support/library/phones.ts'
import { GAMES, gameObject, SMALL_ROOM } from '../support/library/site.ts'
import { blocksMovedBy } from '../support/library/two-blocks.ts'

const TILE = new RegExp(`^${CARTRIDGE}`)
const FIXED = gameObject('fixed', 'Fixed', {
  room: { ...SMALL_ROOM, capture: 'test', video: { encoder: { name: 'x264enc' } } },
})

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const site = stack.use(await openMachineSite({ games: [...GAMES, FIXED], prepare: putCartridge }))
const host = await signIn(site.browser, site.hostLink, { viewport: SMALL_WINDOW })
await shareCartridge(host)
const { secret } = await command(host, 'invite', { name: 'Ada' })
const ada = await signIn(stack.use(await openFirefox()), urlOf(host, `#invite=${secret}`), { viewport: SMALL_WINDOW })
afterEach(async () => await command(ada, 'end', {}))

function gamePids(command: RegExp): number[] {
  return descendants(site.launcher().child.pid ?? 0, command)
}

async function movedByKey(page: Page): Promise<string[]> {
  await showsGame(page)
  await page.mouse.click(240, 60)
  const hold = async (isDown: boolean) => await page.keyboard[isDown ? 'down' : 'up']('ArrowRight')
  // On a busy machine, Firefox stalls for seconds, and a press can get lost.
  return await until('a moving block', async () => {
    const moved = await blocksMovedBy(page, hold, 5_000)
    return moved.length > 0 && moved
  })
}

test('a friend plays a found ROM, and continues in a new page', async () => {
  await pressPlay(ada, TILE)
  assert.deepEqual(await movedByKey(ada), ['red'])
  await ada.goto(urlOf(ada))
  await inspect(ada, 'firefox')
  await click(ada, 'Continue')
  await showsGame(ada)
})

test('a session that was started with H.264 continues without a restart', async () => {
  await ada.goto(urlOf(ada))
  await command(ada, 'play', { game: 'doom' })
  const pid = await until('the game', () => gamePids(/^chocolate-doom /)[0])
  await click(ada, 'Continue')
  await showsGame(ada)
  assert.deepEqual(gamePids(/^chocolate-doom /), [pid])
})

test('a game that insists on its encoder says that this browser cannot show it', async () => {
  await ada.goto(urlOf(ada))
  await command(ada, 'play', { game: 'fixed' })
  await click(ada, 'Continue')
  await sees(ada, 'Restart the game')
  await inspect(ada, 'undecodable')
})

test('an accepted friend joins the running game as player 2, and its owner plays on', async () => {
  await pressPlay(host, TILE)
  await showsGame(host)
  const pids = gamePids(/^\S*retroarch /)
  await click(ada, 'Ask to play along')
  await sees(host, 'Ada asks to play along')
  await inMenu(host)
  await host.getByRole('dialog').getByRole('button', { name: 'Let them play' }).click()
  await click(host, 'Resume')
  await isPlayer(ada, 2)
  assert.deepEqual(await movedByKey(ada), ['green'])
  assert.deepEqual(await movedByKey(host), ['red'])
  assert.ok(pids.length > 0 && pids.every((pid) => gamePids(/^\S*retroarch /).includes(pid)))
})

test('the restart is offered if the room keeps its codec for somebody who decodes nothing else', async () => {
  await host.addInitScript(() => {
    const all = RTCRtpReceiver.getCapabilities.bind(RTCRtpReceiver)
    RTCRtpReceiver.getCapabilities = (kind) => {
      const found = all(kind)
      return found && { ...found, codecs: found.codecs.filter(({ mimeType }) => !/VP8|VP9|AV1/.test(mimeType)) }
    }
  })
  await command(host, 'end', {})
  for (const page of [host, ada]) await page.goto(urlOf(page))
  await pressPlay(host, 'Doom')
  await showsGame(host)
  await click(ada, 'Ask to play along')
  await inMenu(host)
  await host.getByRole('dialog').getByRole('button', { name: 'Let them play' }).click()
  await sees(host, 'Restart the game')

  await command(host, 'end', {})
  await ada.goto(urlOf(ada))
  await command(ada, 'play', { game: 'doom' })
  const secret = await until('a link', async () => (await command(ada, 'guest-link', { role: 'player' })).secret)
  await host.goto(urlOf(host, `#guest=${secret}`))
  await showsGame(host)
  await click(ada, 'Continue')
  await sees(ada, 'Restart Doom?')
  await inspect(ada, 'codec-refused')
  await click(ada, 'Restart the game')
  await showsGame(ada)
})
