// SPDX-License-Identifier: Apache-2.0
// Pairs a Moonlight app on the library's page.

import type { Page } from 'playwright-core'
import { click, control, urlOf } from './pages.ts'

/**
 * Opens the account, waits for an app, and enters `pin` for the first in the list.
 * @throws with the page's sentence if the pairing fails
 */
export async function pairInPage(page: Page, pin: string, name?: string): Promise<void> {
  await page.goto(urlOf(page, '?account'))
  await click(page, 'Pair Moonlight')
  await page.getByRole('group', { name: 'Waiting apps' }).getByRole('button').first().click()
  await page.getByLabel("The app's PIN").fill(pin)
  if (name !== undefined) await page.getByLabel('Device name').fill(name)
  await click(page, 'Pair')
  const problem = page.getByRole('dialog').getByRole('alert').filter({ hasText: /./ })
  await control(page, 'Done').or(problem).waitFor()
  if ((await problem.count()) > 0) throw new Error(await problem.innerText())
  await click(page, 'Done')
}
