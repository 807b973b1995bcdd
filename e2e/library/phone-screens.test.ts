// SPDX-License-Identifier: Apache-2.0
// Walks through the screens of a game on a phone. Each is checked at three sizes, both ways up.

import assert from 'node:assert/strict'
import { afterEach, describe, test } from 'node:test'
import type { Page } from 'playwright-core'
import { openAs, PROFILES } from '../support/browser-profiles.ts'
import { LONG, openBrowser, openRelay, openStreamer } from '../support/index.ts'
import { click, command, control, sees, showsGame } from '../support/library/pages.ts'
import { phoneProblems } from '../support/library/phone-layout.ts'
import { phoneScene } from '../support/library/phone-scene.ts'
import { thumbsOn } from '../support/touch-gamepad.ts'
import { inDialog, inGameMenu } from '../support/page/game-menu.ts'

const { iPhone } = PROFILES
const SMALL_SCREEN = { options: { viewport: { width: 320, height: 240 } }, lacks: [] }

describe('on a phone, nothing overlaps or lies outside', { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const scene = phoneScene()
  const problems: string[] = []
  afterEach(() => assert.deepEqual(problems.splice(0), []))

  /** Presses the buttons, and checks the screen that follows. */
  async function check(page: Page, name: string, ...buttons: (string | RegExp)[]): Promise<void> {
    for (const button of buttons) await control(page, button).tap()
    problems.push(...(await phoneProblems(page, name)))
  }

  test('in a ROM, with its panels and dialogs', async () => {
    const page = await scene.play(iPhone, /Two Blocks/)
    await check(page, 'rom')
    await check(page, 'menu', 'Menu')
    await check(page, 'menu-states', 'Save and load')
    await check(page, 'menu-controls', 'Back', 'Controls')
    await check(page, 'rom-keys', 'Type or paste text')
    await check(page, 'rom-function-keys', 'Fn')
    await check(page, 'menu-settings', 'Close', 'Menu', 'Settings')
    await check(page, 'session-quality', /^Quality/)
    await inDialog(page, 'Done', 'Statistics')
    await check(page, 'rom-statistics')
    await check(page, 'rom-arrange', 'Menu', 'Controls', 'Arrange the gamepad')
    await click(page, 'Done')
    await inGameMenu(page, 'Controls', 'Gamepad on the screen')
    await check(page, 'rom-no-gamepad', 'Back to the game')
    await check(page, 'menu-players', 'Menu', 'Players')
    await check(page, 'session-link', 'Guest link to play')
    await check(page, 'party-link', 'Done', 'Party link')
    await check(page, 'menu-quit', 'Cancel', 'Back', 'Quit')
    await check(page, 'session-end', /^End/)
    await check(page, 'session-phones', 'Cancel', 'Back', 'Players', 'Phones as gamepads')
  })

  test('in a game with a whole gamepad, and a friend', async () => {
    const page = await scene.play(iPhone, /Name your/)
    await check(page, 'game')
    await command(page, 'open', { isOpen: true })
    const friend = await scene.signIn(iPhone, 'Maximiliane Musterfrau')
    await click(friend, /^Watch/)
    await showsGame(friend)
    await check(friend, 'friend-watches')
    await check(friend, 'friend-session', 'Menu', 'Players')
    await click(friend, /^Ask/)
    await sees(page, 'asks to play along')
    await check(page, 'game-request')
    await click(page, 'Let them play')
    await control(friend, 'Player 2').waitFor()
    await check(friend, 'friend-plays')
    await check(page, 'game-players', 'Player 1')
  })

  test('as a gamepad for another screen', async () => {
    const tv = await scene.play(SMALL_SCREEN, /Two Blocks/)
    const phone = await scene.scan(iPhone, tv)
    await control(phone, 'Start').waitFor()
    await check(phone, 'gamepad')
    await check(phone, 'gamepad-arrange', 'Menu', 'Controls', 'Arrange the gamepad')
    const before = await control(phone, 'Up').boundingBox()
    const thumbs = await thumbsOn(phone)
    await thumbs.tilt('Up', 0, -0.4)
    await thumbs.release()
    await phone.reload()
    await control(phone, 'Up').waitFor()
    assert.equal(
      Math.round((before?.y ?? 0) - ((await control(phone, 'Up').boundingBox())?.y ?? 0)),
      20,
      'a drag is kept',
    )
    await check(phone, 'gamepad-session', 'Menu')
  })

  test('as a gamepad with sticks', async () => {
    const tv = await scene.play(SMALL_SCREEN, /Name your/)
    const phone = await scene.scan(iPhone, tv)
    await control(phone, 'Start').waitFor()
    await check(phone, 'gamepad-sticks')
    await control(await scene.scan(iPhone, tv), 'Player 3').waitFor()
    const late = await scene.scan(iPhone, tv)
    await sees(late, 'All players are taken')
    await check(late, 'gamepad-no-seat')
  })

  test('in a window of that size with a mouse', async () => {
    const page = await scene.play({ options: { viewport: { width: 375, height: 550 } }, lacks: [] }, /Name your/)
    await page.keyboard.press('Control+Alt+KeyQ')
    await page.locator('.note:not(:empty)').waitFor({ state: 'detached' })
    await check(page, 'mouse-free')
    await click(page, 'Menu', 'Controls')
    await check(page, 'mouse-controls')
  })

  test('in a single room, and when something goes wrong', async () => {
    await using relay = await openRelay()
    await using browser = await openBrowser()
    const link = await relay.link('demo', 'player')
    const { page, errors } = await openAs(browser, iPhone, link)
    await sees(page, 'is not running yet')
    await check(page, 'room-waiting')
    await using streamer = await openStreamer(relay, { room: 'demo', env: { RESOLUTION: '480x270' } })
    await control(page, 'Play with sound').waitFor()
    await check(page, 'room-preview')
    await check(page, 'room-players', 'Play with sound', 'Menu', 'Players')
    await click(page, 'Back to the game')

    const { page: other } = await openAs(browser, iPhone, await relay.link('demo', 'player'))
    await click(other, 'Ask to play')
    await check(other, 'room-asked')
    await check(page, 'room-request')
    await other.goto(`${relay.url}/?room=elsewhere#token=cut`)
    await sees(other, 'This link is damaged')
    await check(other, 'trouble-link')
    const old = await openAs(browser, iPhone, 'about:blank')
    // As an extension does that blocks WebRTC, in a browser without WebCodecs.
    await old.page.addInitScript('window.RTCPeerConnection = function () { throw new Error("blocked") }')
    await old.page.addInitScript('delete window.VideoDecoder')
    await old.page.goto(link)
    await sees(old.page, 'This browser cannot stream games')
    await check(old.page, 'trouble-webrtc')

    await streamer.child.stop()
    await sees(page, 'The game was interrupted')
    await check(page, 'trouble-interrupted')
    await relay[Symbol.asyncDispose]()
    await control(page, 'Try now').waitFor()
    await check(page, 'trouble-connection')
    assert.deepEqual([...errors, ...old.errors], [])
  })
})
