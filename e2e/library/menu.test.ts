// SPDX-License-Identifier: Apache-2.0
// The game's menu and the gamepads of an evening, with the cartridge for two. The decoded picture shows what they do.

import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { afterEach, before, describe, test } from 'node:test'
import type { Locator, Page } from 'playwright-core'
import { openAs, PROFILES } from '../support/browser-profiles.ts'
import { inDialog, inGameMenu } from '../support/page/game-menu.ts'
import { endAll, sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, control, inspect, sees, showsGame, until, urlOf } from '../support/library/pages.ts'
import { isPlayer } from '../support/library/phones.ts'
import { openTv, signInByCode, type Tv, unreachable } from '../support/library/remote.ts'
import { play } from '../support/library/rom-play.ts'
import { blocksOf, movedBetween, restingBlocks, twoBlocksRom } from '../support/library/two-blocks.ts'
import { assertMoves, holdBy } from '../support/library/two-players.ts'
import { installPackages } from '../support/real-games.ts'

const SMALL = { options: { viewport: { width: 640, height: 480 } }, lacks: [] }
/** `plug` adds a gamepad to `pads`, which the page reads. */
const GAMEPADS = `window.pads = [null, null]
  navigator.getGamepads = () => pads
  window.plug = (index, count = 17, axes = [0, 0, 0, 0], mapping = 'standard') => {
    const buttons = Array.from({ length: count }, () => ({ pressed: false, value: 0 }))
    pads[index] = { id: 'pad' + count, index, connected: true, mapping, axes, buttons }
    dispatchEvent(new Event('gamepadconnected'))
  }
  window.press = (index, button, pressed) => void (pads[index].buttons[button] = { pressed, value: +pressed })`
const PLUG_HAT = "plug(0, 15, [0, 0, 0, 0, -1, -1, 0, 0], '')"

async function prepare(home: string): Promise<void> {
  await installPackages(['retroarch', 'libretro-nestopia'])
  mkdirSync(`${home}/ROMs/nes`, { recursive: true })
  writeFileSync(`${home}/ROMs/nes/Blocks.nes`, twoBlocksRom())
}

function pad(page: Page, index: number) {
  return {
    hold: async (way: string, isDown: boolean) =>
      await page.evaluate(`press(${index}, ${way === 'Left' ? 14 : 15}, ${isDown})`),
  }
}

/** Both halves happen in the page, or a slow test would hold the button. */
async function tapButton(page: Page): Promise<void> {
  await page.evaluate(`(async () => {
    for (const isDown of [true, false]) await new Promise((resolve) => (press(0, 0, isDown), setTimeout(resolve, 60)))
  })()`)
}

/** In a gamepad's set-up: holds a button to reach the dialog's buttons, taps to one of them, and holds again. */
async function chooseByOneButton(page: Page, name: string): Promise<void> {
  const focused = (text: string): Locator => page.locator('dialog button:focus', { hasText: text })
  const holdUntil = async (state: 'visible' | 'hidden'): Promise<void> => {
    await page.waitForTimeout(100)
    await page.evaluate('press(0, 0, true)')
    await control(page, 'Continue').waitFor({ state })
    await page.evaluate('press(0, 0, false)')
    await page.waitForTimeout(100)
  }
  await holdUntil('visible')
  assert.equal(await focused('Continue').evaluate((button) => getComputedStyle(button).outlineStyle), 'solid')
  await inspect(page, 'menu-set-up-choice')
  await until(name, async () => (await focused(name).isVisible()) || (await tapButton(page), false))
  await holdUntil('hidden')
}

/** A remote sets four keys, skips one, finishes, and resets them. */
async function setsUpKeys({ page, choose, back, showsDialogs, sizes }: Tv): Promise<void> {
  const keys = async (): Promise<string> => await page.locator('.key-section', { hasText: 'Keyboard' }).innerText()
  await back()
  await choose('Controls')
  assert.doesNotMatch(await page.getByRole('dialog').last().innerText(), /thumb/)
  await inspect(page, 'menu-tv-controls', sizes)
  const usual = await keys()
  await choose('Set up the keys')
  for (const way of ['Down', 'Up', 'Right', 'Left']) await page.keyboard.press(`Arrow${way}`)
  await inspect(page, 'menu-keys', sizes)
  await back()
  await control(page, 'Continue').waitFor()
  await inspect(page, 'menu-keys-choice', sizes)
  await choose('Skip')
  await sees(page, '6 of 14')
  await back('history')
  await control(page, 'Continue').waitFor()
  await choose('Finish')
  await until('the new keys', async () => /↓\s*→\s*↑\s*←/.test(await keys()))
  assert.match(await keys(), /Start\s+Enter/)
  await choose('Set up the keys')
  await back()
  await control(page, 'Continue').waitFor()
  await choose('Reset', page.getByRole('switch', { name: 'Use the keyboard as a gamepad' }))
  await until('the usual keys', async () => (await keys()) === usual)
  await choose('Back to the game')
  await showsDialogs()
}

describe('an evening with a cartridge for two', () => {
  const scene = sceneOf(async () => await openMachineSite({ games: [], prepare }))
  const guests: Page[] = []
  let game: string
  before(async () => {
    const search = { text: 'Blocks', system: '', state: 'all' } as const
    game = (await until('the ROM', async () => (await command(scene.host, 'search-games', search)).games[0])).id
    await command(scene.host, 'share', { games: [game], isShared: true, groups: [] })
    const usual = { widthPixels: 640, heightPixels: 480, framerate: 15, maxKbps: 2_000 }
    await command(scene.host, 'set-video', { usual, most: usual })
    await scene.host.addInitScript(GAMEPADS)
  })
  afterEach(async () => {
    for (const page of guests.splice(0)) await page.close()
    if (scene.site.launcher().child.status === undefined) await endAll(scene, 'host')
  })
  const join = async (profile: Parameters<typeof openAs>[1] = SMALL): Promise<Page> => {
    const { secret } = await command(scene.host, 'guest-link', { role: 'player' })
    const { page } = await openAs(scene.site.browser, profile, urlOf(scene.host, `#guest=${secret}`))
    guests.push(page)
    await showsGame(page)
    return page
  }

  test('a friend reads that they wait while a second gamepad is player 2, plays once it is unplugged, and reads of a pause', async () => {
    const { host } = scene
    await play(host, game)
    assert.equal(await host.evaluate(() => document.pointerLockElement), null, 'a console leaves the mouse free')
    await host.evaluate('plug(0), plug(1)')
    await assertMoves(host, pad(host, 0), 'red')
    await assertMoves(host, pad(host, 1), 'green')
    await host.getByText('Players 1 and 2', { exact: true }).waitFor({ state: 'attached' })
    const friend = await join()
    await sees(friend, 'You wait for a free player')
    await host.evaluate('pads[1] = null')
    await isPlayer(friend, 2)
    const keys = { hold: await holdBy('keyboard', friend) }
    await assertMoves(host, keys, 'green')

    // The menu does not pause the friend's game, and shows their presses.
    await inGameMenu(host, 'Players')
    const light = host.locator('.player-number[data-pressing="true"]', { hasText: '2' })
    await until('the light', async () => (await friend.keyboard.press('KeyZ'), await light.isVisible()))
    await sees(host, /\d+ ms · 0 % lost/)
    await assertMoves(friend, keys, 'green')
    await inspect(host, 'menu-players')

    await inDialog(host, 'Back', 'Save and load')
    await sees(friend, 'Host has paused the game')
    await inspect(friend, 'menu-paused')
    await inDialog(host, 'Back to the game')
    await friend.getByText('has paused the game').waitFor({ state: 'detached' })
  })

  test('a gamepad with its D-pad on two axes plays after a set-up that it skips, finishes and resets alone', async () => {
    const { host } = scene
    await play(host, game)
    await host.evaluate(PLUG_HAT)
    await inGameMenu(host, 'Controls')
    await inspect(host, 'menu-controls')
    await inDialog(host, 'Set up a gamepad')
    for (const [at, [axis, value]] of [
      [7, -1],
      [7, 1],
      [6, -1],
      [6, 1],
    ].entries()) {
      await host.waitForTimeout(100)
      await host.evaluate(`pads[0].axes[${axis}] = ${value}`)
      await sees(host, `${at + 2} of 20`)
      await host.evaluate(`pads[0].axes[${axis}] = 0`)
    }
    await inspect(host, 'menu-set-up')
    await chooseByOneButton(host, 'Skip')
    await sees(host, '6 of 20')
    await chooseByOneButton(host, 'Finish')
    // The bottom button was skipped, and still presses the button that has the focus.
    await until('the set-up again', async () => (await tapButton(host), await host.locator('.prompt').isVisible()))
    await inDialog(host, 'Cancel', 'Set up the keys')
    for (const key of ['KeyW', 'KeyS', 'KeyA', 'KeyD']) await host.keyboard.press(key)
    await inDialog(host, 'Finish')
    await host.reload()
    await showsGame(host)
    const byKeys = async (way: string, isDown: boolean) =>
      await host.keyboard[isDown ? 'down' : 'up'](way === 'Left' ? 'KeyA' : 'KeyD')
    await assertMoves(host, { hold: byKeys }, 'red')
    await host.evaluate(PLUG_HAT)
    const hold = async (way: string, isDown: boolean) =>
      await host.evaluate(`pads[0].axes[6] = ${Number(isDown) * (way === 'Left' ? -1 : 1)}`)
    await assertMoves(host, { hold }, 'red')
    await inGameMenu(host, 'Controls', 'Set up a gamepad')
    await chooseByOneButton(host, 'Reset')
    await sees(host, 'The usual layout is back')
    await host.evaluate(() => localStorage.clear())
  })

  test("a phone's touch gamepad goes only after a real press, comes back, and takes its turn in a game for one", async () => {
    const { host } = scene
    await command(host, 'edit-game', { game, seats: 1 })
    await play(host, game)
    await command(host, 'edit-game', { game })
    const phone = await join(PROFILES.android)
    await sees(phone, 'you wait for a turn. You are next')
    await inspect(phone, 'menu-waits')
    await inGameMenu(host, 'Players', /^Pass the gamepad/)
    const touch = phone.locator('.touch-pad')
    await assertMoves(host, { hold: await holdBy('touch', phone) }, 'red')
    await phone.evaluate(`${GAMEPADS}; plug(0, 0, [], ''); plug(1)`)
    await phone.waitForTimeout(1_500)
    assert.ok(await touch.isVisible())
    await phone.evaluate('press(1, 0, true)')
    await touch.waitFor({ state: 'hidden' })
    await phone.evaluate('press(1, 0, false)')
    await click(phone, 'Menu')
    await inDialog(phone, 'Controls', 'Gamepad on the screen', 'Back')
    await touch.waitFor()
    await inDialog(phone, 'Players', 'Pass the gamepad to Host')
    await host.locator('.room[data-engaged="true"]').waitFor()
    await assertMoves(host, { hold: await holdBy('keyboard', host) }, 'red')

    await inGameMenu(host, 'Players', /^Pass the gamepad/)
    await isPlayer(phone, 1)
    assert.equal(await host.locator('.seat-action').textContent(), 'Take the gamepad back')
    await inGameMenu(host, 'Players', 'Take the gamepad back')
    await host.locator('.room[data-engaged="true"]').waitFor()
    await assertMoves(host, { hold: await holdBy('keyboard', host) }, 'red')

    await click(phone, 'Menu')
    await inDialog(phone, 'Players', 'Ask to play')
    await sees(phone, 'You have asked to play')
    await inspect(host, 'menu-seat-request')
    await inGameMenu(host, 'Not now')
    await sees(phone, 'The answer to your request was: not now')
    await inspect(phone, 'menu-seat-declined')
    await click(phone, 'Menu')
    await inDialog(phone, 'Players', 'Ask to play')
    await inDialog(host, 'Hand over')
    await isPlayer(phone, 1)
    await inDialog(host, 'Players', 'Take the gamepad back')
    await host.locator('.room[data-engaged="true"]').waitFor()
    await assertMoves(host, { hold: await holdBy('keyboard', host) }, 'red')
    await inGameMenu(host, 'Save and load', 'Back to the game')
  })

  test('a remote reaches full screen, volume, keys, statistics, states, invitations and the end, and saves in four presses', async () => {
    const { host, site } = scene
    const tv = await openTv(site.browser, host)
    const { page, choose, back, sizes } = tv
    guests.push(page)
    await signInByCode(tv, host)
    await choose('Blocks', 'Play')
    await showsGame(page)
    await assertMoves(page, { hold: await holdBy('keyboard', page) }, 'red')
    await back()
    await page.locator('.entry:focus').waitFor()
    assert.deepEqual(await page.locator('.entry').allInnerTexts(), [
      'Resume',
      'Save and load',
      'Players',
      'Controls',
      'Settings',
      'Quit',
    ])
    await inspect(page, 'menu', sizes)
    for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key)
    await page.locator('.state-slots button:focus').waitFor()
    await page.keyboard.press('Enter')
    await page.locator('.state-slots img').waitFor()
    await inspect(page, 'menu-states', sizes)
    const slot = async (): Promise<string> => await page.locator('.state-slots li').first().innerText()
    const first = await slot()
    // The slot shows its time in seconds.
    await page.waitForTimeout(1_000)
    await choose('Save Slot 1', 'Replace')
    await until(
      'the new state',
      async () => (await slot()) !== first && (await page.locator('.state-slots img').isVisible()),
    )
    assert.equal(await page.locator(':focus').getAttribute('aria-label'), 'Save Slot 1')
    const saved = await blocksOf(page)
    await choose('Back to the game')
    await assertMoves(page, { hold: await holdBy('keyboard', page) }, 'red')
    await back()
    await choose('Save and load', 'Load Slot 1')
    await until('the saved place', async () => movedBetween(saved, await restingBlocks(page)).length === 0)

    await setsUpKeys(tv)
    await back()
    await choose('Settings', 'Lower volume')
    await page.reload()
    await showsGame(page)
    assert.equal(await page.locator('#video').evaluate((video: HTMLVideoElement) => video.volume), 0.9)
    await back()
    await choose('Settings')
    assert.deepEqual(await unreachable(page), [])
    await inspect(page, 'menu-settings', sizes)
    await choose(page.getByRole('switch', { name: 'Statistics' }))
    await page.locator('.stats').waitFor()
    await back()
    await choose('Settings', page.getByRole('switch', { name: 'Full screen' }))
    await page.waitForFunction(() => document.fullscreenElement !== null)
    await back()
    await choose('Players')
    assert.equal(await control(page, /link/).count(), 0, 'a TV that signed in by code makes no link')
    await choose('Invite a friend', 'Done', 'Back', 'Quit', 'End session', 'End session')
    await page.locator('.tile .cover[data-fit] img[src^="data:image/jpeg"]').waitFor()
    await page.evaluate(async () => await document.exitFullscreen())
    await inspect(page, 'library-still', sizes)
    await choose('Blocks')
    const background = await control(page, 'All games').evaluate((button) => getComputedStyle(button).backgroundColor)
    assert.match(background, /^rgb\(/, "the game's picture does not show through")
    await sees(page, 'Continues where you stopped')
    await inspect(page, 'game-still', sizes)
    await until('no room', async () => (await site.countRooms()) === 0)
    await command(host, 'read-job', await command(host, 'delete-home', { home: 'host' }))
    await page.getByText('Continues where you stopped').waitFor({ state: 'detached' })
    assert.deepEqual(tv.errors, [])
  })

  test('the library can be installed, and a pasted link has a title that names nothing', async () => {
    await scene.host.goto(urlOf(scene.host))
    await scene.host.locator('link[rel="manifest"]').waitFor({ state: 'attached' })
    const devtools = await scene.host.context().newCDPSession(scene.host)
    const { installabilityErrors } = await devtools.send('Page.getInstallabilityErrors')
    assert.deepEqual(
      installabilityErrors.filter(({ errorId }) => errorId !== 'in-incognito'),
      [],
    )
    assert.deepEqual((await devtools.send('Page.getAppManifest')).errors, [])
    assert.match(await (await fetch(urlOf(scene.host))).text(), /og:title" content="Play together on Nestri"/)
  })

  test('after Ctrl-C, owner and guest read that the host has switched off and the game was saved', async () => {
    const { host, site } = scene
    await play(host, game)
    const guest = await join()
    const seen = new Set<string>()
    const watching = setInterval(() => void host.innerText('.messages').then((text) => seen.add(text), String), 50)
    await site.launcher().child.stop({ graceMs: 40_000 })
    await host.waitForTimeout(2_000)
    clearInterval(watching)
    for (const page of [host, guest])
      assert.match(await page.innerText('.screen'), /The host has switched off\s+Your game was saved/)
    assert.doesNotMatch([...seen].join(), /restarting|by itself|place is kept/)
    assert.match(await site.inHome('host', 'find . -name Blocks.state.auto'), /Blocks/)
    await inspect(host, 'switched-off')
  })
})
