// SPDX-License-Identifier: Apache-2.0
// Installs archives with the real tools in the real sandbox.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { test } from 'node:test'
import { linuxProgram, windowsProgram } from '@nestri/collections/pc-files'
import { sessionSpec } from '@nestri/room'
import { findProgram, waitFor } from '@nestri/runtime'
import { Trust } from '../src/sandbox/trust.ts'
import { plain } from './support/collection.ts'
import { Host } from './support/install-host.ts'
import { SharedGames } from './support/shared-games.ts'

const GOG_SCRIPT = '#!/bin/sh\n# This script was generated using Makeself 2.2.0\nscript="./mojosetup"\nexit\n'
const EXE = windowsProgram()
const INNO = windowsProgram({ resources: [{ type: 10, id: 11_111, data: Buffer.from('damaged') }] })
const skip = findProgram('bsdtar', '/usr/bin') === undefined && 'bsdtar is not installed'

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

test('an Inno Setup file that neither runs unattended nor unpacks is offered as a session with only its parts', async () => {
  await using host = await Host.open()
  host.put({ 'Downloads/setup_saga.exe': INNO, ...plain('Downloads/setup_saga-1.bin', 'Downloads/setup_saga_2-1.bin') })
  const { id, isUnattended } = await host.install({ path: '~/Downloads/setup_saga.exe', title: 'Saga' })
  assert.equal(isUnattended, true)
  host.installs.installerOf(id)?.end(new Error('the installer has crashed'))
  const problem = await waitFor(() => host.installs.view()?.problem, { what: 'the fallback', deadlineMs: 60_000 })
  assert.equal(host.installs.view()?.step, 'ready')
  assert.match(problem, /cannot be unpacked|package innoextract/)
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
  host.put({ 'Downloads/Kart/kart.exe': EXE, ...plain('Downloads/Kart/a.dat', 'Downloads/disc.cue') })
  await new Trust(`${host.home}/data`).markWritable(`${host.home}/games/mods`, [])
  for (const [request, cause] of [
    [{ path: '~/private/setup.exe', title: 'A' }, /is not in .*Downloads/],
    [{ path: '~/Downloads/link.exe', title: 'A' }, /is not in .*Downloads/],
    [{ path: '~/games/mods/setup.exe', title: 'A' }, /a game can write/],
    [{ path: '~/Downloads/taxes.pdf', title: 'A' }, /is no zip/],
    [{ path: '~/Downloads/disc.cue', title: 'A' }, /raw image of a CD.*bchunk/],
    [{ path: '~/Downloads/Kart/kart.exe', title: 'A' }, /may need the files beside it/],
    [{ path, title: 'A', replaces: true }, /name the game/],
    [{ path }, /either the title/],
    [{ path, game: 'unknown' }, /only a PC game/],
    [{ path, title: 'KART' }, /exists already/],
  ] as const)
    await assert.rejects(host.install(request), cause)
})

test('installing again replaces a game only after success and a confirmation, and keeps its id', { skip }, async () => {
  await using host = await Host.open()
  host.put({ 'games/pc/Hunt/hunt.exe': EXE, 'games/pc/Hunt/broken.dat': 'old', 'games/pc/Hunt/cover.png': 'cover' })
  await host.catalog.scan()
  const [before, { id: game }] = [host.files, host.game('Hunt')]
  host.share([game])
  const again = async (name: string, files: Record<string, string | Buffer>) =>
    await host.install({ path: host.zip(name, files), game, replaces: true, language: 'de' })
  assert.match((await again('manual.zip', { 'manual.pdf': 'a' })).problem ?? '', /no program/)
  const files = { 'hunt/hunt.exe': EXE, 'hunt/whole.dat': 'new' }
  const refused = await again('hunt.zip', files)
  assert.equal(refused.step, 'confirming')
  await host.installs.end(refused.id)
  assert.deepEqual(host.files, before)
  const { id } = await again('hunt.zip', files)
  await host.installs.confirm({ id })
  assert.equal((await host.reaches('done', 'failed')).game, game)
  await assert.rejects(host.installs.confirm({ id }), /does not wait/)
  const names = ['cover.png', 'hunt.exe', 'nestri-game.json', 'whole.dat']
  assert.deepEqual(fs.readdirSync(`${host.home}/games/pc/Hunt`).sort(), names)
  assert.partialDeepStrictEqual(host.room(game).runner.env, [{ name: 'LANG', value: 'de_DE.UTF-8' }])
})

test('a new installation keeps the program in its folder, where the saves are, or else warns', { skip }, async () => {
  await using host = await Host.open()
  host.put({ 'games/pc/Hunt/Hunt 1.0/bin/hunt.exe': EXE })
  await host.catalog.scan()
  const request = { game: host.game('Hunt').id, replaces: true }
  const moved = await host.install({ ...request, path: host.zip('a.zip', { 'x64/hunt.exe': EXE, 'a.dat': '' }) })
  assert.match(moved.warnings?.join() ?? '', /was Hunt 1\.0\/bin\/hunt\.exe, and is x64\/hunt\.exe now/)
  await host.installs.end(moved.id)
  const { id, warnings } = await host.install({
    ...request,
    path: host.zip('b.zip', { 'bin/hunt.exe': EXE, 'a.dat': '' }),
  })
  await host.installs.confirm({ id })
  await host.reaches('done')
  assert.deepEqual(warnings, [])
  assert.deepEqual(host.files, [
    'pc/Hunt/Hunt 1.0/a.dat 644',
    'pc/Hunt/Hunt 1.0/bin/hunt.exe 644',
    'pc/Hunt/nestri-game.json 644',
  ])
})

test("a patch by Inno Setup is told its game's folder and language", async () => {
  await using host = await Host.open()
  const drive = 'games/pc/C/nestri-windows/drive_c'
  host.put({
    'Downloads/patch.exe': INNO,
    'games/pc/A/bin/a.exe': EXE,
    'games/pc/A/nestri-game.json': '{"language": "de"}',
  })
  host.put({
    'games/pc/B/B 1.0/x/b.exe': EXE,
    'games/pc/B/B 1.0/unins000.exe': EXE,
    [`${drive}/GOG Games/C/bin/c.exe`]: EXE,
  })
  await host.catalog.scan()
  for (const [title, ...words] of [
    ['A', String.raw`/DIR=C:\Game`, '/LANG=german'],
    ['B', String.raw`/DIR=C:\Game\B 1.0`],
    ['C', String.raw`/DIR=C:\GOG Games\C`],
  ] as const) {
    const { id } = await host.install({ path: '~/Downloads/patch.exe', game: host.game(title).id, prefersStream: true })
    const { runner } = sessionSpec(host.installs.installerOf(id)?.game.spec ?? assert.fail())
    assert.deepEqual(runner.launchCommand.slice(2), words)
    await host.installs.end(id)
  }
})

test("the language under Edit is stored in the game's folder, beside what that has", async () => {
  await using host = await Host.open()
  host.put({ 'games/pc/Hunt/hunt.exe': EXE, 'games/pc/Hunt/nestri-game.json': '{"arguments": ["-x"]}' })
  await host.catalog.scan()
  const { id } = host.game('Hunt')
  for (const [language, stored, variables] of [
    ['ja', { language: 'ja' }, ['ja_JP.UTF-8']],
    ['', {}, []],
  ] as const) {
    await host.catalog.pcPrograms.set({ path: 'hunt.exe', arguments: '-x', language }, id)
    await host.catalog.rescan()
    const file = fs.readFileSync(`${host.home}/games/pc/Hunt/nestri-game.json`, 'utf8')
    assert.deepEqual(JSON.parse(file), { arguments: ['-x'], ...stored })
    assert.deepEqual(
      host.room(id).runner.env.map(({ value }) => value),
      variables,
    )
    assert.equal(host.catalog.pcPrograms.get(id)?.language, language)
  }
})

test('the language under Edit follows no link, and finds the file in any case', async () => {
  await using host = await Host.open()
  const pc = `${host.home}/games/pc`
  host.put({
    'games/pc/Hunt/hunt.exe': EXE,
    'games/pc/Moth/moth.exe': windowsProgram({ bits: 32 }),
    'secret.json': '{"key": 1}',
  })
  host.put({ 'games/pc/Moth/Nestri-Game.json': '{"arguments": ["-x"]}' })
  fs.symlinkSync(`${host.home}/secret.json`, `${pc}/Hunt/nestri-game.json`)
  await host.catalog.scan()
  for (const [title, path] of [
    ['Hunt', 'hunt.exe'],
    ['Moth', 'moth.exe'],
  ] as const) {
    const { id } = host.game(title)
    await host.catalog.pcPrograms.set({ path, arguments: '-x', language: 'ja' }, id)
    await host.catalog.rescan()
    assert.equal(host.catalog.pcPrograms.get(id)?.language, 'ja')
  }
  assert.ok(fs.lstatSync(`${pc}/Hunt/nestri-game.json`).isSymbolicLink())
  assert.equal(fs.readFileSync(`${host.home}/secret.json`, 'utf8'), '{"key": 1}')
  assert.deepEqual(fs.readdirSync(`${pc}/Moth`).sort(), ['Nestri-Game.json', 'moth.exe'])
})

test('installing again spares another game that has taken the folder meanwhile', { skip }, async () => {
  await using host = await Host.open()
  const pc = `${host.home}/games/pc`
  host.put({ 'games/pc/Hunt/hunt.exe': EXE, 'games/pc/Moth/moth.exe': windowsProgram({ bits: 32 }) })
  await host.catalog.scan()
  const path = host.zip('hunt.zip', { 'hunt.exe': EXE, 'a.dat': '' })
  const { id } = await host.install({ path, game: host.game('Hunt').id, replaces: true })
  fs.renameSync(`${pc}/Hunt`, `${pc}/Old`)
  fs.renameSync(`${pc}/Moth`, `${pc}/Hunt`)
  await host.installs.confirm({ id })
  assert.match((await host.reaches('done', 'failed')).problem ?? '', /moved or replaced meanwhile/)
  assert.deepEqual(fs.readdirSync(`${pc}/Hunt`), ['moth.exe'])
})

test('a patch keeps the emulator that the host has written into nestri-game.json', { skip }, async () => {
  await using host = await Host.open()
  const written = { program: 'box.exe', emulator: 'dosbox' }
  host.put({ 'games/pc/Hunt/box.exe': EXE, 'games/pc/Hunt/nestri-game.json': JSON.stringify(written) })
  await host.catalog.scan()
  assert.equal(
    (await host.install({ path: host.zip('a.zip', { 'a.dat': 'a' }), game: host.game('Hunt').id })).step,
    'done',
  )
  assert.deepEqual(JSON.parse(fs.readFileSync(`${host.home}/games/pc/Hunt/nestri-game.json`, 'utf8')), written)
})

test("another game's download, installed for a shared game, does not get that game's players", { skip }, async () => {
  for (const replaces of [false, true]) {
    await using host = await Host.open()
    host.put({ 'games/pc/Pony/run.exe': EXE, 'games/pc/Pony/data.pak': 'for kids' })
    host.put({ 'games/pc/Gore/run.exe': EXE, 'games/pc/Gore/data.pak': 'for adults' })
    await host.catalog.scan()
    const games = new SharedGames(host)
    await games.share({ Pony: [], Gore: ['adults'] })
    const path = host.zip('gore.zip', { 'run.exe': EXE, 'data.pak': 'for adults' })
    const { id } = await host.install({ path, game: host.game('Pony').id, replaces })
    if (replaces) await host.installs.confirm({ id })
    assert.match((await host.reaches('done', 'failed')).warnings?.join() ?? '', /data of another of your games/)
    assert.deepEqual(await games.offers(), { Gore: ['adults', 'adults,kids'] })
  }
})
