// SPDX-License-Identifier: Apache-2.0
// The library in Debian's Firefox, which lacks H.264. The other journeys use Chromium.

import assert from 'node:assert/strict'
import { after, afterEach, test } from 'node:test'
import type { Page } from 'playwright-core'
import { openFirefox, SMALL_WINDOW } from '../support/browser.ts'
import { putCartridge, shareCartridge } from '../support/library/found-cartridge.ts'
import { CARTRIDGE } from '../support/library/game-night.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, inspect, pressPlay, sees, showsGame, signIn, until, urlOf } from '../support/library/pages.ts'
import { inMenu, isPlayer } from '../support/library/phones.ts'
import { blocksMovedBy } from '../support/library/two-blocks.ts'

const TILE = new RegExp(`^${CARTRIDGE}`)

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const site = stack.use(await openMachineSite({ prepare: putCartridge }))
const host = await signIn(site.browser, site.hostLink, { viewport: SMALL_WINDOW })
await shareCartridge(host)
const { secret } = await command(host, 'invite', { name: 'Ada' })
const ada = await signIn(stack.use(await openFirefox()), urlOf(host, `#invite=${secret}`), { viewport: SMALL_WINDOW })
afterEach(async () => await command(ada, 'end', {}))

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

test('a session that was started with H.264 is restarted to continue', async () => {
  await ada.goto(urlOf(ada))
  await command(ada, 'play', { game: 'doom' })
  await click(ada, 'Continue')
  await sees(ada, 'This browser cannot show the game')
  await click(ada, 'Restart the game', 'Restart the game')
  await showsGame(ada)
})

test('an accepted friend joins at once, and is player 2 when the owner has restarted the game for her', async () => {
  await pressPlay(host, TILE)
  await showsGame(host)
  await click(ada, 'Ask to play along')
  await sees(host, 'Ada asks to play along')
  await inMenu(host)
  await host.getByRole('dialog').getByRole('button', { name: 'Let them play' }).click()
  await click(host, 'Restart the game', 'Restart the game')
  await isPlayer(ada, 2)
  assert.deepEqual(await movedByKey(ada), ['green'])
})
