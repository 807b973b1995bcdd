// SPDX-License-Identifier: Apache-2.0
// A seat as people leave it in a browser: tabs are closed, links opened again, pages loaded anew, also on slow devices.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { SeatInfo } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { Program } from '@nestri/testing'
import type { Browser, Page } from 'playwright-core'
import { openBrowser, openPage, SMALL_WINDOW, switchLink } from '../support/browser.ts'
import { openRelay, openStreamer, type Relay } from '../support/programs.ts'
import { inDialog, inGameMenu } from '../support/page/game-menu.ts'

const ROOM = 'seat'

interface Seen {
  viewer?: string | undefined
  seat?: number | undefined
  code?: string | undefined
}

async function seen(page: Page): Promise<Seen> {
  return await page.evaluate(() => {
    // Nothing yet, while the page loads.
    const { viewer, seat, code } = (window as unknown as { nestri?: Seen }).nestri ?? {}
    return { viewer, seat, code }
  })
}

async function sits(page: Page): Promise<Seen> {
  const isSeated = async (): Promise<boolean> => (await seen(page)).seat === 0
  await waitFor(isSeated, { what: 'the seat', deadlineMs: 30_000, everyMs: 50 })
  return await seen(page)
}

/** As far from a fast PC as a phone of some years ago with a weak signal. */
async function slowDown(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page)
  await session.send('Emulation.setCPUThrottlingRate', { rate: 6 })
  const rate = 60_000
  const link = { offline: false, latency: 400, downloadThroughput: rate, uploadThroughput: rate }
  await session.send('Network.emulateNetworkConditions', link)
}

describe('the seat of a player', () => {
  let relay: Relay
  let browser: Browser
  let streamer: Program
  let link: string

  before(async () => {
    relay = await openRelay()
    browser = await openBrowser()
    streamer = await openStreamer(relay, { room: ROOM, env: { RESOLUTION: '640x360', FRAMERATE: '30' } })
    link = await relay.link(ROOM, 'player')
  })
  after(async () => {
    await browser?.close()
    await streamer?.[Symbol.asyncDispose]()
    await relay?.[Symbol.asyncDispose]()
  })
  const seat = async (): Promise<SeatInfo | undefined> => (await relay.room(ROOM))?.seats[0]
  const isFree = async (what: string): Promise<void> => {
    await waitFor(async () => (await seat())?.holder === null, { what, deadlineMs: 3_000, everyMs: 20 })
  }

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

  test('is still his when the page is loaded anew, also on a slow device and while somebody waits for it', async () => {
    const page = await openPage(browser, link)
    const before = await sits(page)
    const guest = await openPage(browser, link)
    await waitFor(async () => (await seen(guest)).viewer !== undefined, { what: 'the guest', deadlineMs: 10_000 })
    for (const isSlow of [false, true]) {
      if (isSlow) await slowDown(page)
      await page.reload({ waitUntil: 'commit' })
      assert.equal((await sits(page)).viewer, before.viewer)
      await waitFor(async () => (await seen(guest)).seat === undefined, { what: 'a waiting guest', deadlineMs: 3_000 })
    }
    await page.close()
    await sits(guest)
    await guest.context().close()
    await page.context().close()
    await isFree('the seat of the guest')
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

  test('is in one tab of a person: the other says so, and stays away when the network comes back', async () => {
    const page = await openPage(browser, link)
    await sits(page)
    const [copy] = await Promise.all([
      page.context().waitForEvent('page'),
      page.evaluate(() => void open(location.href)),
    ])
    // A duplicated tab has the first one's session storage.
    const stored = await page.evaluate((): Record<string, string> => ({ ...sessionStorage }))
    await copy.evaluate((items) => {
      for (const [key, value] of Object.entries(items)) sessionStorage.setItem(key, value)
    }, stored)
    await copy.reload()
    await sits(copy)
    await waitFor(async () => (await seen(page)).code === 'ERR_SUPERSEDED', { what: 'the word', deadlineMs: 6_000 })
    await page.evaluate(() => void dispatchEvent(new Event('online')))
    assert.equal((await seen(page)).code, 'ERR_SUPERSEDED')
    await page.getByRole('button', { name: 'Use this tab' }).click()
    await sits(page)
    await page.context().close()
  })
})
