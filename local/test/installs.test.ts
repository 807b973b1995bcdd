// SPDX-License-Identifier: Apache-2.0
// Installs archives with the real tools in the real sandbox.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { linuxProgram, windowsProgram, writeFiles } from '@nestri/collections/pc-files'
import type { InstallRequest, InstallView } from '@nestri/protocol/library'
import { findProgram, waitFor } from '@nestri/runtime'
import { readConfig } from '../src/config.ts'
import { Installs } from '../src/library/install/installs.ts'
import { probeSandbox } from '../src/sandbox/probe.ts'
import { Trust } from '../src/sandbox/trust.ts'
import { Collection, plain } from './support/collection.ts'

const GOG_SCRIPT = '#!/bin/sh\n# This script was generated using Makeself 2.2.0\nscript="./mojosetup"\nexit\n'
const EXE = windowsProgram()
const INNO = windowsProgram({ resources: [{ type: 10, id: 11_111, data: Buffer.from('damaged') }] })
const skip = findProgram('bsdtar', '/usr/bin') === undefined && 'bsdtar is not installed'
const support = await probeSandbox(readConfig())

class Host extends Collection implements AsyncDisposable {
  installs!: Installs

  static async open(freeDisk?: number): Promise<Host> {
    const host = new Host(plain('bin/wine', 'games/README', 'Downloads/taxes.pdf'))
    await host.start()
    Object.assign(host.catalog.sandboxes?.support ?? {}, support)
    const config = { ...readConfig(), env: {}, homeFolder: host.home, dataFolder: `${host.home}/data` }
    const args = { limits: freeDisk === undefined ? {} : { 'free-disk': freeDisk } }
    const scan = async (): Promise<unknown> => await host.catalog.rescan()
    host.installs = new Installs({ catalog: host.catalog, config, args, scan, onChange: () => undefined })
    return host
  }

  /** Puts a zip into Downloads. A text that starts with `->` is a link. */
  zip(name: string, files: Record<string, string | Buffer>, script = ''): string {
    using source = fs.mkdtempDisposableSync(join(this.home, 'source-'))
    for (const [path, content] of Object.entries(files)) {
      fs.mkdirSync(dirname(join(source.path, path)), { recursive: true })
      if (typeof content === 'string' && content.startsWith('->'))
        fs.symlinkSync(content.slice(2), join(source.path, path))
      else writeFiles(source.path, { [path]: content })
    }
    const file = join(this.home, 'Downloads', name)
    const args = ['--format=zip', '-cf', file, ...fs.readdirSync(source.path)]
    execFileSync('bsdtar', args, { cwd: source.path, env: { ...process.env, LC_ALL: 'C.UTF-8' } })
    fs.writeFileSync(file, Buffer.concat([Buffer.from(script), fs.readFileSync(file)]))
    return file
  }

  async install(request: InstallRequest): Promise<InstallView> {
    await this.installs.start(request, 'host')
    return await this.reaches('done', 'failed', 'ready', 'waiting')
  }

  async reaches(...steps: InstallView['step'][]): Promise<InstallView> {
    const view = (): InstallView | undefined => [this.installs.view()].find((one) => one && steps.includes(one.step))
    return await waitFor(view, { what: steps.join(' or '), deadlineMs: 60_000 })
  }

  /** Every entry of the library's folder that is no folder with entries, with its mode. */
  get files(): string[] {
    const args = [`${this.home}/games`, '(', '!', '-type', 'd', '-o', '-empty', ')', '-printf', String.raw`%P %m\n`]
    return execFileSync('find', args, { encoding: 'utf8' })
      .trim()
      .split('\n')
      .filter((line) => !line.startsWith('README'))
      .sort()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.installs[Symbol.asyncDispose]()
    this[Symbol.dispose]()
  }
}

test("a zip and GOG's .sh become games, with their programs executable and no link out", { skip }, async () => {
  await using host = await Host.open()
  const files = { 'kart-1.0/kart': linuxProgram(), 'kart-1.0/Süd.dat': 'a', 'kart-1.0/lib.so': '->Süd.dat' }
  const zip = host.zip('kart.zip', { ...files, 'kart-1.0/out': '->../../README', '__MACOSX/._kart': 'a' })
  const gog = host.zip('cave.sh', { 'data/noarch/start.sh': '#!/bin/sh', 'scripts/config.lua': 'a' }, GOG_SCRIPT)
  assert.deepEqual((await host.installs.search()).paths.sort(), [gog, zip])
  const { game } = await host.install({ path: zip, title: 'Kart: Gold' })
  await host.install({ path: gog, title: 'Cave' })
  assert.deepEqual(host.files, [
    'pc/Cave/nestri-game.json 644',
    'pc/Cave/start.sh 755',
    'pc/Kart Gold/Süd.dat 644',
    'pc/Kart Gold/kart 755',
    'pc/Kart Gold/lib.so 777',
    'pc/Kart Gold/nestri-game.json 644',
  ])
  assert.deepEqual([host.titles, game], [['Cave', 'Kart: Gold'], host.game('Kart: Gold').id])
})

test('a patch waits for the sessions of its game, finds its place, and keeps the program', { skip }, async () => {
  await using host = await Host.open()
  host.put({ 'games/pc/Hunt/bin/hunt.exe': EXE, 'games/pc/Hunt/bin/Engine.dll': 'old' })
  await host.catalog.scan()
  const { id: game } = host.game('Hunt')
  const path = host.zip('patch.zip', { 'Patch 1.1/ENGINE.DLL': 'new', 'Patch 1.1/tool.exe': EXE })
  const read = (): string => fs.readFileSync(`${host.home}/games/pc/Hunt/bin/Engine.dll`, 'utf8')
  {
    using _session = host.installs.folders.use(`${host.home}/games/pc/Hunt`)
    assert.deepEqual([(await host.install({ path, game })).step, read()], ['waiting', 'old'])
    assert.throws(() => host.installs.folders.use(`${host.home}/games/pc/Hunt`), /updating this game/)
    await assert.rejects(host.install({ path, title: 'Other' }), /Hunt is being installed/)
  }
  assert.deepEqual([(await host.reaches('done')).game, read()], [game, 'new'])
  assert.equal(host.room(game).runner.launchCommand.at(-1), 'HOME/games/pc/Hunt/bin/hunt.exe')
})

test("a DLC's folder stays a folder, and replaces no file of the same name", { skip }, async () => {
  await using host = await Host.open()
  host.put({ 'games/pc/Hunt/hunt.exe': EXE, 'games/pc/Hunt/game.py': 'game' })
  await host.catalog.scan()
  const path = host.zip('dlc.zip', { 'DLC/game.py': 'dlc', 'DLC/level.txt': '' })
  await host.install({ path, game: host.game('Hunt').id })
  await host.reaches('done')
  const read = (name: string): string => fs.readFileSync(`${host.home}/games/pc/Hunt/${name}`, 'utf8')
  assert.deepEqual([read('game.py'), read('DLC/game.py')], ['game', 'dlc'])
})

test('a damaged, empty, oversized or cancelled download leaves nothing', { skip }, async () => {
  await using host = await Host.open()
  const path = host.zip('kart.zip', { 'kart.exe': EXE, 'a.dat': Buffer.alloc(2 ** 20) })
  host.put({ 'Downloads/half.zip': fs.readFileSync(path).subarray(0, 400) })
  for (const [file, cause] of [
    ['~/Downloads/half.zip', /cannot be unpacked: .*(runcated|decompression)/],
    [host.zip('empty.zip', { out: '->/etc' }), /no files of a game/],
  ] as const) {
    assert.match((await host.install({ path: file, title: 'Kart' })).problem ?? '', cause)
    assert.deepEqual(host.files, [])
  }
  await host.installs.end(await host.installs.start({ path, title: 'Kart' }, 'host'))
  assert.deepEqual([host.installs.view(), host.files], [undefined, []])
  await using full = await Host.open(2 ** 60)
  const view = await full.install({ path: full.zip('kart.zip', { 'kart.exe': EXE }), title: 'Kart' })
  assert.deepEqual([/does not fit on the disk/.test(view.problem ?? ''), full.files], [true, []])
})

test('an Inno Setup file that cannot be unpacked is offered as a session that sees only its parts', async () => {
  await using host = await Host.open()
  host.put({ 'Downloads/setup_saga.exe': INNO, ...plain('Downloads/setup_saga-1.bin', 'Downloads/setup_saga_2-1.bin') })
  const { id, step, problem } = await host.install({ path: '~/Downloads/setup_saga.exe', title: 'Saga' })
  assert.equal(step, 'ready')
  assert.match(problem ?? '', /cannot be unpacked|package innoextract/)
  assert.equal(host.installs.games.at(-1)?.onlyFor, 'host')
  const { game } = host.installs.installerOf(id) ?? assert.fail()
  const view = host.catalog.sandboxes?.viewOf(game, host.catalog.places(), undefined)
  const folders = view?.folders.map(
    (text) =>
      text
        .replace(host.home, '')
        .replace(/-install-\w+/, '')
        .split(' (')[0],
  )
  assert.deepEqual(
    [view?.network, folders?.filter((folder) => folder !== '/bin')],
    ['none', ['/Downloads/setup_saga.exe', '/Downloads/setup_saga-1.bin', '/games/pc/.nestri/empty/Saga']],
  )
  await host.installs.end(id)
  assert.deepEqual([host.installs.games, host.files], [[], []])
})

test('a wrong request is refused with its cause', async () => {
  await using host = await Host.open()
  const path = '~/Downloads/setup.exe'
  host.put({ 'Downloads/setup.exe': EXE, 'private/setup.exe': EXE, 'games/mods/setup.exe': EXE })
  host.put({ 'Downloads/link.exe': '-> HOME/private/setup.exe', 'games/pc/Kart/kart.exe': EXE })
  await new Trust(`${host.home}/data`).markWritable(`${host.home}/games/mods`, [])
  for (const [request, cause] of [
    [{ path: '~/private/setup.exe', title: 'A' }, /is not in .*Downloads/],
    [{ path: '~/Downloads/link.exe', title: 'A' }, /is not in .*Downloads/],
    [{ path: '~/games/mods/setup.exe', title: 'A' }, /a game can write/],
    [{ path: '~/Downloads/taxes.pdf', title: 'A' }, /is no zip/],
    [{ path }, /either the title/],
    [{ path, game: 'unknown' }, /only a PC game/],
    [{ path, title: 'KART' }, /exists already/],
  ] as const)
    await assert.rejects(host.install(request), cause)
})
