// SPDX-License-Identifier: Apache-2.0
// Multitaps and discs from Windows, with the cores of our image. It runs on one machine and on a cluster.

import assert from 'node:assert/strict'
import { fourPlayersNesRom } from '@nestri/testing/roms'
import type { Page } from 'playwright-core'
import { inMenu } from '../library/phones.ts'
import { click, command, until } from '../library/pages.ts'
import { play } from '../library/rom-play.ts'
import type { Site } from '../library/site.ts'
import { blocksOf, movedBetween } from '../library/two-blocks.ts'
import { figuresOfGamepads } from './four-gamepads.ts'
import { FIGURES, fourPlayersBios } from './four-players.ts'
import { cueSheet, discBios, discShown, discTrack } from './two-discs.ts'

export interface RomScene {
  site: Site
  /** A host's. */
  page: Page
  /** The id of the game with this title, once the page can play it. */
  idOf: (title: string) => Promise<string>
  /** As the host does it there. It resolves when the next session gets them. */
  setSeats: (title: string, seats: number) => Promise<void>
}

const crlf = (text: string): string => text.replaceAll('\n', '\r\n')
const biosIn = (folder: string, bios: Buffer): Record<string, Buffer> =>
  Object.fromEntries([0, 1, 2].map((region) => [`${folder}/bios/scph550${region}.bin`, bios]))

/** By their paths in a collection. `Saga.m3u` names its second disc first. */
export const JOURNEY_FILES: Record<string, string | Buffer> = {
  'nes/Kart.nes': fourPlayersNesRom(),
  'ps1/Party.cue': cueSheet('Party.bin'),
  'ps1/Party.bin': discTrack(1),
  ...biosIn('ps1', fourPlayersBios()),
  'psx/Saga.m3u': Buffer.from(crlf('\ufeff"discs\\SAGÉ 2.CUE"|Finale\nDiscs\\Saga 1.cue\n'), 'utf16le'),
  'psx/Discs/Saga 1.cue': cueSheet('Saga 1.bin'),
  'psx/Discs/Saga 1.bin': discTrack(1),
  'psx/Discs/Sagé 2.cue': Buffer.from(crlf(cueSheet('C:\\Rips\\sagé 2.BIN')), 'latin1'),
  'psx/Discs/Sagé 2.bin': discTrack(2),
  ...biosIn('psx', discBios()),
}

export async function endSession({ page, site }: RomScene): Promise<void> {
  await command(page, 'end', {})
  await until('the end of the room', async () => (await site.countRooms()) === 0)
}

/** Continues the game, and expects that exactly so many gamepads each move their own figure. */
export async function expectPlayers(scene: RomScene, title: string, count: number): Promise<void> {
  await play(scene.page, await scene.idOf(title), false)
  assert.deepEqual(
    await figuresOfGamepads(scene.page, count),
    FIGURES.map((figure, player) => (player < count ? [figure] : [])),
  )
}

/**
 * A game without a count of players gets its multitap when the host sets four seats, and loses it again.
 * @param plain the players that the game reads without it
 */
export async function followsSeats(scene: RomScene, title: string, plain: number = 2): Promise<void> {
  await expectPlayers(scene, title, plain)
  const before = await blocksOf(scene.page)
  await endSession(scene)
  await scene.setSeats(title, 4)
  await play(scene.page, await scene.idOf(title), false)
  await until('the figures where they were', async () => movedBetween(before, await blocksOf(scene.page)).length === 0)
  assert.deepEqual((await figuresOfGamepads(scene.page)).flat(), FIGURES)
  await endSession(scene)
  await scene.setSeats(title, 2)
  await expectPlayers(scene, title, plain)
  await endSession(scene)
}

/** The playlist keeps the order of its discs, and its saves have its own name. */
export async function playsWindowsSheets(scene: RomScene): Promise<void> {
  const { page, site } = scene
  const start = async (): Promise<void> => {
    await play(page, await scene.idOf('Saga'), false)
    await until('the second disc', async () => (await discShown(page)) === 2)
  }
  await start()
  await endSession(scene)
  // A cluster shows a home only during a session.
  await start()
  const find = 'cd .config/retroarch; find saves states -name "Sag*.srm" -o -name "Sag*.state.auto"'
  // RetroArch 1.20 also sorts them by core.
  const saves = (await site.inHome('host', find)).replaceAll('/Mednafen PSX/', '/')
  assert.equal(saves, 'saves/psx/Saga.srm\nstates/psx/Saga.state.auto')
  await inMenu(page)
  await click(page, 'Save and load', 'Insert disc 2')
  await until('the first disc', async () => (await discShown(page)) === 1)
  await endSession(scene)
}
