// SPDX-License-Identifier: Apache-2.0
// Found games that need more than their own file, started in the sandbox.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { LONG } from '../support/index.ts'
import { appImageOf } from '../support/launchers/app-image.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  newFriend,
  PAD,
  padClick,
  pressPlay,
  sees,
  showsGame,
  signIn,
  tap,
  until,
} from '../support/library/pages.ts'
import { installPackages } from '../support/real-games.ts'

const skip = !LONG && 'it runs in npm run verify:long'

function put(path: string, content: string | Buffer): string {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content, { mode: 0o755 })
  return path
}

/** Our own BIOS for the Famicom Disk System. It shows red, and green once A or B was pressed. */
function diskBios(): Buffer {
  const bios = Buffer.alloc(8_192)
  const program = {
    chooseRed: '78a216',
    awaitFrame: '2c022010fb',
    readButtons: 'a9018d1640a9008d1640ad16400d16402901',
    chooseGreenIfPressed: 'f002a22a',
    setBackdrop: 'a93f8d0620a9008d06208e07208d06208d0620',
    repeat: '4c03e0',
  }
  bios.write(Object.values(program).join(''), 'hex')
  bios.write('00e000e000e0', bios.length - 6, 'hex')
  return bios
}

async function redMinusGreen(page: Page): Promise<number> {
  return await page.locator('#video').evaluate((video: HTMLVideoElement) => {
    const context = new OffscreenCanvas(9, 9).getContext('2d')
    context?.drawImage(video, 0, 0, 9, 9)
    const [red = 0, green = 0] = context?.getImageData(4, 4, 1, 1).data ?? []
    return red - green
  })
}

test('the host reads which BIOS is missing and adds it, and a friend plays the ROM by gamepad alone', {
  skip,
}, async () => {
  await installPackages(['retroarch', 'libretro-nestopia'])
  const disk = Buffer.alloc(65_516)
  disk.write('FDS\x1a\x01')
  disk.write('\x01*NINTENDO-HVC*', 16)
  await using site = await openMachineSite({
    games: [],
    prepare: (home) => void put(join(home, 'Emulation/roms/fds/Disk Quest (Japan).fds'), disk),
  })
  const host = await signIn(site.browser, site.hostLink)
  await click(host, 'Host', 'Games')
  await sees(host, 'needs the BIOS file disksys.rom')
  put(join(site.home, 'Emulation/bios/DISKSYS.ROM'), diskBios())
  await host.getByText('needs the BIOS file').first().waitFor({ state: 'detached', timeout: 90_000 })
  await click(host, /^Share/, 'Share')
  const friend = await newFriend(host, 'Ada')
  await padClick(friend, /Disk Quest/)
  await padClick(friend, 'Play')
  await showsGame(friend)
  await until('the red of the BIOS', async () => (await redMinusGreen(friend)) > 60)
  await until('its green after a press', async () => {
    await tap(friend, PAD.a)
    return (await redMinusGreen(friend)) < -60
  })
})

/** Copies the data beside it into the player's home, and opens a window. */
const SCRIPT = '#!/bin/sh\ncp "$(dirname "$0")/level" ~/seen\nexec xterm\n'
const JAVA = `public class Game { public static void main(String[] args) throws Exception {
  var jar = java.nio.file.Path.of(System.getProperty("java.class.path"));
  new ProcessBuilder(jar.resolveSibling("AppRun").toString()).start().waitFor();
} }`

/** Each builds a game from a folder, and returns its menu entry's command. */
const WRAPPED: Record<string, (folder: string) => Promise<string> | string> = {
  env: (folder) => `env SDL_VIDEODRIVER=x11 "${folder}/AppRun"`,
  'sh -c': () => `sh -c "cd ~/'My Games' && ./AppRun"`,
  'java -jar': async (cwd) => {
    await installPackages(['default-jdk-headless'])
    execFileSync('javac', [put(join(cwd, 'Game.java'), JAVA)])
    execFileSync('jar', ['cfe', 'game.jar', 'Game', 'Game.class'], { cwd })
    return `java -jar "${cwd}/game.jar"`
  },
  'an AppImage': async (folder) => put(join(folder, '../Downloads/Game.AppImage'), await appImageOf(folder)),
}

for (const [kind, build] of Object.entries(WRAPPED)) {
  test(`a menu entry with ${kind} starts in the sandbox and finds its data`, { skip }, async () => {
    await installPackages(['xterm'])
    const prepare = async (home: string): Promise<void> => {
      put(join(home, 'My Games/level'), kind)
      const exec = await build(dirname(put(join(home, 'My Games/AppRun'), SCRIPT)))
      put(join(home, 'applications/game.desktop'), `[Desktop Entry]\nName=Wrapped\nCategories=Game;\nExec=${exec}\n`)
    }
    await using site = await openMachineSite({ games: [], prepare })
    const host = await signIn(site.browser, site.hostLink)
    await click(host, 'Host', 'Games', /^Share/, 'Share')
    const friend = await newFriend(host, 'Ada')
    await pressPlay(friend, /Wrapped/)
    const seen = join(site.home, '.local/share/nestri/homes/ada/seen')
    await until("the game's data", async () => existsSync(seen) && readFileSync(seen, 'utf8') === kind)
    assert.ok(site.launcher().lines.some((line) => line.includes('sandbox: network')))
  })
}
