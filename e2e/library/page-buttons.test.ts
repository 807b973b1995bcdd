// SPDX-License-Identifier: Apache-2.0
// Finds and presses every button of the page in a game, in browsers that lack features. A page error fails the test.

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Locator, Page } from 'playwright-core'
import { PROFILES } from '../support/browser-profiles.ts'
import { LONG } from '../support/config.ts'
import { click, control, until } from '../support/library/pages.ts'
import { phoneScene } from '../support/library/phone-scene.ts'
import { inGameMenu } from '../support/page/game-menu.ts'

/** These change what the page offers, so they are pressed last. */
const LAST = /^(End session|Just watch|Gamepad on the screen|Capture the mouse|Phones as gamepads|Create link)$/

/** The buttons that can be pressed now. Names lose the setting, number or guest that they show. */
async function buttonsOf(page: Page): Promise<Map<string, Locator>> {
  const dialogs = page.locator('dialog[open]')
  const scope = (await dialogs.count()) > 0 ? dialogs.last() : page
  // The choices of a list are all alike, so its first stands for them.
  const buttons = scope.locator('button:enabled:visible:not(.options button ~ button)')
  const names = await buttons.evaluateAll((all) => all.map((one) => one.ariaLabel ?? one.textContent))
  const plain = (name: string): string =>
    name.replace(/(:| \(|(?<=^Player|^Remove) |(?<=^Invite)d? (?!a friend)).*/, '')
  return new Map(names.map((name, i) => [plain(name), buttons.nth(i)]))
}

/** Closes dialogs and panels, and opens the menu's first level. */
async function backToMenu(page: Page): Promise<void> {
  await until('the game', async () => {
    if ((await page.locator('dialog[open]').count()) > 0) await page.keyboard.press('Escape')
    else if (await page.locator('[aria-pressed=true][aria-label=Fn]').isVisible()) await click(page, 'Fn')
    else if (await page.locator('.text-box').isVisible()) await click(page, 'Close')
    else if (await page.locator('[data-arranging=true]').isVisible()) await click(page, 'Done')
    else if (await page.locator('.stats').isVisible()) await inGameMenu(page, 'Settings', 'Statistics')
    else return true
    return false
  })
  await inGameMenu(page)
}

describe('every button in a game works', { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const scene = phoneScene()

  for (const name of ['iPhone', 'iPad', 'tv2023', 'tv2024'] as const)
    test(name, async (t) => {
      const page = await scene.play(PROFILES[name], /Name your/)
      const isTouch = PROFILES[name].hasRemote !== true
      const follow = async (...path: string[]): Promise<void> => {
        await backToMenu(page)
        for (const step of path) {
          const button = await until(path.join(' → '), async () => (await buttonsOf(page)).get(step), 10_000)
          await (isTouch ? button.tap() : button.click())
          // Buttons are found by their position, which a press changes with the next frames.
          await page.evaluate(async () => {
            for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame)
          })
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
      for (const deep of ['F12', 'Save a screenshot', 'You as player 2', 'Friends can watch'])
        assert.ok(pressed.includes(deep), deep)

      await follow('Controls', isTouch ? 'Gamepad on the screen' : 'Use the keyboard as a gamepad')
      await follow('Players', 'Just watch')
      await follow('Players', 'Take the seat')
      await follow('Players', 'Phones as gamepads', 'Somebody also plays on this screen', 'Back to the game')
      await inGameMenu(page, 'Quit', 'End session', 'End session')
      await control(page, /Name your/).waitFor()
    })
})
