// SPDX-License-Identifier: Apache-2.0
// A sandboxed game gets the keyboard layout of each device on which its owner plays.

import { test } from 'node:test'
import { openMachineSite } from '../support/library/machine.ts'
import { click, openDevice, pressPlay, showsGame, signIn, until, urlOf } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'
import type { Page } from 'playwright-core'

const room = { ...SMALL_ROOM, runner: { launchCommand: ['xterm', '-e', 'sh', '-c', 'exec cat >>~/typed'] } }

/** Without the keyboard's own map, as in Firefox and Safari, the page goes by the language. */
async function forgetKeyboard(page: Page): Promise<void> {
  await page.addInitScript('delete Navigator.prototype.keyboard')
  await page.reload()
}

test('a session starts with German keys, and continues with French ones', async () => {
  await using site = await openMachineSite({ games: [gameObject('notes', 'Notes', { room })] })
  const types = async (page: Page, line: string): Promise<void> => {
    await showsGame(page)
    await page.locator('.stage').click()
    await until(line, async () => {
      for (const code of ['KeyY', 'KeyQ', 'Enter']) await page.keyboard.press(code)
      return (await site.inHome('host', 'cat typed')).includes(line)
    })
  }
  const german = await signIn(site.browser, site.hostLink, { locale: 'de-DE' })
  await forgetKeyboard(german)
  await pressPlay(german, 'Notes')
  await types(german, 'zq')
  const storageState = { cookies: await german.context().cookies(), origins: [] }
  const french = await openDevice(site.browser, urlOf(german), { locale: 'fr-FR', storageState })
  await forgetKeyboard(french)
  await click(french, 'Continue')
  await types(french, 'ya')
})
