// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { globSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { prepareLaunch } from '../launcher.ts'
import { RetroArchConfig } from './config-file.ts'
import { plugInMultitap } from './multitap.ts'

const OPTION = 'pcsx_rearmed_multitap'
const OPTIONS = 'config/PCSX-ReARMed'

function aHome(files: Record<string, string> = {}) {
  const home = mkdtempDisposableSync(join(tmpdir(), 'nestri-multitap-'))
  const at = (path: string): string => join(home.path, '.config/retroarch', path)
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), text)
  }
  for (const [path, text] of Object.entries(files)) put(path, text)
  const warnings: string[] = []
  const start = (core: string, seats: number, ...words: string[]) =>
    plugInMultitap({
      config: new RetroArchConfig({ HOME: home.path }),
      command: ['retroarch', '-L', core, ...(words.length > 0 ? words : ['/roms/psx/Party.cue'])],
      cwd: '/',
      seats,
      warn: (message) => warnings.push(message),
    })
  const read = (path: string): string => readFileSync(at(path), 'utf8')
  return { path: home.path, put, read, start, warnings, [Symbol.dispose]: () => home.remove() }
}

test('only more seats than ports add a device, unless the command chooses one or the game cannot read it', () => {
  using home = aHome()
  for (const [core, seats, words, added] of [
    ['/cores/snes9x_libretro.so', 3, ['/snes/a.sfc'], ['--device=2:257']],
    ['nestopia', 4, ['--', '/nes/a.nes'], ['--device=3:257', '--device=4:257']],
    ['genesis_plus_gx', 4, ['/md/a.zip'], ['--device=1:1537']],
    ['snes9x', 2, ['/snes/a.sfc'], []],
    ['snes9x', 4, ['-d', '2:2', '/snes/a.sfc'], []],
    ['genesis_plus_gx', 4, ['/mastersystem/a.zip'], []],
    ['gambatte', 4, ['/gb/a.gb'], []],
  ] as const) {
    const { command, unplug } = home.start(core, seats, ...words)
    assert.deepEqual(command.slice(3), [...added, ...words])
    unplug()
  }
  assert.deepEqual([home.warnings, globSync('**/*.*', { cwd: join(home.path, '.config') })], [[], []])
})

test('the log names the seats that control nothing', () => {
  using home = aHome()
  home.start('bsnes_mercury_performance', 4, '/a.sfc')
  home.start('nestopia', 5, '/a.nes')
  assert.match(home.warnings.join('\n'), /^only 2 of the 4 seats .* snes9x\nonly 4 of the 5 seats /)
})

test("a remap's default device gives way for one run, and a device that the player chose stays", () => {
  const [ofCore, ofGame] = ['config/remaps/Snes9x/Snes9x.rmp', 'config/remaps/Snes9x/Paint.rmp']
  const remaps = { [ofCore]: 'input_libretro_device_p2 = "1"\n', [ofGame]: 'input_libretro_device_p2 = "2"\n' }
  using home = aHome(remaps)
  const both = (): string[] => [ofCore, ofGame].map(home.read)
  home.start('snes9x', 4, '/snes/Paint.sfc')
  assert.equal(home.read(ofGame), remaps[ofGame])
  const { unplug } = home.start('snes9x', 4, '/snes/Bombs.sfc')
  assert.equal(home.read(ofCore), 'input_libretro_device_p2 = "257"\n')
  unplug()
  assert.deepEqual(both(), Object.values(remaps))
})

test('a file that the player first saves during a game for four keeps no multitap, also after a crash', () => {
  for (const [core, file, key, on, off] of [
    ['snes9x', 'config/remaps/Snes9x/Snes9x.rmp', 'input_libretro_device_p2', '257', '1'],
    ['pcsx_rearmed', `${OPTIONS}/psx.opt`, OPTION, 'port 1', 'disabled'],
  ] as const)
    for (const crashes of [false, true]) {
      using home = aHome()
      const { unplug } = home.start(core, 4)
      home.put(file, `own = "kept"\n${key} = "${on}"\n`)
      if (crashes) home.start(core, 2, '/roms/psx/Duel.cue')
      else unplug()
      assert.equal(home.read(file), `own = "kept"\n${key} = "${off}"\n`)
    }
})

test('the option goes into the file that RetroArch reads', () => {
  const others = 'other = "kept"\n'
  for (const [files, file] of [
    [{ 'retroarch-core-options.cfg': others }, `${OPTIONS}/PCSX-ReARMed.opt`],
    [{ [`${OPTIONS}/PCSX-ReARMed.opt`]: '', [`${OPTIONS}/psx.opt`]: others }, `${OPTIONS}/psx.opt`],
    [{ [`${OPTIONS}/psx.opt`]: '', [`${OPTIONS}/Party.opt`]: others }, `${OPTIONS}/Party.opt`],
    [
      { 'retroarch.cfg': 'global_core_options = "true"', 'retroarch-core-options.cfg': others },
      'retroarch-core-options.cfg',
    ],
  ] as const) {
    using home = aHome(files)
    const { unplug } = home.start('pcsx_rearmed', 4)
    assert.equal(home.read(file), `${others}${OPTION} = "port 1"\n`)
    unplug()
    assert.equal(home.read(file), `${others}${OPTION} = "disabled"\n`)
  }
})

test('a multitap that a crash has left is gone for the next game for two, and one that the player chose is not', () => {
  using home = aHome()
  const file = `${OPTIONS}/PCSX-ReARMed.opt`
  home.start('pcsx_rearmed', 4)
  home.start('pcsx_rearmed', 2, '/psx/Duel.cue')
  assert.equal(home.read(file), `${OPTION} = "disabled"\n`)
  const { unplug } = home.start('pcsx_rearmed', 4)
  home.put(file, `${OPTION} = "port 2"\n`)
  unplug()
  for (const seats of [2, 4]) home.start('pcsx_rearmed', seats).unplug()
  assert.equal(home.read(file), `${OPTION} = "port 2"\n`)
})

async function launchForFour(home: string, flavor: 'custom' | 'retroarch', command: string[], homeLost?: AbortSignal) {
  const unused = { allowSandbox: false, acceptSteamLicense: false, pauseWithoutPlayers: false }
  return await prepareLaunch({
    settings: { ...unused, flavor, launchCommand: command, libraryFolder: '', workingDirectory: '', seats: 4 },
    gameEnv: { HOME: home },
    serviceEnv: {},
    gamepadEnv: {},
    folder: home,
    gpu: undefined,
    ...(homeLost && { homeLost }),
    warn: flavor === 'custom' ? assert.fail : () => undefined,
  })
}

test("RetroArch's Flatpak gets its multitap too", async () => {
  using home = aHome()
  const [app, game] = [['flatpak', 'run', 'org.libretro.RetroArch', '-L', 'snes9x'], '/snes/a.sfc']
  await using launch = await launchForFour(home.path, 'custom', [...app, game])
  assert.deepEqual(launch.command, [...app, '--device=2:257', game])
})

test('leaves the multitap to the next runner once the lock of the home is lost', async () => {
  for (const lost of [AbortSignal.abort(), undefined]) {
    using home = aHome()
    const launch = await launchForFour(home.path, 'retroarch', ['retroarch', '-L', 'pcsx_rearmed', '/psx/a.chd'], lost)
    await launch[Symbol.asyncDispose]()
    assert.equal(home.read(`${OPTIONS}/PCSX-ReARMed.opt`), `${OPTION} = "${lost ? 'port 1' : 'disabled'}"\n`)
  }
})
