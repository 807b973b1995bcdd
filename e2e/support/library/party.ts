// SPDX-License-Identifier: Apache-2.0
// A party through three games, on one machine and on a cluster: an owner, a member and a guest, each on their own device.

import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { inDialog, inGameMenu } from '../page/game-menu.ts'
import { click, command, drawsGame, inspect, newFriend, openDevice, pressPlay, sees, signIn, urlOf } from './pages.ts'
import { gameObject } from './site.ts'
import type { Site, TestGame } from './site.ts'

const GUEST = '<b>Kim</b>'

function forThree(name: string, title: string, spec: object = {}): TestGame {
  const game = gameObject(name, title, spec)
  const { room } = game.spec as { room: object }
  return { ...game, spec: { ...game.spec, room: { ...room, session: { seats: 3 } } } }
}

export const PARTY_GAMES: readonly TestGame[] = [
  forThree('first', 'First'),
  forThree('second', 'Second'),
  forThree('secret', 'Secret', { groups: ['adults'] }),
]

/** A failed step ends the journey. */
export async function party(site: Site): Promise<void> {
  const owner = await signIn(site.browser, site.hostLink)
  await using ada = await newFriend(owner, 'Ada')
  await pressPlay(owner, 'First')
  await drawsGame(owner)
  await inGameMenu(owner, 'Players', 'Invite a friend', 'Invite Ada')
  await inspect(owner, 'party-invite')
  await inDialog(owner, 'Done', 'Party link', 'Create link')
  const link = await owner.getByLabel('Link', { exact: true }).inputValue()
  await inspect(owner, 'party-link')
  await inDialog(owner, 'Done', 'Back to the game')
  await sees(ada, 'invites you to play')
  await inspect(ada, 'party-join')
  await click(ada, 'Join')
  await drawsGame(ada)
  await using guest = await openDevice(site.browser, link)
  await guest.getByLabel('Your name').fill(GUEST)
  await inspect(guest, 'party-door')
  await admit(owner, guest)
  await allPlay('First', [owner, ada, guest])

  await changeTo(owner, 'Secret')
  for (const page of [ada, guest]) {
    await sees(page, 'You sit this game out')
    assert.doesNotMatch(await page.content(), /Secret/)
  }
  await inspect(guest, 'party-sits-out')
  await drawsGame(owner)
  if (site.parts.includes('portal')) await site.kill('portal')
  await changeTo(owner, 'Second')
  await allPlay('Second', [owner, ada, guest])

  await inGameMenu(owner, 'Players')
  await sees(owner, /\d+ ms/)
  await inspect(owner, 'party-players')
  await inDialog(owner, `Remove ${GUEST} (guest)`, 'Back to the game')
  await sees(guest, 'Play with Host')
  // On one machine the portal is the launcher, and sessions end with it.
  if (!site.parts.includes('portal')) await restart(site, owner, guest)
  await admit(owner, guest)
  await drawsGame(guest)
  await inGameMenu(owner, 'Players', 'Party link', 'Revoke', 'Revoke')
  await sees(guest, 'This link no longer works')
  await command(owner, 'end', {})
}

async function admit(owner: Page, guest: Page): Promise<void> {
  await click(guest, 'Ask to join')
  await sees(guest, 'Waiting to be let in')
  await sees(owner, `${GUEST} (guest) asks to play along`)
  await inGameMenu(owner, 'Let them play', 'Resume')
}

async function changeTo(owner: Page, title: string): Promise<void> {
  await owner.goto(urlOf(owner))
  await pressPlay(owner, title)
  await click(owner, 'Play together')
}

async function allPlay(title: string, pages: readonly Page[]): Promise<void> {
  for (const page of pages) {
    await page.locator('.top-room', { hasText: title }).waitFor({ state: 'attached' })
    await drawsGame(page)
  }
  const numbers = pages.map(async (page) => await page.locator('.player-badge', { hasText: /\d/ }).textContent())
  assert.deepEqual(await Promise.all(numbers), ['Player 1', 'Player 2', 'Player 3'])
}

async function restart(site: Site, owner: Page, guest: Page): Promise<void> {
  await site.restart()
  await sees(guest, 'Nobody plays right now')
  await owner.goto(urlOf(owner))
  await pressPlay(owner, 'First')
  await drawsGame(owner)
}
