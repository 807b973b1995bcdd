// SPDX-License-Identifier: Apache-2.0
// What a downloaded game is started with, what its sandbox sees, and what is refused.

import assert from 'node:assert/strict'
import { chmodSync, statSync } from 'node:fs'
import { test } from 'node:test'
import { windowsProgram } from '@nestri/collections/pc-files'
import { plain, scanned } from './support/collection.ts'
import type { Collection } from './support/collection.ts'

const [ELF, SCRIPT, EXE] = ['\x7fELF', '#!/bin/sh', 'MZ']
const LAYER = '(changes are kept for each player)'
const FILES = {
  ...plain('bin/wine', 'games/Kart/README', 'games/Kart.zip', 'private/key.txt'),
  'games/Kart/start.sh': SCRIPT,
  'games/Kart/love': ELF,
  'games/Kart/libgame.so.1.2': ELF,
  'games/Moon_Cave-x86_64.AppImage': ELF,
  'games/Süd & West/bin/x64/GAME.EXE': EXE,
  'games/Süd & West/unins000.exe': EXE,
  'games/Kart/away': '-> HOME/private',
  'private/start.sh': SCRIPT,
  'Downloads/Lone.exe': EXE,
  'Downloads/Boom/usr/games/boom': ELF,
}

async function add(host: Collection, path: string, args = '', id?: string) {
  const game = await host.catalog.programs.set({ path: `~/${path}`, arguments: args }, id)
  await host.catalog.refresh()
  return game
}

test('the search offers programs, but no libraries, uninstallers or links, and lists no game by itself', async () => {
  using host = await scanned(FILES)
  const { paths } = await host.catalog.programs.search()
  assert.deepEqual(
    paths.map((path) => path.replace(`${host.home}/games/`, '')),
    ['Moon_Cave-x86_64.AppImage', 'Kart/love', 'Kart/start.sh', 'Süd & West/bin/x64/GAME.EXE'],
  )
  assert.deepEqual(host.titles, [])
})

test('a game gets its own folder, and a program among other files only itself', async () => {
  using host = await scanned(FILES)
  await host.catalog.setFolders(['~/Downloads'])
  for (const [path, title, sees] of [
    ['games/Kart/start.sh', 'Kart', `HOME/games/Kart ${LAYER}`],
    ['games/Süd & West/bin/x64/GAME.EXE', 'Süd & West', `HOME/games/Süd & West ${LAYER}`],
    ['games/Moon_Cave-x86_64.AppImage', 'Moon Cave', 'HOME/games/Moon_Cave-x86_64.AppImage (read-only)'],
    ['Downloads/Boom/usr/games/boom', 'Boom', `HOME/Downloads/Boom ${LAYER}`],
    ['Downloads/Lone.exe', 'Lone', 'HOME/Downloads/Lone.exe (read-only)'],
  ] as const) {
    await add(host, path, `${host.home}/private/key.txt`)
    const { sandbox, problem, home } = host.game(title)
    // The made-up Wine is not in /usr.
    const folders = sandbox?.folders.filter((text) => !text.startsWith('HOME/bin '))
    assert.deepEqual([folders, sandbox?.network, home.of, problem], [[sees], 'internet', 'person', undefined])
  }
})

test('arguments stay text, and a download without its mode becomes executable', async () => {
  using host = await scanned(FILES)
  chmodSync(`${host.home}/games/Kart/start.sh`, 0o640)
  const id = await add(host, 'games/Kart/start.sh', String.raw`--name="Ada's kart" C:\saves '' $(id); *`)
  assert.deepEqual(host.room(id).runner.launchCommand.slice(1), ["--name=Ada's kart", 'C:\\saves', '', '$(id);', '*'])
  assert.equal(statSync(`${host.home}/games/Kart/start.sh`).mode & 0o777, 0o750)
})

test('a refusal names its cause, and stores nothing', async () => {
  using host = await scanned(FILES)
  await add(host, 'games/Kart/start.sh')
  for (const [path, args, cause] of [
    ['private/start.sh', '', /not in a folder of games/],
    ['games/../private/start.sh', '', /not in a folder of games/],
    ['games/Kart/away/start.sh', '', /not in a folder of games/],
    ['games/gone', '', /does not exist/],
    ['games/Kart.zip', '', /unpack it first/],
    ['games/Kart', '', /not a Linux program/],
    ['games/Kart/start.sh', '', /already added/],
    ['games/Kart/start.sh', '"open', /unclosed quote/],
    ['games/Kart/love', '../../private/key.txt', /outside the game's folder/],
  ] as const)
    await assert.rejects(add(host, path, args), cause)
  await host.start()
  assert.deepEqual(host.titles, ['Kart'])
})

test('a game keeps its id over a restart, a removal and another program', async () => {
  using host = await scanned(FILES)
  const id = await add(host, 'games/Kart/start.sh')
  await host.catalog.programs.remove(id)
  await host.start()
  assert.deepEqual(host.titles, [])
  assert.equal(await add(host, 'games/Kart/start.sh'), id)
  assert.equal(await add(host, 'games/Kart/love', '.', id), id)
  assert.notEqual(await add(host, 'games/Kart/start.sh'), id)
  await host.start()
  assert.deepEqual(host.room(id).runner.launchCommand, ['HOME/games/Kart/love', '.'])
})

test('an edited game that is removed and added again keeps its id, and so its saves', async () => {
  using host = await scanned({ ...FILES, 'games/Kart 2/start.sh': SCRIPT })
  const id = await add(host, 'games/Kart/start.sh')
  await add(host, 'games/Kart 2/start.sh', '', id)
  const second = await add(host, 'games/Kart 2/start.sh', '--easy')
  for (const one of [id, second]) await host.catalog.programs.remove(one)
  await host.start()
  assert.equal(await add(host, 'games/Kart 2/start.sh'), id)
  assert.equal(await add(host, 'games/Kart 2/start.sh', '--easy'), second)
  assert.ok(![id, second].includes(await add(host, 'games/Kart/start.sh')))
})

test('a game does not start through a new link, or without a sandbox', async () => {
  using host = await scanned(FILES)
  const [kart, cave] = [await add(host, 'games/Kart/start.sh'), await add(host, 'games/Moon_Cave-x86_64.AppImage')]
  host.remove('games/Kart')
  host.put({ 'games/Kart': '-> HOME/private' })
  assert.throws(() => host.room(kart), /leads through a link/)
  host.hasSandbox = false
  await host.start()
  assert.throws(() => host.room(cave), /needs the sandbox/)
  await assert.rejects(add(host, 'games/Süd & West/bin/x64/GAME.EXE'), /needs the sandbox/)
})

test('a new game gets its top folder, which the host can change', async () => {
  using host = await scanned({
    ...FILES,
    'games/Old Saga/System/saga.exe': EXE,
    'games/pc/Hunt/bin/x64_dx12/hunt.exe': EXE,
    'Kart/bin/kart.exe': EXE,
  })
  const { programs } = host.catalog
  await host.catalog.setFolders(['~/Kart'])
  for (const [path, folder] of [
    ['games/Old Saga/System/saga.exe', 'games/Old Saga'],
    ['games/pc/Hunt/bin/x64_dx12/hunt.exe', 'games/pc/Hunt'],
    ['Kart/bin/kart.exe', 'Kart'],
  ])
    assert.equal((await programs.examine(`~/${path}`)).folder, `${host.home}/${folder}`)
  const program = { path: '~/games/Old Saga/System/saga.exe', arguments: '' }
  const id = await programs.set({ ...program, folder: '' })
  assert.deepEqual([host.room(id).flavor, host.room(id).runner.workingDirectory], ['windows', 'HOME/games/Old Saga'])
  for (const folder of ['~/games', '~/games/Kart', '~'])
    await assert.rejects(programs.set({ ...program, folder }, id), /cannot be the game's folder/)
  await programs.set({ ...program, folder: '~/games/Old Saga/System' }, id)
  await programs.set({ ...program, arguments: 'fast' }, id)
  await host.start()
  assert.equal(host.room(id).runner.workingDirectory, 'HOME/games/Old Saga/System')
})

test('an installer is not listed, and is sent to Install', async () => {
  using host = await scanned({
    ...FILES,
    'games/setup.exe': windowsProgram({ overlay: '\xef\xbe\xad\xdeNullsoftInst' }),
    'games/gog.sh': '#!/bin/sh\n# This script was generated using Makeself 2.2.0\n',
  })
  for (const name of ['setup.exe', 'gog.sh']) {
    assert.ok(!(await host.catalog.programs.search()).paths.some((path) => path.endsWith(name)))
    assert.equal((await host.catalog.programs.examine(`~/games/${name}`)).isInstaller, true)
    await assert.rejects(add(host, `games/${name}`), /choose Install/)
  }
})

test('an .exe that release 0.2.0 has added keeps its folder and ~/.wine, also after an edit and a removal', async () => {
  const path = 'HOME/games/Old Saga/System/saga.exe'
  using host = await scanned({
    ...FILES,
    'games/Old Saga/System/saga.exe': EXE,
    'data/library/found.json': {
      version: 1,
      folders: [],
      games: {},
      programs: [{ key: path, path, kind: 'windows', arguments: '' }],
    },
  })
  const { programs } = host.catalog
  const id = host.releasedId('Added', path)
  const start = (): unknown[] => {
    const { flavor, runner, session } = host.room(id)
    return [flavor, runner.workingDirectory, runner.launchCommand, session.pauseWithoutPlayers]
  }
  const released = ['custom', 'HOME/games/Old Saga/System', ['wine', path], false]
  assert.deepEqual(start(), released)
  await programs.set({ ...(programs.get(id) ?? assert.fail()), variables: 'A=1' }, id)
  assert.deepEqual(start(), released)
  await programs.remove(id)
  assert.equal(await add(host, 'games/Old Saga/System/saga.exe'), id)
  assert.deepEqual(start(), released)
})

test('a client of release 0.2.0, which names no folder, gives a game none of its neighbours', async () => {
  using host = await scanned({ ...FILES, 'games/Ours/Kids/kids.exe': EXE, 'games/Ours/Adults/adults.exe': EXE })
  assert.equal(host.room(await add(host, 'games/Ours/Kids/kids.exe')).runner.workingDirectory, 'HOME/games/Ours/Kids')
})

test('an .exe that was removed under release 0.2.0 finds its saves in ~/.wine again', async () => {
  using host = await scanned({ ...FILES, 'games/Old/old.exe': EXE })
  const id = host.releasedId('Added', 'HOME/games/Old/old.exe')
  host.put({ [`data/layers/ada/${id}/folders`]: '' })
  assert.equal(await add(host, 'games/Old/old.exe'), id)
  assert.equal(host.room(id).flavor, 'custom')
})
