// SPDX-License-Identifier: Apache-2.0
// A link for testers on one machine: from `nestri invite` to two visitors in Doom, the queue, the revocation, and what
// the host learns.

import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  control,
  drawsGame,
  inspect,
  openDevice,
  PAD,
  padClick,
  sees,
  showsGame,
  signIn,
  tap,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { gameObject, MARKUP, SMALL_ROOM } from '../support/library/site.ts'
import { FOR_MEMBERS, newLink, recordsOf, watchTexts } from './testers.support.ts'

const TITLE = `Doom ${MARKUP}`
const CRASH = `chocolate-doom -iwad /usr/share/games/doom/freedoom1.wad -window -geometry 320x240 -warp 1 1 -nomonsters &
  head -c 1 /dev/input/event0 >/dev/null; echo dump >~/crash.dmp; echo '${MARKUP}'; kill $!; kill -ABRT $$`
const FEEDBACK = `=1+1\n${MARKUP}`
const site = await openMachineSite({
  games: [
    gameObject('doom', TITLE),
    gameObject('fragile', 'Fragile', {
      collect: ['~/*.dmp'],
      room: { ...SMALL_ROOM, runner: { launchCommand: ['sh', '-c', CRASH] } },
    }),
    gameObject('own', 'Own', { home: { of: 'host' } }),
    gameObject('broken', 'Broken', {
      room: { ...SMALL_ROOM, runner: { launchCommand: ['sh', '-c', 'kill -SEGV $$'] } },
    }),
  ],
})
after(async () => await site[Symbol.asyncDispose]())
const host = await signIn(site.browser, site.hostLink)
await command(host, 'set-limits', { sessions: 3, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })

const invite = (...words: string[]) => startCommand([...NESTRI, 'invite', ...words], { HOME: site.home })

test('two visitors play at once without an account, a third waits, a fourth is refused, and a revocation ends it', async () => {
  await ends(invite('--game', 'own'), 1, /testers cannot play own: it runs in the host's home directory/)
  const [link = ''] = (await ends(invite('--game', 'doom', '--visitors', '3'), 0, /admits 3 visitors/)).split('\n')
  const visit = async () => await openDevice(site.browser, link)
  const [first, second, third] = [await visit(), await visit(), await visit()]
  await sees(first, TITLE)
  await inspect(first, 'tester-offer')
  for (const page of [first, second]) {
    await click(page, 'Play')
    await drawsGame(page)
  }
  await click(third, 'Play')
  await sees(third, 'You are next in the queue.')
  await sees(await visit(), 'This link has reached its number of visitors.')
  await first.reload()
  await drawsGame(first)
  await first.goBack()
  await click(first, 'Quit', 'End the game')
  await sees(first, 'You can play for 30 minutes.')
  await drawsGame(third)

  await host.goto(urlOf(host, '?host=testers'))
  await sees(host, '3 of 3 visitors')
  assert.equal(await host.getByText('Unnamed').count(), 0, 'a program on the PATH has a build too')
  await inspect(host, 'host-testers')
  await click(host, `Revoke the link for ${TITLE}`, 'Revoke')
  await sees(second, 'It was revoked.')
  await until('the end of the rooms', async () => (await site.countRooms()) === 0)
  const homes = join(site.home, '.local/share/nestri/homes')
  assert.deepEqual(existsSync(homes) ? readdirSync(homes) : [], [])
})

test('the Host page makes a link, and shows that its game has crashed', async () => {
  await host.goto(urlOf(host, '?host=testers'))
  await click(host, 'New link')
  await sees(host, 'Game: Broken')
  await host.getByLabel('Name', { exact: true }).fill(MARKUP)
  await inspect(host, 'host-new-test-link')
  await click(host, 'Create link')
  const link = await host.getByRole('textbox', { name: 'Link' }).inputValue()
  await click(host, 'Done', 'New link')
  await host.getByLabel('Name', { exact: true }).fill(MARKUP)
  await click(host, 'Create link')
  await sees(host, 'already has an open link of that name')
  assert.equal(await host.getByRole('textbox', { name: 'Link' }).inputValue(), link)
  await click(host, 'Done')
  await using page = await openDevice(site.browser, link)
  const texts = await watchTexts(page)
  await click(page, 'Play')
  await sees(page, /The game (crashed|could not be started)/)
  assert.doesNotMatch(await texts(), FOR_MEMBERS)
  const cells = host.getByRole('group', { name: 'Builds of Broken' }).getByRole('cell')
  await until('the crash', async () => /^.+,1,0,[1-9]/.test((await cells.allInnerTexts()).join()))
})

test('a crash has one message, and the host reads its output and the feedback as text', async () => {
  await using page = await openDevice(
    site.browser,
    await newLink(host, { game: 'fragile', name: 'alpha', sessions: 5 }),
  )
  const texts = await watchTexts(page)
  await sees(page, "The host gets your playing time, the quality of your connection, and the game's output")
  await sees(page, 'these files of the game: ~/*.dmp.')
  await host.goto(urlOf(host, '?host=testers'))
  await sees(host, "3 at once (the library's limit; the link allows 5)")
  await click(page, 'Play')
  await drawsGame(page)
  await page.waitForResponse((response) => response.request().postData()?.includes('roundTripMs') === true)
  await tap(page, 3)
  await sees(page, 'The game crashed.')
  assert.doesNotMatch(await texts(), FOR_MEMBERS)
  await inspect(page, 'tester-crashed')

  await padClick(page, '4')
  for (const button of [PAD.down, PAD.a, PAD.a]) await tap(page, button)
  await padClick(page, 'Done')
  const field = page.getByLabel('Your feedback for the host')
  assert.equal(await field.inputValue(), 'a')
  await field.fill(FEEDBACK)
  await page.route('**/rate-test', async (route) => await route.abort(), { times: 1 })
  await click(page, 'Send feedback')
  await sees(page, 'Your feedback was not sent.')
  assert.equal(await field.inputValue(), FEEDBACK)
  await field.press('Tab')
  await page.keyboard.press('Enter')
  await sees(page, 'The host has your feedback.')

  await sees(host, '4.0 of 5 from 1 rating')
  const record = host.getByRole('listitem').filter({ hasText: 'Tester 1 of alpha' })
  await record.scrollIntoViewIfNeeded()
  assert.match(await record.innerText(), /ms round trip[^]*Rated 4 of 5[^]*The game crashed\./)
  assert.equal(await record.locator('blockquote').innerText(), FEEDBACK)
  assert.ok((await record.locator('pre').innerText()).includes(MARKUP))
  assert.equal(await host.locator('main img').count(), 0)
  const [download] = await Promise.all([host.waitForEvent('download'), record.getByRole('link').click()])
  assert.equal(readFileSync(await download.path(), 'utf8'), 'dump\n')
  await inspect(host, 'host-results')
})

test('Play waits out a crowd and starts once, and no tab takes or ends the game of another by itself', async () => {
  await using context = await site.browser.newContext()
  const link = await newLink(host, { game: 'doom', minutes: 2 })
  const [page, other] = [await context.newPage(), await context.newPage()]
  for (const tab of [other, page]) {
    await tab.goto(link)
    await sees(tab, 'You can play for 2 minutes.')
  }
  const texts = await watchTexts(page)
  const plays: unknown[] = []
  await page.route('**/play-test', async (route) => {
    const busy = { status: 503, json: { code: 'ERR_PORTAL_BUSY', message: '', hint: '' } }
    await (plays.push(route.request().postDataJSON()) < 3 ? route.fulfill(busy) : route.continue())
  })
  await page.evaluate(() => localStorage.setItem('nestri:video:framerate', '30'))
  await control(page, 'Play').dblclick()
  await sees(page, 'Many people are starting right now.')
  await showsGame(page)
  assert.equal(plays.length, 3)
  assert.partialDeepStrictEqual(plays[2], { video: { framerate: 30 } })
  await sees(other, 'Your game is already running')
  await showsGame(page)
  await click(other, 'Use this tab')
  await sees(page, 'You are playing somewhere else')
  assert.deepEqual(await page.locator('.screen-actions button, a[href]').allInnerTexts(), ['Use this tab'])
  await click(page, 'Use this tab')
  await showsGame(page)
  await page.goBack()
  for (const pane of ['Players', 'Controls', 'Settings', 'Quit']) {
    await click(page, pane)
    await inspect(page, `tester-menu-${pane.toLowerCase()}`)
    await click(page, 'Back')
  }
  await host.goto(urlOf(host, '?host'))
  await click(host, 'End the session of Tester 1', 'End')
  await sees(page, 'The host ended the game.')
  assert.doesNotMatch(await texts(), FOR_MEMBERS)
  assert.doesNotMatch(await texts(), /5 minutes left/)
  assert.equal((await recordsOf(host, link)).length, 1)
})

test('the host makes a token, sees it once, and revokes it', async () => {
  await host.goto(urlOf(host, '?host=testers'))
  await click(host, 'New token')
  await host.getByLabel('Name', { exact: true }).fill(MARKUP)
  await click(host, 'Create token')
  assert.notEqual(await host.getByRole('textbox', { name: 'Token' }).inputValue(), '')
  await inspect(host, 'host-new-token')
  await click(host, 'Done', `Revoke the token ${MARKUP}`)
  await sees(host, 'The links that it has made end too')
  await click(host, 'Revoke', 'Log')
  await sees(host, `Revoked the token ${MARKUP} for playtests.`)
  await sees(host, /The game crashed\. [\d.]+ min played\./)
})

test('5,000 records show their totals and a first page', async () => {
  const [one] = (await command(host, 'list-results', { game: 'fragile' })).results
  const files = { files: [{ name: 'a&b #1.dmp', bytes: 2_048 }], filesNote: 'core was too large.' }
  const results = Array.from({ length: 5_000 }, (_, at) => ({
    ...one,
    ...files,
    session: `s${at}`,
    build: `b${at % 25}`,
  }))
  await host.route('**/list-results', async (route) => await route.fulfill({ json: { results, dropped: 7 } }))
  await host.goto(urlOf(host, '?host=testers'))
  await sees(host, 'dropped the oldest 7 records')
  await sees(host, '200 sessions')
  assert.equal(await host.locator('.results li').count(), 20)
  const href = await host.locator('.results a').first().getAttribute('href')
  assert.equal(href, 'portal/result-file?session=s0&name=a%26b+%231.dmp')
  await host.locator('.results a').first().scrollIntoViewIfNeeded()
  await inspect(host, 'host-many-results')
  await click(host, 'More sessions (180)', 'More builds (5)')
  await until('the next pages', async () => (await host.locator('.results, .results li').count()) === 25 + 40)
  await host.unrouteAll()
})

test('nestri invite also makes the link of a new member', async () => {
  const [link = ''] = (await ends(invite('Zoë B'), 0, /has the handle zoe-b/)).split('\n')
  await sees(await signIn(site.browser, link), 'Zoë B')
})
