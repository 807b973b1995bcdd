// SPDX-License-Identifier: Apache-2.0
// A phone plays the demo by the gamepad on its screen. What has happened in the game is read from the game's own saves.
// Leaves a picture of the phone in build/phone.png.

import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { flavorCommand } from '@nestri/protocol'
import { pause, waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { LONG, openBrowser, openLauncher, ROOT } from '../support/index.ts'

const DEMO = flavorCommand('demo', { widthPx: 1280, heightPx: 720 })
const DOOM = [...DEMO.with(DEMO.indexOf('-warp') + 2, '3'), '-nomonsters']
/** The third level begins that far before a door. */
const DOOR_UNITS = 172
/** Doom looks at keys and pads 35 times a second; a busy machine lets it less often. */
const HOLD_MS = 300

interface Marine {
  x: number
  y: number
  angle: number
  bullets: number
}

/** Reads a save of Doom 1.9: a header of 52 bytes, the player, the map, and then all things. */
function readMarine(save: Buffer): Marine | undefined {
  const [radius, height] = [16 << 16, 56 << 16]
  for (let at = 0; at + 136 <= save.length; at += 4) {
    const field = (offset: number): number => save.readInt32LE(at + offset)
    if (field(64) !== radius || field(68) !== height || field(132) !== 1) continue
    return { x: field(12) >> 16, y: field(16) >> 16, angle: field(32), bullets: save.readInt32LE(52 + 156) }
  }
  return undefined
}

async function saveGame(page: Page, folder: string): Promise<Marine> {
  const file = join(folder, 'doomsav0.dsg')
  await rm(file, { force: true })
  for (const key of ['F2', 'Enter', 'a', 'Enter']) await page.keyboard.press(key, { delay: HOLD_MS })
  const read = async (): Promise<Marine | undefined> => readMarine(await readFile(file).catch(() => Buffer.alloc(0)))
  return await waitFor(read, { what: 'a saved game', deadlineMs: 10_000 })
}

/** Puts a finger on a part of the pad, moves it by pixels, and keeps it there for a time. */
async function hold(page: Page, part: string, { right = 0, down = 0, ms = HOLD_MS } = {}): Promise<void> {
  const box = await page.getByLabel(part, { exact: true }).boundingBox()
  assert.ok(box, `${part} is shown`)
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2]
  const screen = await page.context().newCDPSession(page)
  await screen.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] })
  await screen.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [{ x: x + right, y: y + down }] })
  await pause(ms)
  await screen.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  // A stick that is still tilted would move through the menu that saves.
  await pause(HOLD_MS)
}

const skip = !LONG && 'npm run verify:long plays it'

test('a phone shoots, walks, opens a door and turns in the demo, by the gamepad on its screen', { skip }, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-e2e-phone-'))
  t.after(async () => await rm(folder, { recursive: true, force: true }))
  const runner = { launchCommand: [...DOOM, '-savedir', folder] }
  const spec = { flavor: 'demo', runner, display: { framerate: 30 }, gpu: { mode: 'none' } }
  const file = { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: 'phone' }, spec }
  await using room = await openLauncher(JSON.stringify(file), { HOME: folder })
  await using browser = await openBrowser()
  const page = await browser.newPage({ viewport: { width: 844, height: 390 }, hasTouch: true, isMobile: true })
  await page.goto(room.player)
  await page.locator('.play').tap()
  await page.getByLabel('Left stick').waitFor()

  // The way for input is open a moment after the pad is shown.
  const start = await saveGame(page, folder).catch(async () => await saveGame(page, folder))
  // At once: bullets lie behind the door.
  await hold(page, 'A', { ms: 1_000 })
  assert.ok((await saveGame(page, folder)).bullets < start.bullets, 'he has shot')

  const walk = async (): Promise<number> => {
    await hold(page, 'Left stick', { down: -50, ms: 3_000 })
    const { x, y } = await saveGame(page, folder)
    return Math.hypot(x - start.x, y - start.y)
  }
  const before = await walk()
  assert.ok(before > DOOR_UNITS / 2 && before < DOOR_UNITS, `the door stops him, not ${before} units from the start`)
  await hold(page, 'B')
  const behind = await walk()
  assert.ok(behind > DOOR_UNITS, `he is through the door, not ${behind} units from the start`)

  await hold(page, 'Right stick', { right: 50, ms: 800 })
  await page.screenshot({ path: `${ROOT}build/phone.png` })
  const end = await saveGame(page, folder)
  assert.ok(((end.angle - start.angle) | 0) < 0, 'he has turned to the right')
})
