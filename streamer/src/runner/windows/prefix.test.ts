// SPDX-License-Identifier: Apache-2.0
// Thin prefixes on a real disk. The test writes files as Wine and a game do, and a map says what the player must find.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { mock, test } from 'node:test'
import * as fc from 'fast-check'
import { closePrefix, followGame, openPrefix } from './prefix.ts'
import type { PrefixOptions } from './prefix.ts'

const HEAD = 'WINE REGISTRY Version 2\n'
const DLL = 'drive_c/windows/system32/msvcp140.dll'
const SETTINGS = 'drive_c/users/steamuser/Documents/Saga/settings.cfg'
const SAVES = [
  SETTINGS,
  'drive_c/users/steamuser/AppData/Saga/a.sav',
  'drive_c/ProgramData/a',
  'drive_c/Program Files/b',
]

function put(file: string, text: string): void {
  fs.mkdirSync(dirname(file), { recursive: true })
  fs.writeFileSync(file, text)
}

function filesIn(folder: string): string[] {
  const entries = fs.readdirSync(folder, { recursive: true, withFileTypes: true })
  return entries
    .flatMap((one) => (one.isDirectory() ? [] : join(one.parentPath, one.name).slice(folder.length + 1)))
    .sort()
}

class Machine {
  readonly #folder = fs.mkdtempDisposableSync(join(tmpdir(), 'prefix-'))
  readonly options: PrefixOptions

  constructor() {
    const { path } = this.#folder
    this.options = { prefix: `${path}/home/Saga`, gameFolder: `${path}/Saga`, template: '', isInstalling: false }
    this.upgradeWine(0)
    this.patch(0)
  }

  upgradeWine(version: number): void {
    if (this.options.template !== '') fs.rmSync(this.options.template, { recursive: true })
    const template = (this.options.template = `${this.#folder.path}/wine-${version}`)
    put(join(template, DLL), `wine ${version}`)
    for (const name of ['Program Files', 'ProgramData', 'users/steamuser/Documents'])
      fs.mkdirSync(join(template, 'drive_c', name), { recursive: true })
    const machine = `[Software\\\\Microsoft\\\\Cryptography] 1\n"MachineGuid"="${version}"\n`
    put(join(template, 'system.reg'), `${HEAD}\n[Wine] 1\n"Version"="${version}"\n\n${machine}`)
    put(join(template, 'user.reg'), `${HEAD}\n[Console] 1\n@="a"\n`)
  }

  patch(version: number): void {
    const setup = join(this.options.gameFolder, 'nestri-windows')
    put(join(setup, 'drive_c/Program Files/Saga/saga.exe'), `saga ${version}`)
    put(join(setup, SETTINGS), 'defaults')
    put(join(setup, 'system.changes.reg'), `\n[Saga]\n"Patch"="${version}"\n`)
  }

  read(path: string): string | undefined {
    const file = join(this.options.prefix, path)
    return fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : undefined
  }

  value(hive: string, name: string): string | undefined {
    return new RegExp(`^"${name}"="(.*)"`, 'm').exec(this.read(`${hive}.reg`) ?? '')?.[1]
  }

  [Symbol.dispose](): void {
    this.#folder.remove()
  }
}

/** Runs `work` as if it were killed at one of its changes to the disk. */
function killedAt(step: number, work: () => void): void {
  let left = step
  const names = ['unlinkSync', 'symlinkSync', 'rmSync', 'rmdirSync', 'mkdirSync', 'renameSync', 'utimesSync'] as const
  for (const name of names) {
    const real = fs[name] as (...args: unknown[]) => never
    mock.method(fs, name, (...args: unknown[]) => (left-- > 0 ? real(...args) : assert.fail('killed')))
  }
  try {
    work()
  } catch (error) {
    if (left >= 0) throw error
  } finally {
    mock.restoreAll()
  }
}

test('saves and registry survive kills, patches and upgrades of Wine, and the updates arrive', async () => {
  const session = fc.record({
    update: fc.constantFrom('none', 'wine', 'patch'),
    killedStart: fc.option(fc.nat(30)),
    saves: fc.subarray([...SAVES, 'registry']),
    killedEnd: fc.option(fc.nat(25)),
  })
  const check = (sessions: (typeof session extends fc.Arbitrary<infer T> ? T : never)[]): void => {
    using machine = new Machine()
    const { options } = machine
    const saved: Record<string, string> = { [SETTINGS]: 'defaults' }
    const versions = { wine: 0, patch: 0, none: 0 }
    let identity: string | undefined
    for (const [at, { update, killedStart, saves, killedEnd }] of sessions.entries()) {
      versions[update] = at + 1
      if (update === 'wine') machine.upgradeWine(at + 1)
      if (update === 'patch') machine.patch(at + 1)
      if (killedStart !== null) killedAt(killedStart, () => openPrefix(options))
      openPrefix(options)
      for (const path of SAVES) assert.equal(machine.read(path), saved[path], path)
      assert.equal(machine.value('user', 'Level'), saved['registry'])
      assert.equal(machine.value('system', 'MachineGuid'), (identity ??= machine.value('system', 'MachineGuid')))
      assert.deepEqual(
        [machine.read(DLL), machine.value('system', 'Version')],
        [`wine ${versions.wine}`, `${versions.wine}`],
      )
      assert.deepEqual(
        [machine.read('drive_c/Program Files/Saga/saga.exe'), machine.value('system', 'Patch')],
        [`saga ${versions.patch}`, `${versions.patch}`],
      )
      for (const path of saves) {
        // As long as the default, so that the size tells nothing.
        const text = (saved[path] = `level ${at}.`)
        if (path !== 'registry') put(join(options.prefix, path), text)
        else put(join(options.prefix, 'user.reg'), `${HEAD}\n[Console] 2\n@="a"\n\n[Saga] 2\n"Level"="${text}"\n`)
      }
      killedAt(killedEnd ?? Infinity, () => closePrefix(options))
    }
    closePrefix(options)
    const files = SAVES.filter((path) => ![undefined, 'defaults'].includes(saved[path]))
    assert.deepEqual(filesIn(options.prefix), [...files, 'system.changes.reg', 'user.changes.reg'].sort())
    assert.equal(fs.readFileSync(join(options.gameFolder, 'nestri-windows', SETTINGS), 'utf8'), 'defaults')
  }
  await fc.assert(fc.property(fc.array(session, { minLength: 2, maxLength: 5 }), check), { seed: 77, numRuns: 25 })
})

test('a registry that a power cut has emptied costs only that session', () => {
  using machine = new Machine()
  const { options } = machine
  for (const text of [`${HEAD}\n[Saga] 2\n"Level"="9"\n`, '']) {
    openPrefix(options)
    put(join(options.prefix, 'user.reg'), text)
  }
  openPrefix(options)
  assert.equal(machine.value('user', 'Level'), '9')
})

test("a game's replacement of a library of Windows ends with its session, and an installer's stays", () => {
  using machine = new Machine()
  const { options } = machine
  openPrefix(options)
  fs.rmSync(join(options.prefix, DLL))
  put(join(options.prefix, DLL), 'broken')
  closePrefix(options)
  const installing = { ...options, isInstalling: true }
  openPrefix(installing)
  assert.equal(machine.read(DLL), 'wine 0')
  put(join(options.prefix, DLL), 'runtime')
  closePrefix(installing)
  assert.deepEqual(filesIn(options.prefix), [DLL, 'system.changes.reg', 'user.changes.reg'])
  assert.deepEqual([machine.read(DLL), fs.readFileSync(join(options.template, DLL), 'utf8')], ['runtime', 'wine 0'])
})

test("a save hides the installer's file of that name in another case", () => {
  using machine = new Machine()
  const { options } = machine
  put(join(options.prefix, SETTINGS.replace('settings', 'SETTINGS')), 'mine')
  openPrefix(options)
  assert.deepEqual(fs.readdirSync(dirname(join(options.prefix, SETTINGS))), ['SETTINGS.cfg'])
})

test('saves follow a game into a new folder, and stay for another game that shares them', () => {
  using home = fs.mkdtempDisposableSync(join(tmpdir(), 'prefix-'))
  const start = (name: string, game: string): void => followGame(join(home.path, name), game)
  start('v1', 'saga')
  put(join(home.path, 'v1/save'), 'x')
  start('v2', 'saga')
  start('v2', 'saga-editor')
  start('v3', 'saga')
  start('other', 'kart')
  assert.deepEqual(
    filesIn(home.path).filter((path) => path.endsWith('save')),
    ['v2/save', 'v3/save'],
  )
})

test('a game that was installed for one user is linked and not copied, and earlier saves in its folder stay', () => {
  for (const place of ['AppData/Local/Programs/Moth', 'AppData/Local/Moth', 'Documents/Games/Moth']) {
    using machine = new Machine()
    const { prefix, gameFolder } = machine.options
    const folder = `drive_c/users/steamuser/${place}`
    for (const name of ['moth.exe', 'data/a.dat']) put(join(gameFolder, 'nestri-windows', folder, name), name)
    const isLink = (path: string): boolean => fs.lstatSync(join(prefix, path)).isSymbolicLink()
    openPrefix(machine.options)
    assert.deepEqual([isLink(folder), isLink(SETTINGS)], [true, false])
    closePrefix(machine.options)
    put(join(prefix, folder, 'slot.sav'), 'saved')
    openPrefix(machine.options)
    assert.deepEqual([isLink(`${folder}/moth.exe`), isLink(`${folder}/data`)], [true, true])
    assert.equal(machine.read(`${folder}/slot.sav`), 'saved')
  }
})
