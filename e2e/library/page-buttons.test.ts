// SPDX-License-Identifier: Apache-2.0
// Finds and presses every button of the page in a game, in browsers that lack features. A page error fails the test.

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Locator, Page } from 'playwright-core'
import { PROFILES } from '../support/browser-profiles.ts'
import { LONG } from '../support/config.ts'
import { click, control, until } from '../support/library/pages.ts'
import { phoneScene } from '../support/library/phone-scene.ts'

/** These change what the page offers, so they are pressed last. */
const LAST = /^(End session|Give up seat|Gamepad on the screen|Phones as gamepads|Show or hide the controls)$/

/** The buttons that can be pressed now. Names lose the setting, number or guest that they show. */
async function buttonsOf(page: Page): Promise<Map<string, Locator>> {
  const dialogs = page.locator('dialog[open]')
  const scope = (await dialogs.count()) > 0 ? dialogs.last() : page
  // The choices of a list are all alike, so its first stands for them.
  const buttons = scope.locator('button:enabled:visible:not(.options button ~ button)')
  const names = await buttons.evaluateAll((all) => all.map((one) => one.ariaLabel ?? one.textContent))
  const plain = (name: string): string =>
    name
      .replace(/(:| \(|(?<=^Player|^Remove) ).*/, '')
      .replace('Leave full', 'Full')
      .replace('Unmute', 'Mute')
  return new Map(names.map((name, i) => [plain(name), buttons.nth(i)]))
}

/** Closes dialogs and panels, and shows the bars. */
async function backToBars(page: Page): Promise<void> {
  await until('the bars', async () => {
    if ((await page.locator('dialog[open]').count()) > 0) await page.keyboard.press('Escape')
    const open = page.locator('[aria-pressed=true]:is([aria-label=Fn], [title=More], [title^=Stat], [title^=Type])')
    await open.evaluateAll((all: HTMLElement[]) => all[0]?.click())
    if (await page.locator('[data-arranging=true]').isVisible()) await click(page, 'Done')
    if (await page.evaluate('nestri.engaged')) await page.keyboard.press('Control+Alt+KeyQ')
    const isFree = await page.locator('.card:visible, [data-touch=true] .bar:visible').isVisible()
    return isFree && (await page.locator('dialog[open]').or(open).count()) === 0
  })
}

describe('every button in a game works', { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const scene = phoneScene()

  for (const name of ['iPhone', 'iPad', 'tv2023', 'tv2024'] as const)
    test(name, async (t) => {
      const page = await scene.play(PROFILES[name], /Name your/)
      const isTouch = PROFILES[name].options.hasTouch === true
      const follow = async (...path: string[]): Promise<void> => {
        await backToBars(page)
        for (const step of path) {
          const button = await until(path.join(' → '), async () => (await buttonsOf(page)).get(step), 10_000)
          await (isTouch ? button.tap() : button.click())
        }
      }
      const paths: string[][] = [[]]
      const seen = new Set<string>()
      for (const path of paths) {
        await follow(...path)
        if (path.at(-1)?.startsWith('Guest link')) await page.getByRole('dialog', { name: 'Guest link' }).waitFor()
        const dialog = (await page.locator('dialog[open] h2').allTextContents()).join()
        for (const found of (await buttonsOf(page)).keys()) {
          if (!seen.has(dialog + found) && !LAST.test(found)) paths.push([...path, found])
          seen.add(dialog + found)
        }
      }
      const pressed = paths.map((path) => path.at(-1))
      t.diagnostic(pressed.join(', '))
      for (const deep of ['F12', 'Save a screenshot', 'Swap players', 'Friends can watch'])
        assert.ok(pressed.includes(deep), deep)

      if (isTouch) await follow('Gamepad on the screen')
      await (isTouch ? follow('Player', 'Give up seat', 'Done') : follow('Give up seat'))
      await click(page, 'Take the seat')
      await follow('Session', 'Phones as gamepads', 'Somebody also plays on this screen', 'Back to the game')
      await page.evaluate(() => dispatchEvent(new Event('nestri-menu')))
      await click(page, 'End session', 'End session')
      await control(page, /Name your/).waitFor()
    })
})
