// SPDX-License-Identifier: Apache-2.0
// What the tests of links for testers share.

import type { CommandBody, TestResult } from '@nestri/protocol/library'
import type { Page } from 'playwright-core'
import { command, urlOf } from '../support/library/pages.ts'

/** What a member may read, and is false or useless for a tester. */
export const FOR_MEMBERS: RegExp =
  /librar|\bsav(?!ed games are not kept)|your place|were removed|new link|could not start|has stopped|starts again/i

const ids = new Map<string, string>()

export async function newLink(host: Page, body: Partial<CommandBody<'add-test-link'>>): Promise<string> {
  const { id, secret } = await command(host, 'add-test-link', body as CommandBody<'add-test-link'>)
  const link = urlOf(host, `#test=${secret}`)
  ids.set(link, id)
  return link
}

/** @param link from `newLink` */
export async function recordsOf(host: Page, link: string): Promise<TestResult[]> {
  return (await command(host, 'list-results', { link: ids.get(link) ?? '' })).results
}

/** The result returns every line that the page has shown from now on, however briefly. */
export async function watchTexts(page: Page): Promise<() => Promise<string>> {
  const lines = await page.evaluateHandle(() => {
    const seen = new Set<string>()
    const note = (): void => {
      for (const line of document.body.innerText.split('\n')) seen.add(line)
    }
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true })
    return seen
  })
  return async () => await lines.evaluate((seen) => [...seen].join('\n'))
}
