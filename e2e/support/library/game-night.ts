// SPDX-License-Identifier: Apache-2.0
// One page as the TV and phones by its QR code, through two games. It runs on one machine and on a cluster.

import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import type { Page } from 'playwright-core'
import { openAs, PROFILES } from '../browser-profiles.ts'
import { thumbsOn } from '../touch-gamepad.ts'
import type { Thumbs } from '../touch-gamepad.ts'
import { blocksMovedBy, blocksOf, movedBetween, restingBlocks } from './two-blocks.ts'
import { blobStandsAt, startMatch } from './example-games.ts'
import { click, command, drawsGame, pressPlay, sees, showsGame, until, urlOf } from './pages.ts'
import { inMenu, inspectOnPhones, isPlayer, reloadAndCount, scanScreen } from './phones.ts'
import type { Site } from './site.ts'
import { inGameMenu } from '../page/game-menu.ts'

/** The title of the cartridge of two-blocks.ts. */
export const CARTRIDGE = 'Two Blocks'
const MAX_PHONE_KBPS = 50
const REMOVAL_MS = 2_000

interface Phone {
  page: Page
  errors: string[]
  thumbs: Thumbs
}

interface Night {
  site: Site
  tv: Page
  one: Phone
  two: Phone
}

/** The library has Blobby Volley and the cartridge, and `tv` is a host's page. A failed step ends the journey. */
export async function gameNight(t: TestContext, site: Site, tv: Page): Promise<void> {
  await pressPlay(tv, /^Blobby/)
  await drawsGame(tv)
  // By key, because a screen with a gamepad in use would be a player.
  await inGameMenu(tv, 'Players', 'Phones as gamepads')
  const link = await scanScreen(tv)
  const one = await openPhone(site, link, 'iPhone')
  await isPlayer(one.page, 1)
  const two = await openPhone(site, link, 'android')
  await isPlayer(two.page, 2)
  const night = { site, tv, one, two }
  await onePhoneTooMany(night, link)
  await playBlobby(night)
  t.diagnostic(`a phone receives ${(await reloadAndMeasure(two)).toFixed(1)} kbit/s`)
  await changeToCartridge(night)
  t.diagnostic(`a removed phone's block rests after ${(await removeOne(night)).toFixed()} ms`)
  await ownPhone(night)
  await sees(two.page, 'no longer a gamepad')
  await command(tv, 'end', {})
  assert.deepEqual([...one.errors, ...two.errors], [])
}

async function openPhone({ browser }: Site, link: string, kind: 'iPhone' | 'android'): Promise<Phone> {
  const opened = await openAs(browser, PROFILES[kind], link)
  return { ...opened, thumbs: await thumbsOn(opened.page) }
}

async function moves(tv: Page, { thumbs }: Phone, way = 'Right'): Promise<string[]> {
  return await blocksMovedBy(tv, async (isDown) => await (isDown ? thumbs.hold(way) : thumbs.release()))
}

async function remove(tv: Page, hasText: string): Promise<void> {
  await tv.getByRole('listitem').filter({ hasText }).getByRole('button', { name: 'Remove' }).click()
}

async function onePhoneTooMany({ site, tv }: Night, link: string): Promise<void> {
  await using third = (await openPhone(site, link, 'android')).page
  await sees(third, 'All players are taken')
  await inspectOnPhones(tv, 'phones')
  await remove(tv, 'Waits for a seat')
  await sees(third, 'no longer a gamepad')
  await inspectOnPhones(third, 'phone-removed')
  await third.goto(link)
  await sees(third, 'QR code is no longer valid')
  assert.notEqual(await scanScreen(tv), link)
  await click(tv, 'Back to the game')
}

async function playBlobby({ tv, one, two }: Night): Promise<void> {
  await drawsGame(tv)
  // A thumb slips onto the logo.
  await one.page.locator('.room .brand').tap({ force: true })
  await startMatch(tv, one.thumbs.press)
  await until('the match', async () => await blobStandsAt(tv, 'blue', 'start'))
  await one.thumbs.hold('Left')
  await until('blue at its wall', async () => await blobStandsAt(tv, 'blue', 'wall'))
  await one.thumbs.release()
  assert.ok(await blobStandsAt(tv, 'red', 'start'), 'red has not moved')
  await two.thumbs.hold('Right')
  await until('red at its wall', async () => await blobStandsAt(tv, 'red', 'wall'))
  await two.thumbs.release()
  assert.ok(await blobStandsAt(tv, 'blue', 'wall'), 'blue has not moved')
}

/** Returns the kbit/s that player 2 receives while pressing a button. */
async function reloadAndMeasure({ page, thumbs }: Phone): Promise<number> {
  const received = await reloadAndCount(page)
  await isPlayer(page, 2)
  const [before, startMs] = [await received(), performance.now()]
  while (performance.now() - startMs < 4_000) await thumbs.press('Right')
  const kbps = (8 * ((await received()) - before)) / (performance.now() - startMs)
  assert.ok(kbps > 0 && kbps < MAX_PHONE_KBPS, `${kbps} kbit/s`)
  return kbps
}

/** The players swap first, so that the order of their scans would be the wrong one. */
async function changeToCartridge({ site, tv, one, two }: Night): Promise<void> {
  await inMenu(tv)
  await inspectOnPhones(tv, 'session-menu')
  await click(tv, 'Players')
  await tv.getByRole('button', { name: /as player 1$/, pressed: false }).click()
  await isPlayer(two.page, 1)
  await tv.goto(urlOf(tv))
  await pressPlay(tv, new RegExp(`^${CARTRIDGE}`))
  await inspectOnPhones(tv, 'change-game')
  await click(tv, 'Play together')
  await sees(one.page, CARTRIDGE)
  if (site.parts.includes('portal')) await site.kill('portal')
  await showsGame(tv)
  for (const [at, { page }] of [two, one].entries()) {
    await page.locator('.touch-pad').getByLabel('Select', { exact: true }).waitFor()
    await isPlayer(page, at + 1)
  }
  assert.deepEqual([await moves(tv, two), await moves(tv, one)], [['red'], ['green']])
}

/** Returns how long the block of a removed phone goes on moving, in ms. */
async function removeOne({ tv, one, two }: Night): Promise<number> {
  // The page would leave by itself. The relay has to stop a page that does not.
  await one.page.route('**/portal/**', async (route) => await route.abort())
  await one.page.evaluate(() => {
    JSON.parse = () => ({ type: 'ignored' })
    RTCPeerConnection.prototype.close = () => undefined
  })
  await inMenu(tv, 'Players')
  const before = await blocksOf(tv)
  await one.thumbs.hold('Left')
  await until('the moving block', async () => movedBetween(before, await blocksOf(tv)).includes('green'))
  await remove(tv, 'Player 2')
  const removedMs = performance.now()
  await restingBlocks(tv)
  const tookMs = performance.now() - removedMs
  assert.ok(tookMs < REMOVAL_MS, `${tookMs} ms`)
  await click(tv, 'Back to the game')
  assert.deepEqual(await moves(tv, two, 'Left'), ['red'])
  return tookMs
}

async function ownPhone({ site, tv }: Night): Promise<void> {
  const { secret } = await command(tv, 'invite-again', { person: 'host' })
  const own = await openPhone(site, urlOf(tv, `#invite=${secret}`), 'iPhone')
  await click(own.page, 'Sign in', 'Use as gamepad')
  await isPlayer(own.page, 2)
  assert.deepEqual(await moves(tv, own), ['green'])
  // Continue on the last phone moves the video there, and the TV does not take it back.
  await inMenu(tv, 'Players')
  await remove(tv, 'Player 1')
  await click(own.page, 'Menu', 'Quit', 'Leave', 'Continue')
  await showsGame(own.page)
  await until('a TV without the game', async () => (await tv.locator('.room[data-state="playing"]').count()) === 0)
  await showsGame(own.page)
}
