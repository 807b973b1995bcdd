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

/** Presses the next request's first answer in the moment in which it appears. */
async function pressesByAccident(owner: Page): Promise<void> {
  await owner.evaluate(() => {
    const observer = new MutationObserver(() => {
      const answer = document.querySelector<HTMLElement>(':is(.question, .request) button')
      if (answer === null) return
      observer.disconnect()
      answer.focus()
      answer.click()
      answer.blur()
    })
    observer.observe(document.body, { childList: true, subtree: true })
  })
}

export const PARTY_GAMES: readonly TestGame[] = [
  forThree('first', 'First'),
  forThree('second', 'Second'),
  forThree('secret', 'Secret', { groups: ['adults'] }),
]

/** A failed step ends the journey. */
export async function party(site: Site): Promise<void> {
  const owner = await signIn(site.browser, site.hostLink, { viewport: { width: 800, height: 500 } })
  await using ada = await newFriend(owner, 'Ada')
  await pressPlay(owner, 'First')
  await drawsGame(owner)
  await inGameMenu(owner, 'Players', 'Invite a friend', 'Invite Ada')
  await inspect(owner, 'party-invite')
  await inDialog(owner, 'Done', 'Party link', 'Create link')
  const link = await owner.getByLabel('Link', { exact: true }).inputValue()
  await showsWarning(owner)
  await inspect(owner, 'party-link')
  await inDialog(owner, 'Done', 'Back to the game')
  await sees(ada, 'invites you to play')
  await inspect(ada, 'party-join')
  await click(ada, 'Join')
  await drawsGame(ada)
  await using guest = await openDevice(site.browser, link)
  await guest.getByLabel('Your name').fill(GUEST)
  await inspect(guest, 'party-door')
  await pressesByAccident(owner)
  await ask(owner, guest)
  await inGameMenu(owner, 'Not now', 'Resume')
  await sees(guest, 'Your friend said not now')
  await inspect(guest, 'party-declined')
  await admit(owner, guest)
  await allPlay('First', [owner, ada, guest])

  await using late = await openDevice(site.browser, link)
  await late.getByLabel('Your name').fill('Lee')
  await owner.goto(urlOf(owner))
  await pressesByAccident(owner)
  await ask(owner, late, 'Lee')
  await inspect(owner, 'party-request')
  await click(owner, 'Host')
  await sees(owner, `WebRTC: Ada, ${GUEST} (guest)`)
  await inspect(owner, 'party-host')
  await changeTo(owner, 'Secret')
  for (const page of [ada, guest]) {
    await sees(page, 'You sit this game out')
    assert.doesNotMatch(await page.content(), /Secret/)
  }
  await inspect(guest, 'party-sits-out')
  await drawsGame(owner)
  await sees(owner, 'Lee (guest) asks to play along')
  await owner.goto(urlOf(owner, '?account'))
  await click(owner, 'Let them play')
  await sees(late, 'You sit this game out')
  await click(late, 'Leave')
  await owner.goto(urlOf(owner, '?play'))
  await drawsGame(owner)
  if (site.parts.includes('portal')) await site.kill('portal')
  await changeTo(owner, 'Second')
  await allPlay('Second', [owner, ada, guest])

  await inGameMenu(owner, 'Players')
  await sees(owner, /\d+ ms/)
  await inspect(owner, 'party-players')
  await inDialog(owner, `Remove ${GUEST} (guest)`)
  await sees(guest, 'Your friend has removed you')
  await owner.getByRole('dialog').getByText(`${GUEST} (guest)`).waitFor({ state: 'detached' })
  assert.equal(await owner.locator('dialog.pane :focus').count(), 1, 'the focus stays in the menu')
  await inDialog(owner, 'Remove Ada', 'Back to the game')
  await sees(ada, 'Your friend has removed you')
  await inspect(ada, 'party-removed')
  await admit(owner, guest)
  await drawsGame(guest)
  // On one machine the portal is the launcher, and sessions end with it.
  if (!site.parts.includes('portal')) await restart(site, owner, ada, guest)
  await inGameMenu(owner, 'Players', 'Party link', 'Revoke', 'Revoke')
  await sees(guest, 'This link no longer works')
  await command(owner, 'end', {})
}

async function showsWarning(owner: Page): Promise<void> {
  const { y = -1 } = (await owner.getByText('Pin it in your chat').boundingBox()) ?? {}
  assert.ok(y > 0, "the link's warning is in sight")
}

async function ask(owner: Page, guest: Page, name = GUEST): Promise<void> {
  await click(guest, 'Ask to join')
  await sees(guest, 'Waiting to be let in')
  await sees(owner, `${name} (guest) asks to play along`)
}

async function admit(owner: Page, guest: Page): Promise<void> {
  await ask(owner, guest)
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

async function restart(site: Site, owner: Page, ada: Page, guest: Page): Promise<void> {
  await command(owner, 'invite-friend', { person: 'ada' })
  await drawsGame(ada)
  await site.restart()
  await sees(guest, 'Nobody plays right now')
  for (const page of [owner, ada, guest]) await sees(page, 'The host may have restarted the server')
  await inspect(owner, 'party-restarted')
  await pressPlay(owner, 'First')
  await drawsGame(owner)
  await admit(owner, guest)
  await drawsGame(guest)
}
