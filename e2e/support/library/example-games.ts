// SPDX-License-Identifier: Apache-2.0
// Plays each game of examples/games from its first screen, and checks its video and its files for the result.

import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { comesToRest, difference, happens, look } from '../game-picture.ts'
import { holdUntil, press, pressUntil } from './controller.ts'
import type { Controller } from './controller.ts'
import { until } from './pages.ts'

/** Fractions of the video. */
type Area = readonly [left: number, top: number, width: number, height: number]
/** Whether a shell's line succeeds in the player's home. */
type HomeCheck = (line: string) => Promise<boolean>

const COLOURS = {
  red: (r, g, b) => r > 120 && g < 70 && b < 70,
  blue: (r, g, b) => b > 120 && r < 70 && g < 70,
  yellow: (r, g, b) => r > 140 && g > 100 && b < 90,
  beige: (r, g, b) => r > 190 && g > 150 && b > 110 && r > b + 25,
  white: (r, g, b) => r > 130 && g > 130 && b > 130,
} satisfies Record<string, (r: number, g: number, b: number) => boolean>
/** Less may be noise. */
const VISIBLE_SHARE = 0.01

async function shows(page: Page, colour: keyof typeof COLOURS, area: Area, share = VISIBLE_SHARE): Promise<boolean> {
  const rgba = await look(page, area)
  const matches = rgba.filter((r, at) => at % 4 === 0 && COLOURS[colour](r, rgba[at + 1] ?? 0, rgba[at + 2] ?? 0))
  return matches.length / (rgba.length / 4) > share
}

/** Returns a check of whether the area has changed since this call. */
async function watch(page: Page, area: Area, share = 0.05): Promise<() => Promise<boolean>> {
  const before = await look(page, area)
  return async () => difference(before, await look(page, area)) > share
}

const BLOBS = {
  blue: { start: 0.2, wall: 0, way: -1 },
  red: { start: 0.7, wall: 0.9, way: 1 },
} as const

/** Whether the page's video shows that blob there. */
export async function blobStandsAt(page: Page, colour: keyof typeof BLOBS, place: 'start' | 'wall'): Promise<boolean> {
  return await shows(page, colour, [BLOBS[colour][place], 0.75, 0.1, 0.08])
}

/** Walks a blob from its starting place to its wall, and jumps there. */
export async function moveBlob(player: Controller, colour: keyof typeof BLOBS): Promise<void> {
  const { page } = player
  await until(`the ${colour} blob at its start`, async () => await blobStandsAt(page, colour, 'start'))
  await holdUntil(player, BLOBS[colour].way, 'the wall', async () => await blobStandsAt(page, colour, 'wall'))
  await holdUntil(player, 'A', 'a jump', async () => !(await blobStandsAt(page, colour, 'wall')))
}

/** Chooses Start in Blobby's menu. It follows the highlight, because a slow machine loses or repeats presses. */
export async function startMatch(page: Page, pressButton: (button: 'Down' | 'A') => Promise<void>): Promise<void> {
  const hasMenuAt = async (left: number): Promise<number | false> =>
    (await shows(page, 'white', [left, 0.5, 0.12, 0.04])) && left
  // Debian 12's version has the menu on the right.
  const left = await until('the menu', async () => (await hasMenuAt(0.04)) || (await hasMenuAt(0.54)))
  const menu: Area = [left, 0.5, 0.12, 0.45]
  const isOnStart = async (): Promise<boolean> => {
    const hasMoved = await watch(page, menu, VISIBLE_SHARE)
    await pressButton('Down')
    await happens(hasMoved)
    await comesToRest(page, menu, VISIBLE_SHARE)
    return await shows(page, 'white', [left, 0.633, 0.12, 0.04], 0.09)
  }
  await until('the highlight on Start', isOnStart)
  await pressButton('A')
}

async function playBlobby(player: Controller): Promise<void> {
  await startMatch(player.page, async (button) => await press(player, button))
  await moveBlob(player, 'blue')
  assert.ok(await blobStandsAt(player.page, 'red', 'start'), 'the other blob has not moved')
}

async function playFreedoom(player: Controller): Promise<void> {
  const { page } = player
  const bullets: Area = [0.05, 0.85, 0.09, 0.09]
  await until('the status bar', async () => await shows(page, 'red', bullets))
  await holdUntil(player, 'A', 'fewer bullets', await watch(page, bullets))
  await holdUntil(player, 1, 'a step aside', await watch(page, [0.04, 0.15, 0.2, 0.4]))
}

async function playKobo(player: Controller, inHome: HomeCheck): Promise<void> {
  const showsText = async (): Promise<boolean> => await shows(player.page, 'yellow', [0.2, 0.15, 0.4, 0.6])
  await pressUntil(player, 'A', 'a profile', async () => await inHome('test -s .kobo-scores/A.*'))
  await pressUntil(player, 'A', 'the flight', async () => !(await showsText()))
  // A busy game can miss one short turn.
  await until('shots to the left', async () => {
    await press(player, -1)
    await player.set('A', true)
    const isLeft = await happens(async () => await shows(player.page, 'blue', [0.1, 0.49, 0.25, 0.02]))
    await player.set('A', false)
    return isLeft
  })
  // Abort Current Game, and Yes. The profile then gets a chunk with the game's result.
  await press(player, 'B', 'Down', 'Down', 'A', 'Up', 'A')
  await until('the result', async () => await inHome('grep -q HISC .kobo-scores/A.*'), 10_000)
}

/** Whether the video shows the red bricks of LBreakoutHD's first level. */
export async function showsFirstLevel(page: Page): Promise<boolean> {
  return await shows(page, 'red', [0.1, 0.56, 0.2, 0.04])
}

async function playLBreakout(player: Controller, inHome: HomeCheck): Promise<void> {
  const { page } = player
  await pressUntil(player, 'A', 'the first level', async () => await showsFirstLevel(page))
  await holdUntil(
    player,
    -1,
    'the paddle at the wall',
    async () => await shows(page, 'beige', [0.06, 0.92, 0.04, 0.03]),
  )
  await pressUntil(player, 'A', 'points', await watch(page, [0.83, 0.65, 0.05, 0.04]))
  await until(
    'a saved game with points',
    async () => {
      await press(player, 'B', 'Y')
      return await inHome('grep -q "score=[1-9]" .lbreakouthd/lbreakouthd.sav')
    },
    20_000,
  )
}

/** By title. Each rejects unless the game does what its player asks. */
export const EXAMPLE_GAMES: Readonly<Record<string, (player: Controller, inHome: HomeCheck) => Promise<void>>> = {
  'Blobby Volley 2': playBlobby,
  Freedoom: playFreedoom,
  'Kobo Deluxe': playKobo,
  LBreakoutHD: playLBreakout,
}
