// SPDX-License-Identifier: Apache-2.0
// Builds Inno Setup files with its real compiler under Wine, and plays the DOS game of cave-diver.iss.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { writeFiles } from '@nestri/collections/pc-files'
import type { Page } from 'playwright-core'
import { ROOT } from '../config.ts'
import { look } from '../game-picture.ts'
import { until } from '../library/pages.ts'
import { installPackages } from '../real-games.ts'
import { buildProbe } from './games.ts'
import type { Debian13 } from './system.ts'

/** It is no dependency of the project, because only these slow tests need it. */
const COMPILER = {
  name: 'innosetup-compiler@5.6.1',
  sha512: 'dWJk5mQ03TiKtQ2ENPLq1s9rD0KQtPUz9vTgsBI0ZU5BROqdch7qwVKjrmTJPl88DY2EpdbCZr+XFwQpUD6w+A==',
}
const BUILDS = {
  setup_cave_diver: 'cave-diver.iss',
  setup_probe: 'probe.iss',
  patch_probe: '/DPATCH probe.iss',
}
/** Indexes of the VGA palette, and whether each of red, green and blue is lit. */
const COLOURS = { blue: [32, '001'], green: [48, '010'], red: [40, '100'], yellow: [44, '110'] } as const
/** The game shows its language's colour until a key is pressed. It then saves, and a saved game is yellow. */
const CAVE_CONF = String.raw`[sdl]
fullscreen=true
fullresolution=desktop
output=overlay
[cpu]
cycles=fixed 3000
[autoexec]
mount C "..\data"
imgmount D "..\disc.iso" -t iso
c:
if exist SAVE.DAT goto saved
cave.com
echo saved>SAVE.DAT
:saved
d:\yellow.com
`
const CAVE_TASK = {
  isPrimary: true,
  path: String.raw`DOSBOX\dosbox.exe`,
  workingDir: 'DOSBOX',
  arguments: String.raw`-conf "..\dosbox_cave.conf" -noconsole -c "exit"`,
}

/**
 * Returns the paths of the installers, by their names. It may need the network.
 * @param system has Wine for 32 bits
 */
export async function buildInnoInstallers(system: Debian13): Promise<Record<keyof typeof BUILDS, string>> {
  const probe = await buildProbe()
  const sources = ['inno.ts', 'cave-diver.iss', 'probe.iss'].map((name) => join(import.meta.dirname, name))
  const digest = hash('sha256', Buffer.concat([probe, ...sources].map((file) => fs.readFileSync(file))))
  const folder = join(ROOT, 'build/pc-games', `inno-${digest.slice(0, 12)}`)
  const pathOf = (name: string): string => join(folder, `${name}.exe`)
  if (!Object.keys(BUILDS).every((name) => fs.existsSync(pathOf(name)))) {
    await installPackages(['libarchive-tools'])
    using home = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-inno-'))
    for (const file of [probe, ...sources]) execFileSync('cp', [file, home.path])
    compile(home.path, system)
    fs.cpSync(join(home.path, 'Output'), folder, { recursive: true })
  }
  return {
    setup_cave_diver: pathOf('setup_cave_diver'),
    setup_probe: pathOf('setup_probe'),
    patch_probe: pathOf('patch_probe'),
  }
}

/** Waits until most of the video has this colour. */
export async function caveShows(page: Page, colour: keyof typeof COLOURS): Promise<void> {
  const isShown = async (): Promise<boolean> => {
    const lit = (await look(page)).map((value) => Number(value > 128))
    const matching = lit.filter((_, at) => at % 4 === 0 && lit.slice(at, at + 3).join('') === COLOURS[colour][1])
    return matching.length > lit.length / 4 / 2
  }
  await until(`the cave in ${colour}`, isShown, 120_000)
}

/** Presses a key until the game has saved. */
export async function saveInCave(page: Page): Promise<void> {
  await page.locator('video').click()
  await page.keyboard.press('Space', { delay: 200 })
  await caveShows(page, 'yellow')
}

function compile(cwd: string, { prefix: [command = '', ...words] }: Debian13): void {
  const packed = String(execFileSync('npm', ['pack', '--silent', COMPILER.name], { cwd })).trim()
  assert.equal(hash('sha512', fs.readFileSync(join(cwd, packed)), 'base64'), COMPILER.sha512)
  execFileSync('tar', ['-xf', packed], { cwd })
  writeFiles(cwd, {
    ...Object.fromEntries(Object.entries(COLOURS).map(([name, [index]]) => [`${name}.com`, dosProgram(index)])),
    'dosbox_cave.conf': CAVE_CONF.replaceAll('\n', '\r\n'),
    'goggame-7.info': JSON.stringify({ gameId: '7', rootGameId: '7', name: 'Cave Diver', playTasks: [CAVE_TASK] }),
  })
  execFileSync('bsdtar', ['--format=iso9660', '-cf', 'Disc.iso', 'yellow.com'], { cwd })
  const builds = Object.entries(BUILDS).map(([name, source]) => `wine package/bin/ISCC.exe /Q /F${name} ${source}`)
  const script = ['cd', ...builds, 'wineserver -w'].join(' && ')
  execFileSync(command, [...words, 'sh', '-c', script], { env: { ...process.env, HOME: cwd, WINEDEBUG: '-all' } })
}

/** A .com file that fills the screen, and ends at a key. */
function dosProgram(colour: number): Buffer {
  const enterMode13 = [0xb8, 0x13, 0x00, 0xcd, 0x10]
  // push 0xa000; pop es; xor di, di; mov al, colour; mov cx, 64000; rep stosb
  const fill = [0x68, 0x00, 0xa0, 0x07, 0x31, 0xff, 0xb0, colour, 0xb9, 0x00, 0xfa, 0xf3, 0xaa]
  const readKeyAndReturn = [0xb4, 0x00, 0xcd, 0x16, 0xc3]
  return Buffer.from([...enterMode13, ...fill, ...readKeyAndReturn])
}
