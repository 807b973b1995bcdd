// SPDX-License-Identifier: Apache-2.0
// The journeys about saves, the queue, minutes, friends, devices and crashes, on one machine and on a cluster.

import assert from 'node:assert/strict'
import { afterEach, test } from 'node:test'
import type { Page } from 'playwright-core'
import { inboundStats } from '../browser.ts'
import { endAll, refusalAtRelay, type Scene } from './first-journeys.ts'
import {
  click,
  command,
  control,
  inspect,
  newFriend,
  openDevice,
  PAD,
  padClick,
  padReaches,
  pressPlay,
  sees,
  showsGame,
  tap,
  until,
  urlOf,
} from './pages.ts'
import { inspectOnPhones } from './phones.ts'
import { viewJourney } from './view-journey.ts'
import { inDialog, inGameMenu } from '../page/game-menu.ts'

const SAVED = 'cat .local/share/chocolate-doom/savegames/*/doomsav0.dsg 2>/dev/null | head -c 24 | tr -cd A-Z'

async function type(page: Page, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key, { delay: 150 })
}

/** What the page would resume with. */
function lastWelcome(page: Page): { room?: string; resume?: string } {
  const last = {}
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => {
      if (typeof payload !== 'string') return
      const { type: kind, room, resume } = JSON.parse(payload) as Record<string, string>
      if (kind === 'welcome') Object.assign(last, { room, resume })
    }),
  )
  return last
}

export function longJourneys(scene: Scene): void {
  const people = new Map<string, Page>()
  const friend = async (name: string, options = {}): Promise<Page> => {
    const page = await newFriend(scene.host, name, options)
    people.set(name.toLowerCase(), page)
    return page
  }
  const isBack = async (): Promise<unknown> =>
    await until(
      'the library',
      async () => (await command(scene.host, 'dismiss', {}).catch(() => ({ code: '' }))).code === undefined,
      120_000,
    )
  const places = async (sessions: number): Promise<unknown> =>
    await command(scene.host, 'set-limits', { sessions, minutesPerDay: 0, minutesPerSession: 0, timeZone: 'UTC' })
  afterEach(async () => {
    await isBack()
    await endAll(scene, ...people.keys())
    for (const page of people.values()) await page.close()
    people.clear()
  })

  test('two people save and quit the same game, and each has their own save after a restart and a new name', async () => {
    const { site } = scene
    await places(2)
    const both = Object.entries({ ada: await friend('Ada'), bob: await friend('Bob') })
    for (const [, page] of both) await pressPlay(page)
    for (const [handle, page] of both) {
      await showsGame(page)
      await padReaches(page, async () => await site.inHome(handle, 'wc -c <pad'))
      await page.locator('.room[data-engaged="true"]').waitFor()
      await type(page, 'F2', 'Enter', ...handle, 'Enter')
      await until('the save', async () => (await site.inHome(handle, SAVED)) !== '')
      // F10 alone opens our menu.
      await type(page, 'Shift+F10', 'y')
      // Its last screen waits for a key.
      await until('the library', async () => await type(page, 'x').then(() => !page.url().includes('?play')))
    }
    await site.restart()
    await isBack()
    for (const [handle, page] of both) {
      await click(page, /account and devices/)
      await page.getByLabel('What friends see').fill(handle === 'ada' ? 'Bob' : 'Ada')
      await click(page, 'Save name')
      await page.getByRole('heading', { name: handle === 'ada' ? 'Bob' : 'Ada' }).waitFor()
      await click(page, 'Library', 'Play')
      await showsGame(page)
      assert.ok((await site.inHome(handle, SAVED)).startsWith(handle.toUpperCase()))
    }
  })

  test('twenty presses make one room, and of two who want the last place one is first in line', async () => {
    await places(2)
    const [cat, dan, eli] = [await friend('Cat'), await friend('Dan'), await friend('Eli')]
    const answers = await Promise.all(
      Array.from({ length: 20 }, async () => await command(cat, 'play', { game: 'pattern' })),
    )
    assert.deepEqual(
      answers.filter(({ code }) => code !== undefined),
      [],
    )
    await sees(cat, 'Still running')
    assert.equal(await scene.site.countRooms(), 1)
    await Promise.all([dan, eli].map(async (page) => await pressPlay(page, /^Pattern/)))
    const isNext = async (page: Page): Promise<boolean> =>
      await page.getByText('You are next in the queue.').isVisible()
    const waiting = await until('a line', async () => ((await isNext(dan)) ? dan : (await isNext(eli)) && eli))
    await showsGame(waiting === dan ? eli : dan)
    assert.deepEqual([await scene.site.countRooms(), await isNext(waiting)], [2, true])
    await click(cat, 'End session', 'End session')
    await showsGame(waiting)
  })

  test('the line keeps its order over a reload and a crash, and drops who has left', async () => {
    const { site, host } = scene
    await places(1)
    const [fay, gus, hal, ivy] = [await friend('Fay'), await friend('Gus'), await friend('Hal'), await friend('Ivy')]
    await pressPlay(fay, /^Pattern/)
    await showsGame(fay)
    for (const page of [gus, hal, ivy]) await pressPlay(page).then(async () => await sees(page, 'in the queue'))
    await site.kill(site.parts[0])
    await isBack()
    await hal.reload()
    await sees(hal, 'number 2 in the queue')
    await gus.close()
    await inspect(hal, 'queue')
    await click(host, 'Host')
    await sees(host, 'Ivy')
    await inspect(host, 'host-now')
    await sees(ivy, 'number 2 in the queue', 150_000)
    await command(fay, 'end', {})
    await showsGame(hal)
    await sees(ivy, 'next in the queue')
  })

  test('minutes run out with a warning and a save, nothing starts the game again, and an untouched tab ends', async () => {
    const { site, host } = scene
    const joe = await friend('Joe')
    const welcome = lastWelcome(joe)
    // Noon, so that the day does not end meanwhile.
    const offset = new Date().getUTCHours() - 12
    await command(host, 'set-limits', {
      sessions: 1,
      minutesPerDay: 0,
      minutesPerSession: 0,
      timeZone: `Etc/GMT${offset < 0 ? '' : '+'}${offset}`,
    })
    await click(host, 'Host', 'People', 'Edit Joe')
    await host.getByRole('switch', { name: 'Has limits of their own' }).click()
    await host.getByLabel('Minutes per day', { exact: true }).fill('1')
    await inspect(host, 'edit-person')
    await click(host, 'Save')
    await pressPlay(joe)
    await sees(joe, 'Less than 1 minute left')
    await showsGame(joe)
    await inspect(joe, 'warning')
    await sees(joe, 'your time is up', 90_000)
    await click(joe, 'Play')
    await sees(joe, 'minutes for today are used up')
    await inspect(joe, 'time-up')
    assert.match(await refusalAtRelay(joe, welcome, { type: 'wake' }), /^ERR_(TOKEN|ROOM_CLOSED)/)
    await endAll(scene)

    await command(host, 'edit-person', { person: 'joe', limits: {} })
    await click(joe, 'Play')
    await showsGame(joe)
    assert.equal(await site.inHome('joe', 'cat ends'), 'ended')
    const skip = async (minutes: number): Promise<void> =>
      await joe.evaluate((ms) => {
        const now = Date.now.bind(Date)
        Date.now = () => now() + ms
      }, minutes * 60_000)
    await skip(20)
    await sees(joe, 'Are you still there?')
    await inspect(joe, 'untouched')
    await skip(1)
    await sees(joe, 'nobody was playing')
  })

  test('a friend watches, asks and plays along, and has no video once removed, also after a relay restart', async (t) => {
    const { site } = scene
    const [kim, lee] = [await friend('Kim'), await friend('Lee')]
    const welcome = lastWelcome(lee)
    await pressPlay(kim)
    await showsGame(kim)
    await sees(lee, 'Private session')
    assert.equal((await command(lee, 'pass', { owner: 'kim' })).code, 'ERR_NO_SESSION')
    await inGameMenu(kim, 'Players', 'Friends can watch', 'Back', 'Controls', 'Keyboard: Automatic')
    await inspectOnPhones(kim, 'keyboard')
    await inDialog(kim, 'German', 'Back', 'Settings', 'Quality')
    await inspectOnPhones(kim, 'quality-in-game')
    await inDialog(kim, 'Done', 'Back', 'Players', 'Guest link to watch')
    await kim.getByLabel('Link', { exact: true }).waitFor()
    await inspectOnPhones(kim, 'guest-link')
    await using guest = await openDevice(site.browser, await kim.getByLabel('Link', { exact: true }).inputValue())
    await showsGame(guest)
    await click(kim, 'Done', /^Remove \w+ \w+$/, 'Back to the game')
    await sees(guest, 'Your friend has removed you')
    await click(lee, 'Watch')
    await showsGame(lee)
    await inGameMenu(lee, 'Players', 'Ask to play along')
    await inspectOnPhones(lee, 'visit-menu')
    await sees(kim, 'Lee asks to play along')
    await inspectOnPhones(kim, 'request')
    await tap(kim, ...PAD.menu)
    await inspect(kim, 'session-menu')
    await padClick(kim, 'Let them play')
    await lee.locator('.room[data-role="player"]').waitFor()
    await showsGame(lee)
    await lee
      .getByText(/player 2/i)
      .first()
      .waitFor({ state: 'attached' })

    // The page would leave by itself. The relay has to stop a page that does not.
    await lee.evaluate(() => {
      const parse = JSON.parse.bind(JSON)
      JSON.parse = (text): unknown => parse(text.startsWith('{"me"') ? 'ignored' : text)
    })
    await click(kim, 'Players', 'Remove Lee')
    const removedMs = performance.now()
    await until('the end of the video', async () => (await inboundStats(lee)) === undefined, 2_000)
    t.diagnostic(`no video after ${(performance.now() - removedMs).toFixed()} ms`)
    await sees(lee, 'You cannot join this session')
    await inspect(lee, 'removed')
    await site.kill('relay')
    await isBack()
    assert.equal(await refusalAtRelay(lee, welcome), 'ERR_TOKEN_REMOVED')
    await showsGame(kim)
  })

  test('a TV signs in by code, plays and returns to the library by gamepad alone, and a phone continues', async () => {
    const { site } = scene
    const phone = await friend('Max', { viewport: { width: 375, height: 740 }, hasTouch: true, isMobile: true })
    await using tv = await openDevice(site.browser, urlOf(phone))
    const codeOfTv = async (): Promise<string> => {
      await padClick(tv, 'Sign in with a code')
      return await tv.getByText(/^\w{4}-\w{4}$/).innerText()
    }
    const code = await codeOfTv()
    await inspect(tv, 'code')
    await click(phone, /account and devices/)
    await phone.getByLabel('The code that it shows').fill(` ${code.toLowerCase().replace('-', ' ')}`)
    await click(phone, 'Add device')
    await sees(phone, 'Sign in Chrome on Linux?')
    await inspect(phone, 'confirm-code')
    await click(phone, 'Confirm')
    await sees(phone, 'plays only')
    await inspect(phone, 'account')

    for (const name of ['Doom', 'Play']) await padClick(tv, name)
    await showsGame(tv)
    await padReaches(tv, async () => await site.inHome('max', 'wc -c <pad'))
    assert.equal((await command(tv, 'guest-link', { role: 'player' })).code, 'ERR_NOT_ALLOWED')
    await click(phone, 'Library', 'Continue')
    await showsGame(phone)
    await padReaches(phone, async () => await site.inHome('max', 'wc -c <pad'))
    await inspect(phone, 'playing')
    await tap(tv, ...PAD.menu)
    for (const name of ['Quit', 'Library']) await padClick(tv, name)
    await control(tv, 'Continue').waitFor()
    assert.equal(await tv.locator(':focus').innerText(), 'Doom')

    for (const name of [/account and devices/, 'Switch person', 'Add a person']) await padClick(tv, name)
    await command(scene.host, 'confirm-code', { code: await codeOfTv() })
    await control(tv, 'Secret').waitFor()
    assert.equal((await command(tv, 'invite', { name: 'Nobody' })).code, 'ERR_NOT_ALLOWED')
    await tv.reload()
    await sees(tv, 'Who is playing?')
    await inspect(tv, 'who')
    for (const name of ['Max', 'Continue']) await padClick(tv, name)
    await showsGame(tv)
    await phone.goto(urlOf(phone, '?account'))
    await click(phone, 'Remove Chrome on Linux', 'Remove')
    await tv.locator('video').waitFor({ state: 'detached' })
  })

  viewJourney(scene)

  test('the game goes on when each program is killed, nobody is signed out, and no room is doubled or left over', async () => {
    const { site } = scene
    const ned = await friend('Ned')
    await pressPlay(ned)
    await showsGame(ned)
    const { room } = await command(ned, 'pass', {})
    for (const part of site.parts) {
      await site.kill(part)
      await isBack()
      await showsGame(ned)
      await padReaches(ned, async () => await site.inHome('ned', 'wc -c <pad'))
      assert.deepEqual([(await command(ned, 'pass', {})).room, await site.countRooms()], [room, 1], part)
    }
    assert.equal(await site.inHome('ned', 'cat ends 2>/dev/null | wc -l'), '0')
    await site.restart()
    await isBack()
    await ned.goto(urlOf(ned))
    await sees(ned, 'All games')
  })
}
