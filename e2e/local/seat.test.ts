// SPDX-License-Identifier: Apache-2.0
// A seat as people leave it in a browser: tabs are closed, links opened again, pages restored, and friends removed.

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { openPage, SMALL_WINDOW, switchLink } from '../support/browser.ts'
import { inDialog, inGameMenu } from '../support/page/game-menu.ts'
import { browser, isFree, link, ROOM, seat, sits } from './seat.support.ts'

describe('the seat of a player', () => {
  test('is free at once when the tab is closed, and the link opened again has it', async () => {
    for (let round = 0; round < 3; round++) {
      const page = await openPage(browser, link)
      const { viewer } = await sits(page)
      assert.equal((await seat())?.holder, viewer)
      await page.close({ runBeforeUnload: round === 1 })
      await isFree(`the seat after round ${round}`)
      const again = await openPage(browser, link)
      await sits(again)
      assert.match((await again.locator('.seat-text').textContent()) ?? '', /^You play$/)
      await again.getByRole('link', { name: 'all rooms' }).click({ force: true })
      await isFree('the seat after a look at the other rooms')
      // Chromium may never finish closing a context whose page is still navigating.
      await again.getByRole('heading', { name: 'Pick a room and play' }).waitFor()
      await again.context().close()
      await page.context().close()
    }
  })

  test('comes back with a page that the browser kept while its person was away', async () => {
    const page = await openPage(browser, link)
    const { viewer } = await sits(page)
    const tell = async (type: string): Promise<void> =>
      await page.evaluate((name) => void dispatchEvent(new PageTransitionEvent(name, { persisted: true })), type)
    await tell('pagehide')
    await isFree('the seat')
    await tell('pageshow')
    assert.equal((await sits(page)).viewer, viewer)
    assert.equal((await seat())?.connected, true)
    await page.context().close()
    await isFree('the seat')
  })

  test('lets its holder decline a request, which is only hidden if the relay does not offer that', async () => {
    const page = await openPage(browser, link)
    await sits(page)
    const friend = await openPage(browser, link)
    const ask = async (): Promise<void> =>
      await friend.getByRole('button', { name: 'Ask to play' }).dispatchEvent('click')
    await ask()
    await inGameMenu(page, 'Not now')
    await friend.getByText('The answer to your request was: not now').waitFor()

    // As behind a relay of 0.4.0.
    await page.evaluate(() => {
      const parse = JSON.parse.bind(JSON)
      JSON.parse = (text): unknown => parse(text.replace(/"canDecline":true,|,"canDecline":true/, ''))
    })
    await ask()
    await inDialog(page, 'Not now')
    await page.getByText('wants to play').first().waitFor({ state: 'detached' })
    await friend.waitForTimeout(500)
    assert.equal(await friend.locator('.seat-note').textContent(), 'Asked')
    for (const one of [friend, page]) {
      await one.close()
      await one.context().close()
    }
    await isFree('the seat')
  })

  test('lets its holder copy a different link for each friend, and remove one of them', async () => {
    const page = await openPage(browser, link)
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await sits(page)
    await inGameMenu(page, 'Players')
    const links = [link]
    const copiesNew = async (): Promise<boolean> => {
      await inDialog(page, 'Link to play along', 'Copy link', 'Done')
      const copied = await page.evaluate(async () => await navigator.clipboard.readText())
      return copied !== '' && !links.includes(copied) && links.push(copied) > 0
    }
    for (const what of ['a link', 'another link']) await waitFor(copiesNew, { what, deadlineMs: 10_000 })
    const [, kept = '', removed = ''] = links
    assert.equal(new URL(kept).searchParams.get('room'), ROOM)
    const friend = await (await browser.newContext({ viewport: SMALL_WINDOW })).newPage()
    await friend.addInitScript(() => localStorage.setItem('nestri:name', '<b>Ann</b>'))
    await friend.goto(removed)
    await page.getByRole('button', { name: 'Remove <b>Ann</b>' }).click()
    await page.getByRole('button', { name: 'Remove', exact: true }).click()
    const refusal = friend.locator('.screen-title', { hasText: 'You were removed from the room' })
    await refusal.waitFor()
    await friend.reload()
    await refusal.waitFor()
    await switchLink(friend, kept)
    await inDialog(page, 'Just watch')
    await sits(friend)
    for (const one of [friend, page]) {
      await one.close()
      await one.context().close()
    }
    await isFree('the seat')
  })
})
