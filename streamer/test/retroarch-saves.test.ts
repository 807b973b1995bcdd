// SPDX-License-Identifier: Apache-2.0
// The real RetroArch, without a screen, runs cartridges that count their starts in their battery memory.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { prepareLaunch } from '../src/runner/launcher/launcher.ts'

const HEADLESS = ['video', 'audio', 'input', 'input_joypad', 'menu'].map((name) => `${name}_driver = "null"\n`).join('')
const CONFIG = '.config/retroarch'
let root: string
let home: string
let warnings: string[]

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'nestri-retroarch-'))
  home = join(root, 'home')
  mkdirSync(home)
  warnings = []
})
afterEach(() => rmSync(root, { recursive: true }))

function write(file: string, content: string | Buffer): string {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, content)
  return file
}

/** Writes a Game Boy or NES cartridge that adds 1 to the first byte of its save. No two have the same content. */
function aRom(path: string): string {
  const rom = Buffer.alloc(32_768)
  rom.write(path, 0x1000)
  if (path.endsWith('.nes')) {
    // An iNES header with a battery; inc $6000, then loop; the reset vector.
    rom.write('4e45531a01010200' + '00'.repeat(8) + 'ee00604c03c0', 'hex')
    rom.writeUInt16LE(0xc000, 16 + 0x3ffc)
  } else {
    rom.write('00c35001ceed6666cc0d000b', 0x100, 'hex')
    rom.set([3, 0, 2], 0x147)
    // Enable the memory, inc ($a000), then loop.
    rom.write('f33e0aea00002100a03418fe', 0x150, 'hex')
  }
  return write(join(root, path), rom)
}

const commandFor = (rom: string): string[] => ['retroarch', '-L', rom.endsWith('.nes') ? 'nestopia' : 'gambatte', rom]

async function prepare(launchCommand: string[]): Promise<readonly string[]> {
  await using launch = await prepareLaunch({
    settings: {
      flavor: 'retroarch',
      launchCommand,
      allowSandbox: false,
      acceptSteamLicense: false,
      libraryFolder: join(root, 'roms'),
      pauseWithoutPlayers: false,
      workingDirectory: '',
    },
    gameEnv: { HOME: home },
    serviceEnv: {},
    gamepadEnv: {},
    folder: root,
    gpu: undefined,
    warn: (message) => warnings.push(message),
  })
  return launch.command
}

/** Runs a few frames, and returns the Game Boy's count: its new memory holds 255. */
function run([program = '', ...args]: readonly string[]): number {
  const extra = write(join(root, 'test.cfg'), `${HEADLESS}savestate_auto_save = "true"\n`)
  execFileSync(program, ['--appendconfig', extra, '--max-frames=30', ...args], {
    env: { HOME: home, PATH: '/usr/bin' },
    cwd: home,
    timeout: 30_000,
    stdio: 'pipe',
  })
  const [newest = ''] = found('*.srm').sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)
  return (readFileSync(newest).readUInt8() + 1) % 256
}

const found = (name: string): string[] => globSync(`${home}/${CONFIG}/{saves,states}/**/${name}`)
const play = async (rom: string): Promise<number> => run(await prepare(commandFor(rom)))

test('ROMs of the same name keep their own saves and states', async () => {
  const roms = ['roms/gb/Tennis (USA).gb', 'roms/gb/Tennis (USA).gbc', 'roms/hacks/gb/Tennis (USA).gb'].map(aRom)
  for (const count of [1, 2]) {
    for (const rom of roms) assert.equal(await play(rom), count, rom)
    await play(aRom('roms/nes/Tennis (USA).nes'))
  }
  assert.deepEqual([found('*.srm').length, found('*.state.auto').length, warnings], [4, 4, []])
})

for (const byCore of [false, true]) {
  test(`older saves, states and memory cards are found${byCore ? ', if they were sorted by core' : ''}`, async () => {
    const [rom, other] = [aRom('roms/gb/Tennis v1.1.gb'), aRom('roms/gb/Golf.gb')]
    write(
      join(home, CONFIG, 'retroarch.cfg'),
      `${readFileSync('/etc/retroarch.cfg', 'utf8')}\nsort_savefiles_enable = "${byCore}"\n`,
    )
    for (const one of [rom, other]) run(commandFor(one))
    // Whatever was played is in the history, but only for the last 200 games.
    rmSync(join(home, CONFIG, 'content_history.lpl'), { force: true })
    write(join(home, CONFIG, 'saves/card.mcd'), 'shared')
    await prepare(['retroarch'])
    assert.deepEqual([found('*.state.auto').length, found('card.mcd').length], [4, 2])
    assert.deepEqual([run(commandFor(other)), await play(rom), await play(rom)], [2, 2, 3])
    assert.deepEqual([found('*.state.auto').length, warnings], [4, []])
    rmSync(join(home, CONFIG, 'saves/gb'), { recursive: true })
    assert.equal(await play(rom), 1, 'a deleted save came back')
  })
}

test('in the menu, a ROM outside the ROM folder finds its older save by the history', async () => {
  const rom = aRom('elsewhere/Tennis.gb')
  run(commandFor(rom))
  await prepare(['retroarch'])
  assert.equal(run(commandFor(rom)), 2)
})

test('ROMs that the runner was not told of, as in the menu, are told apart by folder and core', async () => {
  await prepare(['retroarch', '--fullscreen'])
  for (const path of ['roms/Tennis.gb', 'roms/Tennis.nes', 'roms/hacks/Tennis.gb']) run(commandFor(aRom(path)))
  assert.deepEqual([found('*.srm').length, found('*.state.auto').length], [3, 3])
})

test('a ROM keeps its save when its folder is renamed, and when it is patched', async () => {
  await play(aRom('roms/gb/Tennis.gb'))
  for (const [from, to, count] of [
    ['gb', 'gbc', 2],
    ['gbc', 'Game Boy', 3],
  ] as const) {
    renameSync(join(root, 'roms', from), join(root, 'roms', to))
    assert.equal(await play(join(root, 'roms', to, 'Tennis.gb')), count)
  }
  assert.equal(await play(aRom('roms/Game Boy/Tennis.gb')), 4)
})

/** Leaves of the records what release eb24aa4 wrote. */
function asReleased(): void {
  const file = join(home, CONFIG, 'nestri-saves.json')
  const kept = ['unsorted', 'savefile', 'savestate', 'copied', 'roms', 'path', 'digest', 'folder']
  write(file, JSON.stringify(JSON.parse(readFileSync(file, 'utf8')), kept))
}

test('a ROM keeps its save when it is zipped, renamed and unzipped', async () => {
  const cwd = dirname(aRom('roms/gb/Tennis.gb'))
  await play(join(cwd, 'Tennis.gb'))
  asReleased()
  for (const [change, name, count] of [
    ['python3 -m zipfile -c Tennis.zip Tennis.gb; rm Tennis.gb', 'Tennis.zip', 2],
    ['mkdir T; mv Tennis.zip T/Court.zip', 'T/Court.zip', 3],
    ['python3 -m zipfile -e T/Court.zip .; rm T/Court.zip', 'Tennis.gb', 4],
  ] as const) {
    execFileSync('sh', ['-ec', change], { cwd })
    assert.equal(await play(join(cwd, name)), count, change)
  }
  assert.deepEqual(warnings, [])
})

test('a ROM keeps its save when its core changes, although saves are sorted by core', async () => {
  const rom = aRom('roms/gb/Tennis.gb')
  await prepare(['retroarch'])
  // RetroArch names a core's folder after what the core calls itself.
  const [gambatte = ''] = globSync('/usr/lib{,64,/*}/libretro/gambatte_libretro.so')
  const renamed = Buffer.from(readFileSync(gambatte, 'latin1').replaceAll('Gambatte\0', 'Otherboy\0'), 'latin1')
  const other = write(join(root, 'otherboy_libretro.so'), renamed)
  const inOther = async (): Promise<number> => run(await prepare(commandFor(rom).with(2, other)))
  await inOther()
  assert.equal(found('Otherboy/*.srm').length, 1)
  asReleased()
  assert.deepEqual([await play(rom), await inOther(), warnings], [2, 3, []])
  await prepare(['retroarch'])
  const settings = readFileSync(join(home, CONFIG, 'retroarch.cfg'), 'utf8')
  assert.match(settings, /sort_savefiles_enable = "true"/)
  assert.doesNotMatch(settings, /^savestate_auto_load = "true"/m)
})

test('follows no link and waits on no FIFO that a game has left in its home', async () => {
  const [rom, secret] = [aRom('roms/gb/a.gb'), write(join(root, 'host/a.srm'), 'secret')]
  const traps = [
    (path: string) => symlinkSync(secret, path),
    (path: string) => symlinkSync(dirname(secret), path),
    (path: string) => execFileSync('mkfifo', [path]),
  ]
  const names = [
    '..',
    '.',
    'retroarch.cfg',
    'nestri-saves.json',
    'content_history.lpl',
    'autoconfig',
    'autoconfig/nestri-gamepad.cfg',
    'saves',
    'saves/a.srm',
    'saves/gb',
    'saves/gb/a.srm',
  ]
  for (const [name, trap] of names.flatMap((one) => traps.map((make) => [one, make] as const))) {
    rmSync(home, { recursive: true })
    write(join(home, CONFIG, 'saves/a.srm'), 'old')
    const path = join(home, CONFIG, name)
    rmSync(path, { recursive: true, force: true })
    mkdirSync(dirname(path), { recursive: true })
    trap(path)
    await prepare(commandFor(rom))
    assert.deepEqual([readdirSync(dirname(secret)), readFileSync(secret, 'utf8')], [['a.srm'], 'secret'], name)
    assert.doesNotMatch(String(execFileSync('find', [home, '-type', 'f', '-exec', 'cat', '{}', '+'])), /secret/, name)
  }
})

test("writes nothing outside the home, whatever the game's settings name", async () => {
  const outside = dirname(write(join(root, 'host/a.srm'), 'secret'))
  write(join(home, CONFIG, 'retroarch.cfg'), `savefile_directory = "~/../host"\njoypad_autoconfig_dir = "${outside}"\n`)
  await prepare(commandFor(aRom('roms/gb/a.gb')))
  assert.deepEqual(readdirSync(outside), ['a.srm'])
  assert.match(warnings.join('\n'), /gamepads: .* is outside .*\n.*same name: .* is outside /)
})
