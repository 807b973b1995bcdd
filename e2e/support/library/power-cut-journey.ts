// SPDX-License-Identifier: Apache-2.0
// A ROM without a battery is played and killed, and continues where it was. The decoded picture shows its position.

import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { difference, look } from '../game-picture.ts'
import { pressGamepad } from '../gamepad.ts'
import { command, inspect, PAD, sees, until, urlOf } from './pages.ts'
import { play } from './rom-play.ts'

/** The dark bar of `walkingRom` is 7 of 20 tiles wide, so a move by two tiles changes a fifth of the picture. */
const SHARE = { same: 0.02, moved: 0.15 }
const STILL_MS = 700
/** The promise of docs/retroarch.md. */
const MAX_LOST_MS = 120_000

export interface PowerCutScene {
  page: Page
  game: string
  /** Kills every process of the session without warning, and returns when the library takes a new Play. */
  cutPower: () => Promise<void>
}

/** Walks until the bar is elsewhere and in full view, and returns that picture. */
export async function walk(page: Page): Promise<number[]> {
  const still = async (): Promise<number[] | undefined> => {
    const first = await look(page)
    await page.waitForTimeout(STILL_MS)
    return difference(first, []) > 0.3 && difference(first, await look(page)) < SHARE.same ? first : undefined
  }
  const start = await until('a still game', still)
  return await until('another position', async () => {
    await pressGamepad(page, PAD.a, true)
    await page.waitForTimeout(200)
    await pressGamepad(page, PAD.a, false)
    const now = await until('a still game', still)
    return difference(start, now) > SHARE.moved && now
  })
}

/** Plays, walks and leaves. Returns the position when the game has paused. */
export async function walkAndPause(
  { page, game }: PowerCutScene,
  beforeLeaving?: () => Promise<void>,
): Promise<number[]> {
  await play(page, game, false)
  const position = await walk(page)
  await beforeLeaving?.()
  await page.goto(urlOf(page))
  await sees(page, 'Paused')
  return position
}

/** Presses Play, and asserts that the game is at `position` and that the player reads why. Leaves it running. */
export async function continuesAt({ page, game }: PowerCutScene, position: number[]): Promise<void> {
  await play(page, game, false)
  await sees(page, /The last session was interrupted\. The game continues from .*\d:\d\d/)
  await showsPosition(page, position)
}

export async function showsPosition(page: Page, position: number[]): Promise<void> {
  await until('the same position', async () => difference(position, await look(page)) < SHARE.same)
}

/** A kill during a pause loses nothing, also if RetroArch's menu was open. */
export async function survivesPause(scene: PowerCutScene): Promise<void> {
  const { page } = scene
  const position = await walkAndPause(scene, async () => {
    const game = await look(page)
    await page.keyboard.press('F1', { delay: 200 })
    await until("RetroArch's menu", async () => difference(game, await look(page)) > 0.4)
  })
  await scene.cutPower()
  await continuesAt(scene, position)
  await inspect(page, 'resumed', { desktop: { width: 960, height: 540 } })
}

/** A kill during play loses at most two minutes. The game must be running. */
export async function survivesPlay(scene: PowerCutScene): Promise<void> {
  const position = await walk(scene.page)
  await scene.page.waitForTimeout(MAX_LOST_MS)
  await scene.cutPower()
  await continuesAt(scene, position)
  assert.equal((await command(scene.page, 'end', {})).code, undefined)
}
