// SPDX-License-Identifier: Apache-2.0
// An ordinary user tidies a collection. Each session of the real RetroArch sees only its own ROM.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { TestLibrary } from '../sandbox/support/library.ts'
import { enterTestMachine, HostUser, whileRunning } from '../sandbox/support/machine.ts'
import { LONG } from '../support/config.ts'

const skip = LONG ? enterTestMachine(import.meta.url) : 'runs with npm run verify:long'
const VIDEO = { widthPixels: 320, heightPixels: 240, framerate: 5 }

/** It adds 1 to its save whenever it boots. */
function cartridge(name: string): Buffer {
  return Buffer.alloc(32_768)
    .fill('00c35001', 0x100, 0x104, 'hex')
    .fill('030002', 0x147, 0x14a, 'hex')
    .fill('f33e0aea00002100a03418fe', 0x150, 0x15c, 'hex')
    .fill(name, 0x1000)
}

/** Plays a ROM in a newly started library until its save has counted `boots`, and returns the count at the end. */
async function play(user: HostUser, name: string, boots: number, until = '"step":"ready"'): Promise<number> {
  const library = await TestLibrary.open(user)
  await using launcher = library.launcher
  const key = `ROMs\n${user.home}/roms/gb/${name}`
  const game = `found-${hash('sha256', key).slice(0, 12)}`
  const startMs = Date.now()
  const share = async () => await library.send('host', 'share', { games: [game], isShared: true, groups: [] })
  await whileRunning(launcher, 'the ROM', async () => (await share()).code === undefined)
  assert.deepEqual(await library.send('host', 'play', { game, fresh: true, video: VIDEO }), {})
  const saves = `${user.home}/.local/share/nestri/homes/host/.config/retroarch/saves/**/*.srm`
  const written = () => globSync(saves).find((file) => statSync(file).mtimeMs > startMs)
  const isReady = async () => JSON.stringify(await library.view('state')).includes(until)
  const counted = () => (readFileSync(written() ?? '').at(0) ?? Number.NaN) + 1
  // An inherited save is written before the game has booted.
  const hasBooted = async () => (await isReady()) && written() !== undefined && counted() === boots
  await whileRunning(launcher, `boot ${boots} of ${name}`, hasBooted)
  await launcher[Symbol.asyncDispose]()
  return counted()
}

test('a save follows its renamed and packed ROM, and a hidden namesake keeps its own', { skip }, async () => {
  await using user = new HostUser()
  user.put('roms/gb/Tennis.gb', cartridge('one'))
  user.put('other.gb', cartridge('two'))
  user.put('extra', '')
  // With two members, an archive is as unreadable to the runner as a converted disc.
  const zip = 'python3 -m zipfile -c'
  for (const [change, name, count] of [
    [':', 'Tennis.gb', 1],
    [`${zip} Tennis.zip ../../other.gb ../../extra`, 'Tennis.zip', 1],
    ['mv Tennis.gb Court.gb', 'Court.gb', 2],
    [`${zip} Court.zip Court.gb ../../extra; rm Court.gb`, 'Court.zip', 3],
  ] as const) {
    execFileSync('sh', ['-ec', change], { cwd: join(user.home, 'roms/gb') })
    assert.equal(await play(user, name, count), count, change)
  }
})

test('a found ROM pauses without a player, and saves its state when it is ended then', { skip }, async () => {
  await using user = new HostUser()
  user.put('roms/gb/Tennis.gb', cartridge('one'))
  assert.equal(await play(user, 'Tennis.gb', 1, '"isPaused":true,"pauseSeconds":3600'), 1)
  const settings = `${user.home}/.local/share/nestri/homes/host/.config/retroarch/retroarch.cfg`
  assert.match(readFileSync(settings, 'utf8'), /^autosave_interval = "1"$/m)
  const states = globSync(`${user.home}/.local/share/nestri/homes/host/.config/retroarch/**/*.state.auto`)
  assert.deepEqual(
    states.map((file) => statSync(file).size > 0),
    [true],
  )
})
