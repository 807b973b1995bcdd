// SPDX-License-Identifier: Apache-2.0
// Multitaps and sheets from Windows work with the RetroArch of Debian 13, which the images have. The cores are this
// machine's.

import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { chmod, copyFile, mkdir, mkdtempDisposable } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { after, test } from 'node:test'
import { fourPlayersSnesRom, nonFreeCore } from '@nestri/testing/roms'
import type { Page } from 'playwright-core'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { putFile } from '../support/cluster/rom-volume.ts'
import { showsPicture } from '../support/game-picture.ts'
import {
  openBrowser,
  openPage,
  openRelay,
  roomIsLive,
  ROOT,
  runnerEnv,
  SMALL_WINDOW,
  startOursInDebian13,
} from '../support/index.ts'
import { until } from '../support/library/pages.ts'
import { installPackages } from '../support/real-games.ts'
import { figuresOfGamepads } from '../support/roms/four-gamepads.ts'
import { FIGURES } from '../support/roms/four-players.ts'
import { JOURNEY_FILES } from '../support/roms/journey.ts'
import { discShown } from '../support/roms/two-discs.ts'

const ROOM = 'rom'
const skip = process.getuid?.() !== 0 && 'only root can mount the system of the image'

// That system sees only the clone.
await mkdir(join(ROOT, 'build'), { recursive: true })
const folder = await mkdtempDisposable(join(ROOT, 'build', 'rom-'))
after(async () => await folder.remove())
const inside = (path: string): string => join(folder.path.replace(ROOT, `${PROJECT}/`), path)

async function coreFile(core: string): Promise<string> {
  if (core === 'snes9x') return await nonFreeCore(core)
  await installPackages(['libretro-nestopia', 'libretro-beetle-psx'])
  // The PlayStation's core needs it, and that system lacks it.
  for (const library of globSync('/usr/lib/{,*-linux-gnu/}libtrio.so.2'))
    await copyFile(library, join(folder.path, basename(library)))
  return globSync(`/usr/lib/*/libretro/${core}_libretro.so`)[0] ?? assert.fail(`no core ${core}`)
}

/** Starts a room with four seats, and gives `check` its first player's page. */
async function inRoom(core: string, rom: string, check: (page: Page) => Promise<void>): Promise<void> {
  await chmod(folder.path, 0o755)
  for (const [path, content] of Object.entries({ ...JOURNEY_FILES, 'snes/Bombs.sfc': fourPlayersSnesRom() }))
    await putFile(folder.path, path, content)
  await copyFile(await coreFile(core), join(folder.path, `${core}_libretro.so`))
  const bios = [0, 1, 2].map((region) => `scph550${region}.bin`)
  const env = {
    RESOLUTION: '512x448',
    NESTRI_CAPTURE: 'x11',
    NESTRI_FLAVOR: 'retroarch',
    NESTRI_SEATS: '4',
    NESTRI_LAUNCH_CMD: `env LD_LIBRARY_PATH=${inside('')} retroarch --fullscreen -L ${inside(`${core}_libretro.so`)} ${inside(rom)}`,
    RETROARCH_BIOS_FILES: JSON.stringify(
      Object.fromEntries(bios.map((name) => [name, inside(`${rom}/../bios/${name}`)])),
    ),
  }
  await using relay = await openRelay()
  await using runner = await startOursInDebian13(
    'streamer/src/runner/main.ts',
    await runnerEnv(relay, { room: ROOM, env }),
  )
  await roomIsLive(relay, ROOM, runner, 60_000)
  await using browser = await openBrowser()
  const page = await openPage(browser, await relay.link(ROOM, 'player'), SMALL_WINDOW)
  try {
    await showsPicture(page, 60_000)
    await check(page)
  } catch (cause) {
    throw new Error(runner.lines.slice(-30).join('\n'), { cause })
  }
}

for (const [core, rom] of Object.entries({
  snes9x: 'snes/Bombs.sfc',
  nestopia: 'nes/Kart.nes',
  mednafen_psx: 'ps1/Party.cue',
}))
  test(`four players each move their own figure with ${core}`, { skip }, async () => {
    await inRoom(core, rom, async (page) => assert.deepEqual((await figuresOfGamepads(page)).flat(), FIGURES))
  })

test('a playlist and a cue sheet from Windows play', { skip }, async () => {
  await inRoom('mednafen_psx', 'psx/Saga.m3u', async (page) => {
    await until('the second disc', async () => (await discShown(page)) === 2)
  })
})
