// SPDX-License-Identifier: Apache-2.0
// The library on a TV with only a remote: signing in, finding a game, and each kind of Back.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  control,
  inspect,
  PAD,
  sees,
  showsGame,
  signIn,
  tap,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { scanScreen } from '../support/library/phones.ts'
import { type Back, BACKS, openTv, signInByCode, type Tv, unreachable } from '../support/library/remote.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'
import { installPackages } from '../support/real-games.ts'

const TITLES = ['Dot-Man', 'The Legend of Moss', 'Lantern', 'Lost Key, The', 'Wizard’s Café', '星空']
const FILLERS = [...'ABCEFGHIJKMNOPQRSTUVXYZ'].flatMap((letter) => [`${letter}ark Road`, `${letter}ill Kart`])
/** Notes the keys that it gets. */
const KEYS = {
  ...SMALL_ROOM,
  runner: { launchCommand: ['sh', '-c', 'exec stdbuf -oL xev -geometry 320x240 -event keyboard >~/keys'] },
}
const GAMES = [...TITLES, ...FILLERS].map((title, at) => gameObject(`game-${at}`, title, { room: KEYS }))

async function showsTiles(page: Page, ...titles: string[]): Promise<void> {
  const shown = async (): Promise<string> => (await page.locator('.tile > bdi').allInnerTexts()).join('|')
  await until(`the tiles ${titles.join()}`, async () => (await shown()) === titles.join('|'), 10_000)
}

async function findsGames(tv: Tv): Promise<void> {
  const { page, choose, type, back, showsDialogs, sizes } = tv
  const cover = await page.locator('.tile .cover').first().boundingBox()
  assert.ok(cover && cover.y + cover.height <= 540, `the first screen shows whole covers: ${JSON.stringify(cover)}`)
  await inspect(page, 'remote-home', sizes)
  await choose('L')
  await showsTiles(page, 'Lantern', 'The Legend of Moss', 'Lost Key, The')
  await choose('All', page.getByLabel('Search games'), 'w')
  await inspect(page, 'remote-keys', sizes)
  await choose('Delete')
  await back('history')
  await showsDialogs()
  await type(page.getByLabel('Search games'), 'dotman')
  await showsTiles(page, 'Dot-Man')
  for (const how of ['history', 'webOS', 'tizen'] as const) {
    await choose('Dot-Man')
    await control(page, 'All games').waitFor()
    await back(how)
    await page.locator('.tile:focus', { hasText: 'Dot-Man' }).waitFor()
  }
}

async function closesLayers({ page, choose, back, showsDialogs }: Tv): Promise<void> {
  await page.locator('video').evaluate((video) => video.setAttribute('data-same', ''))
  for (const how of Object.keys(BACKS) as Back[]) {
    await back(how)
    await showsDialogs('Dot-Man')
    await choose('Quit', 'End session')
    await showsDialogs('Dot-Man', 'Quit', 'End Dot-Man?')
    await back(how)
    await showsDialogs('Dot-Man', 'Quit')
    await back(how)
    await showsDialogs('Dot-Man')
    await back(how)
    await showsDialogs()
  }
  for (const name of ['Controls', 'Players', 'Settings']) {
    await back('history')
    await choose(control(page.getByRole('dialog'), name))
    await showsDialogs('Dot-Man', name)
    assert.deepEqual(await unreachable(page), [], name)
    await choose('Back to the game')
    await showsDialogs()
  }
  await showsGame(page)
  assert.equal(await page.locator('video[data-same]').count(), 1, 'the video was never interrupted')
}

/** Opens what each of these buttons opens, and closes it by a step back. */
async function reachesEverything(host: Page): Promise<void> {
  const screens = {
    '?game=game-0': ['Quality', /^Keyboard/, /^Edit/],
    '?account': ['Sign out', 'Change PIN', /^Remove (?!PIN)/],
    '?host': ['Invite a friend', /^Close/],
    '?host=people': [/^Edit/],
    '?host=games': ['Folders', /^Add/, 'Install'],
    '?host=limits': [],
  }
  await host.setViewportSize({ width: 960, height: 540 })
  for (const [address, buttons] of Object.entries(screens)) {
    await host.goto(urlOf(host, address))
    await host.locator('main section button').first().waitFor()
    if (address.startsWith('?game')) await click(host, 'More')
    assert.deepEqual(await unreachable(host), [], address)
    for (const name of buttons) {
      await click(host, name)
      await host.getByRole('dialog').waitFor()
      assert.deepEqual(await unreachable(host), [], String(name))
      await host.evaluate(() => history.back())
      await host.getByRole('dialog').waitFor({ state: 'hidden' })
      await host.waitForURL(urlOf(host, address))
    }
  }
}

test('a remote is enough', async (t) => {
  await installPackages(['x11-utils'])
  await using site = await openMachineSite({ games: GAMES })
  const host = await signIn(site.browser, site.hostLink)
  const tv = await openTv(site.browser, host)
  const { page, choose, back, showsDialogs, sizes } = tv

  await t.test('Back leaves the sign-in code, and the TV signs in by code and PIN', async () => {
    for (const how of ['history', 'tizen'] as const) {
      await choose('Sign in with a code')
      await page.locator('.code').waitFor()
      await back(how)
      await sees(page, 'Sign in to play')
    }
    await command(host, 'set-pin', { pin: '2580' })
    await signInByCode(tv, host)
    await choose(/account and devices/, 'Switch person', /Host/)
    await showsDialogs('Enter the PIN of Host')
    await inspect(page, 'remote-pin', sizes)
    await choose(...'2580', 'OK')
    await control(page, 'Play').waitFor()
  })

  await t.test('the first screen shows covers, and letters and search find a game', async () => await findsGames(tv))

  await t.test('shoulder buttons page through the tiles, and a typed search ignores punctuation', async () => {
    await host.goto(urlOf(host))
    await host.bringToFront()
    const top = async (): Promise<number> =>
      await host.locator('.tile:focus').evaluate((tile) => tile.getBoundingClientRect().top + scrollY)
    const first = await top()
    await tap(host, 5)
    assert.ok((await top()) - first > 300)
    await tap(host, 4)
    assert.equal(await top(), first)
    await host.getByLabel('Search games').pressSequentially("the wizard's cafe\n")
    await showsTiles(host, 'Wizard’s Café')
    assert.equal(await host.getByRole('dialog').count(), 0, 'Enter after typing opens no keys')
    await tap(host, PAD.a)
    await click(host, 'Done')
  })

  await t.test('the arrows reach every control of screens and dialogs', async () => await reachesEverything(host))

  await t.test('Play with phones shows the QR code', async () => {
    await choose('Dot-Man')
    await inspect(page, 'remote-game', sizes)
    await choose('Play with phones')
    assert.match(await scanScreen(page), /\?scan#guest=/)
    await inspect(page, 'remote-phones', sizes)
    await back()
    await showsDialogs()
    await showsGame(page)
  })

  await t.test('each kind of Back opens the menu and closes one layer', async () => await closesLayers(tv))

  await t.test("a keyboard's arrows, Enter and Escape reach the game, and Back did not", async () => {
    const pressed = async (): Promise<string> =>
      await site.inHome('host', "grep -A2 KeyPress keys | grep -o '[A-Za-z0-9]*), same' | cut -d')' -f1 | xargs")
    await page.locator('.room[data-engaged="true"]').waitFor()
    for (const key of ['ArrowUp', 'ArrowLeft', 'Enter', 'Escape']) await page.keyboard.press(key)
    await until('the keys in the game', async () => (await pressed()).endsWith('Escape'), 20_000)
    assert.equal(await pressed(), 'Up Left Return Escape')
    await showsDialogs()
  })

  await t.test('the menu leads to the library, from where Play with phones continues', async () => {
    await back()
    await inspect(page, 'remote-session', sizes)
    assert.deepEqual(await unreachable(page), [])
    await choose('Quit', 'Library')
    await inspect(page, 'remote-continue', sizes)
    await choose('Play with phones')
    await showsDialogs('Phones as gamepads')
    await choose('Back to the game')
    await back()
    await choose('Quit', 'End session', 'End session')
    await until('no room', async () => (await site.countRooms()) === 0)
    assert.deepEqual(tv.errors, [])
  })
})
