// SPDX-License-Identifier: Apache-2.0
// Plays by touch, keyboard and gamepad on the page, and reads the effect from decoded frames.

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Page } from 'playwright-core'
import { PROFILES } from '../support/browser-profiles.ts'
import { LONG } from '../support/config.ts'
import { look } from '../support/game-picture.ts'
import { plugInGamepad, pressGamepad, tiltGamepad } from '../support/gamepad.ts'
import { click, command, control, PAD, sees, showsGame, tap, until } from '../support/library/pages.ts'
import { LAPTOP, phoneScene } from '../support/library/phone-scene.ts'
import { thumbsOn } from '../support/touch-gamepad.ts'
import { blocksMovedBy, blocksOf, restingBlocks } from '../support/library/two-blocks.ts'
import { inGameMenu } from '../support/page/game-menu.ts'

const long = { skip: !LONG && 'it runs in npm run verify:long' }

/** Waits until the red block moves this way. It wraps around at the edges, so only short steps count. */
async function redMoves(page: Page, x: number, y: number): Promise<void> {
  const way = (px: number): number => (Math.abs(px) > 100 ? Number.NaN : Math.abs(px) < 3 ? 0 : Math.sign(px))
  let before = (await blocksOf(page)).red
  await until(`the red block to move by ${x}, ${y}`, async () => {
    const { red } = await blocksOf(page)
    const isRight = way(red.x - before.x) === x && way(red.y - before.y) === y
    before = red
    return isRight
  })
}

async function engaged(page: Page): Promise<void> {
  await until('a captured keyboard', async () => await page.evaluate<boolean>('nestri.engaged'))
}

function key(page: Page, code: string): (isDown: boolean) => Promise<void> {
  return async (isDown) => await page.keyboard[isDown ? 'down' : 'up'](code)
}

describe('input on the page', () => {
  const scene = phoneScene()

  test("a slide, a corner and a stick move the cartridge's block, and the session's chord opens no other menu", async () => {
    const page = await scene.play(PROFILES.iPhone, /Two Blocks/)
    const labels = await page.locator('.touch-pad [aria-label]').evaluateAll((all) => all.map((one) => one.ariaLabel))
    assert.deepEqual(labels, ['Up', 'Left', 'Right', 'Down', 'B', 'A', 'Select', 'Start'])
    await restingBlocks(page)
    const thumbs = await thumbsOn(page)
    await thumbs.hold('Left')
    await redMoves(page, -1, 0)
    await thumbs.hold('Right')
    await redMoves(page, 1, 0)
    await thumbs.hold(['B', 'A'], 1)
    await thumbs.hold(['Up', 'Left'])
    await redMoves(page, -1, -1)
    await thumbs.release()
    await restingBlocks(page)

    await page.evaluate(plugInGamepad)
    for (const button of PAD.menu) await pressGamepad(page, button, true)
    await control(page, 'Resume').waitFor()
    for (const button of PAD.menu) await pressGamepad(page, button, false)
    await click(page, 'Resume')
    await tiltGamepad(page, 1, 1)
    await redMoves(page, 0, 1)
  })

  for (const name of ['iPhone', 'iPad', 'tv2023'] as const)
    test(`a name is typed and corrected without a keyboard: ${name}`, name === 'iPhone' ? {} : long, async () => {
      const page = await scene.play(PROFILES[name], /Name your/)
      const press = async (...buttons: (string | RegExp)[]): Promise<void> => {
        for (const button of buttons) await control(page, button)[name === 'tv2023' ? 'click' : 'tap']()
      }
      const colour = async (): Promise<string | undefined> => {
        const channels = (await look(page, [0.5, 0.6, 0.1, 0.1])).slice(0, 3)
        return ['red', 'green', 'blue'].filter((_, i) => (channels[i] ?? 0) > 120).join()
      }
      await until('the question', async () => (await colour()) === 'blue')
      await (name === 'tv2023' ? inGameMenu(page) : press('Menu'))
      await press('Controls', 'Type or paste text', 'Ctrl')
      // The field keeps the focus when the game loses the input and takes it back.
      for (const event of ['blur', 'gamepaddisconnected'])
        await page.evaluate((type) => dispatchEvent(new Event(type)), event)
      assert.equal(await page.evaluate(() => document.activeElement?.ariaLabel), 'Text for the game')
      // Ctrl+U erases the offered name, and the program binds F2 to a space.
      await page.keyboard.insertText('u')
      await page.keyboard.insertText('AdaLoxx')
      await press('Backspace', 'Backspace', 'Left arrow', 'Left arrow', 'Fn', 'F2', 'Fn', 'Enter')
      await until('the answer', async () => (await colour()) !== 'blue')
      assert.equal(await colour(), 'green')
    })

  test('each keyboard moves its own player, also with lent keys and after a swap', long, async () => {
    const owner = await scene.play(LAPTOP, /Two Blocks/)
    await owner.locator('.key-hint').getByText('Right Shift').waitFor()
    const friend = await scene.join(LAPTOP, owner)
    const moved = async (): Promise<string[][]> => [
      await blocksMovedBy(owner, key(owner, 'ArrowLeft')),
      await blocksMovedBy(owner, key(friend, 'ArrowRight')),
    ]
    assert.deepEqual(await moved(), [['red'], ['green']])
    await inGameMenu(owner, 'Players', /^Lend/, 'Back to the game')
    await friend.locator('.stage').click({ position: { x: 20, y: 200 } })
    await engaged(friend)
    assert.deepEqual(await moved(), [['red'], ['green']])
    await owner.keyboard.press('Control+Alt+KeyQ')
    await click(owner, 'Player 1', 'You as player 2', 'Back to the game')
    await friend.getByText('Player 1', { exact: true }).waitFor({ state: 'attached' })
    await engaged(owner)
    assert.deepEqual(await moved(), [['green'], ['red']])
  })

  test('a French keyboard has its own letters in shortcuts and controls, and can be a gamepad', long, async () => {
    const french = { options: { ...LAPTOP.options, locale: 'fr-FR' }, lacks: ['Navigator.prototype.keyboard'] }
    const page = await scene.play(french, /Two Blocks/)
    await page.dispatchEvent('.stage', 'keydown', { code: 'KeyA', key: 'q', ctrlKey: true, altKey: true })
    await sees(page, 'Click the game to play')
    await inGameMenu(page, 'Controls')
    assert.match(await page.getByRole('dialog').last().innerText(), /\bB\s+W\s+A\s+X\b/)
    await page.getByRole('switch', { name: 'Use the keyboard as a gamepad' }).click()
    await click(page, 'Back to the game')
    await engaged(page)
    assert.deepEqual(await blocksMovedBy(page, key(page, 'ArrowLeft')), ['red'])

    await page.evaluate(plugInGamepad)
    await page.evaluate(() => {
      const [played] = navigator.getGamepads()
      const gamepads = [{ index: 0, connected: true, axes: [], buttons: [] }, Object.assign(played ?? {}, { index: 1 })]
      navigator.getGamepads = () => gamepads as unknown as Gamepad[]
    })
    // The first press plugs it in.
    await tap(page, PAD.a)
    await page.getByText('Players 1 and 2', { exact: true }).waitFor({ state: 'attached' })
    assert.deepEqual(await blocksMovedBy(page, async (isDown) => await pressGamepad(page, PAD.right, isDown)), [
      'green',
    ])
  })

  test(
    'a phone as a gamepad stays awake, keeps its arrangement, reconnects, and takes a real gamepad',
    long,
    async () => {
      const tv = await scene.play(PROFILES.tv2023, /Two Blocks/)
      await command(tv, 'set-screen', { isOnly: true })
      const phone = await scene.scan(PROFILES.android, tv)
      await tv.locator('[data-mode="screen"]').waitFor()
      await showsGame(tv)
      await control(phone, 'A').waitFor()
      const before = await control(phone, 'A').boundingBox()
      await phone.addInitScript(() => {
        // As release eb24aa4d stored them.
        localStorage.setItem('nestri:pad-size', 'small')
        localStorage.setItem('nestri:pad-places', '{"face":[-0.1,0],"directions":[-0.6,0.6],"left-stick":[0.1,0]}')
        navigator.wakeLock.request = async () => Object.assign(window, { isAwake: true, released: false }) as never
      })
      const cuts: (() => Promise<void>)[] = []
      await phone.routeWebSocket(/signal/, (socket) => {
        socket.connectToServer()
        cuts.push(async () => await socket.close())
      })
      await phone.reload()
      const thumbs = await thumbsOn(phone)
      const left = async (isDown: boolean): Promise<void> => await (isDown ? thumbs.hold('Left') : thumbs.release())
      assert.deepEqual(await blocksMovedBy(tv, left), ['red'])
      const after = await control(phone, 'A').boundingBox()
      assert.ok(before && after && after.width < before.width && after.x < before.x - 40)
      assert.deepEqual(await phone.evaluate('[isAwake, document.querySelector("video")]'), [true, null])

      await cuts[0]?.()
      await until('a new connection', () => cuts.length > 1)
      assert.deepEqual(await blocksMovedBy(tv, left), ['red'])
      await phone.evaluate(plugInGamepad)
      assert.deepEqual(await blocksMovedBy(tv, async (isDown) => await pressGamepad(phone, PAD.right, isDown)), ['red'])
      assert.equal(await phone.locator('.player-large').innerText(), '1')
    },
  )
})
