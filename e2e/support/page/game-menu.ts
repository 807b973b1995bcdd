// SPDX-License-Identifier: Apache-2.0
// The menu in a game, on a room's page or in a library's session.

import type { Locator, Page } from 'playwright-core'

/** Opens the menu by its key, and presses these buttons, links or switches. */
export async function inGameMenu(page: Page, ...names: (string | RegExp)[]): Promise<void> {
  await page.keyboard.press('F10')
  await inDialog(page, ...names)
}

/** Presses each in the dialog that is on top by then. */
export async function inDialog(page: Page, ...names: (string | RegExp)[]): Promise<void> {
  const top = page.locator('dialog[open]').last()
  for (const name of names) {
    const as = (role: 'button' | 'link' | 'switch'): Locator => top.getByRole(role, { name, exact: true })
    await as('button').or(as('link')).or(as('switch')).last().click()
  }
}
