// SPDX-License-Identifier: Apache-2.0
// Each seat of a found ROM controls a player, and discs from Windows play, with Debian's RetroArch on this machine.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, afterEach, test } from 'node:test'
import { fourPlayersMegaDriveRom, fourPlayersSnesRom, putNonFreeCore } from '@nestri/testing/roms'
import { putFile } from '../support/cluster/rom-volume.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, inspect, sees, signIn, until, urlOf } from '../support/library/pages.ts'
import { installPackages } from '../support/real-games.ts'
import { endSession, expectPlayers, followsSeats, JOURNEY_FILES, playsWindowsSheets } from '../support/roms/journey.ts'
import type { RomScene } from '../support/roms/journey.ts'

const TIMEOUT = { timeout: 400_000 }
const forFour = (file: string): string =>
  `<gameList><game><path>./${file}</path><players>1-4</players></game></gameList>`
const FILES = {
  ...JOURNEY_FILES,
  'snes/Bombs.sfc': fourPlayersSnesRom(),
  'snes/gamelist.xml': forFour('Bombs.sfc'),
  'megadrive/Team.gen': fourPlayersMegaDriveRom(),
  'megadrive/gamelist.xml': forFour('Team.gen'),
}

await installPackages(['retroarch', 'libretro-core-info', 'libretro-nestopia', 'libretro-beetle-psx'])
const site = await openMachineSite({
  games: [],
  prepare: async (home) => {
    for (const [path, content] of Object.entries(FILES)) await putFile(join(home, 'ROMs'), path, content)
    for (const core of ['snes9x', 'genesis_plus_gx'] as const) await putNonFreeCore(home, core)
  },
})
after(async () => await site[Symbol.asyncDispose]())
const page = await signIn(site.browser, site.hostLink)
const found = async (text: string) =>
  await until(text, async () => (await command(page, 'search-games', { text, system: '', state: 'all' })).games[0])
const scene: RomScene = {
  site,
  page,
  idOf: async (title) => {
    const { id } = await found(title)
    await command(page, 'share', { games: [id], isShared: true, groups: [] })
    return id
  },
  setSeats: async (title, seats) => void (await command(page, 'edit-game', { game: (await found(title)).id, seats })),
}
afterEach(async () => await endSession(scene))

for (const [system, title] of Object.entries({ SNES: 'Bombs', 'Mega Drive': 'Team' }))
  test(`four players of a ${system} game for four each move their own figure`, TIMEOUT, async () => {
    assert.equal((await found(title)).seats, 4)
    await expectPlayers(scene, title, 4)
  })

test("a player's remap of one button does not unplug the multitap, and stays as it was", TIMEOUT, async () => {
  const home = join(site.home, '.local/share/nestri/homes/host')
  const remap = '.config/retroarch/config/remaps/Snes9x/Snes9x.rmp'
  await putFile(
    home,
    remap,
    'input_libretro_device_p1 = "1"\ninput_libretro_device_p2 = "1"\ninput_player1_btn_a = "0"\n',
  )
  await expectPlayers(scene, 'Bombs', 4)
  await endSession(scene)
  assert.match(
    await readFile(join(home, remap), 'utf8'),
    /^input_libretro_device_p2 = "1"$[^]*^input_player1_btn_a = "0"$/m,
  )
})

test('the Four Score of a NES game follows its seats', TIMEOUT, async () => {
  assert.partialDeepStrictEqual(await found('Kart'), { seats: 2, hasUnknownPlayers: true })
  await followsSeats(scene, 'Kart')
  assert.equal((await found('Kart')).hasUnknownPlayers, undefined)
})

test("a PlayStation's multitap follows its seats", TIMEOUT, async () => await followsSeats(scene, 'Party', 1))

test('Edit says what more seats do', TIMEOUT, async () => {
  await scene.idOf('Kart')
  await page.goto(urlOf(page))
  await page.locator('.tile', { hasText: 'Kart' }).first().click()
  await click(page, 'More', /^Edit/)
  await sees(page, 'plug in its multitap')
  await inspect(page, 'edit-seats')
})

test('a playlist and a cue sheet from Windows play, and stay as they are', TIMEOUT, async () => {
  await playsWindowsSheets(scene)
  for (const [path, content] of Object.entries(FILES))
    assert.ok(Buffer.from(content).equals(await readFile(join(site.home, 'ROMs', path))), path)
})
