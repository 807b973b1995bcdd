// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { mirrorIn } from '@nestri/homes'
import { aRoom } from '../../../test/support/room-fixtures.ts'
import { gamesVolume } from './games-volume.ts'

type Spec = NonNullable<Parameters<typeof aRoom>[0]>

const QUEST = { workingDirectory: '/games/quest/' }
const MIRROR = '/games/quest home:.saved-beside/doom/files/games/quest rw'
const folders = (...paths: string[]) => paths.map((path) => ({ path, readOnly: true }))

function volumeOf({ storage, ...spec }: Spec) {
  const room = aRoom({ ...spec, storage: { ...storage, library: { existingClaim: 'nas', ...storage?.library } } })
  return gamesVolume({ room })
}

function mountsOf(spec: Spec): string[] {
  return volumeOf(spec).mounts.map(
    ({ mountPath, name, subPath = '', readOnly }) => `${mountPath} ${name}:${subPath} ${readOnly ? 'ro' : 'rw'}`,
  )
}

test('a game gets a mirror of its folder, and nothing else of the volume', () => {
  const own = [MIRROR, '/.nestri-originals/games/quest library:quest ro']
  assert.deepEqual(mountsOf({ runner: QUEST }), own)
  assert.deepEqual(mountsOf({ runner: QUEST, storage: { folders: folders('/games/quest') } }), own)
  assert.deepEqual(mountsOf({ runner: QUEST, storage: { library: { mirrorMiB: 0 } } }), [
    '/games/quest library:quest ro',
  ])
})

test('a game that names the root keeps the whole volume', () => {
  const spec = { runner: QUEST, storage: { folders: folders('/games') } }
  assert.deepEqual(mountsOf(spec), ['/games library: ro', MIRROR, '/.nestri-originals/games library: ro'])
})

test('no mount shows a folder that is neither named nor the own one of the game', async () => {
  const names = ['a', 'ab', 'a/b', 'b', 'b c']
  const spelled = (name: string) => fc.constantFrom(`/games/${name}`, `/games//${name}/`, `/games/z/../${name}`)
  const aFolder = fc.constantFrom(...names).chain((name) => fc.record({ name: fc.constant(name), path: spelled(name) }))
  const property = fc.property(aFolder, fc.array(aFolder, { maxLength: 2 }), fc.boolean(), (own, named, readOnly) => {
    const storage = { library: { readOnly }, folders: folders(...named.map(({ path }) => path)) }
    const { mounts } = volumeOf({ runner: { workingDirectory: own.path, launchCommand: ['./run'] }, storage })
    const mounted = mounts.filter(({ name }) => name === 'library').map(({ subPath }) => (subPath ? `${subPath}/` : ''))
    const allowed = [own, ...named].map(({ name }) => `${name}/`)
    for (const file of [...names, 'z'].map((name) => `${name}/file`)) {
      const isBelow = (folder: string): boolean => file.startsWith(folder)
      assert.equal(mounted.some(isBelow), allowed.some(isBelow), file)
    }
  })
  await fc.assert(property, { seed: 1 })
})

test("the game's folder is also found by its program", () => {
  for (const runner of [
    { launchCommand: ['/games/quest/run'] },
    { launchCommand: ['/usr/bin/wine', '/games/quest/QUEST.EXE'] },
    { launchCommand: ['../run'], workingDirectory: '/games/quest/bin' },
  ])
    assert.equal(mountsOf({ runner })[0], MIRROR)
})

test("a Windows game's top folder is its mirror, whose size is automatic unless the room sets one", () => {
  const program = '/games/quest/nestri-windows/drive_c/Program Files/Quest/bin/quest.exe'
  const flavor = 'windows'
  for (const start of [
    ['wine'],
    ['env', '-C', '/games/quest/bin', 'wine'],
    ['/games/wines/9/bin/wine'],
    ['/games/umu-run'],
  ]) {
    const runner = { ...QUEST, launchCommand: [...start, program, '/games/other/mod.exe'] }
    const storage = { folders: folders('/games/wines/9', '/games/quest') }
    const wholeForWine = start[0]?.startsWith('/games/') ? ['/games library: ro'] : []
    assert.deepEqual(mountsOf({ flavor, runner }).slice(0, -1), [...wholeForWine, MIRROR])
    assert.deepEqual(mountsOf({ flavor, runner, storage }).slice(0, 2), ['/games/wines/9 library:wines/9 ro', MIRROR])
  }
  const specs: Spec[] = [{ flavor }, { flavor, storage: { library: { mirrorMiB: 256 } } }, {}]
  const automatic = specs.map((spec) => mirrorIn(volumeOf({ ...spec, runner: QUEST }).env)?.isAutomatic)
  assert.deepEqual(automatic, [true, undefined, undefined])
})

test('rooms whose folder is not known keep their one mount, and get no init container', () => {
  const specs: Spec[] = [
    {},
    { runner: { workingDirectory: '/games2' } },
    { runner: { launchCommand: ['mednafen', '/games/gb/tetris.gb'] } },
    { runner: { launchCommand: ['sh', '-c', '/games/a/run /games/b/c.sh'] } },
    { runner: QUEST, flavor: 'retroarch' },
    { runner: QUEST, flavor: 'heroic' },
    { runner: { launchCommand: ['mednafen', '/games/a.gb'] }, storage: { library: { image: 'example.org/a:1' } } },
  ]
  const mounts = [{ name: 'library', mountPath: '/games', readOnly: true }]
  for (const spec of specs) assert.deepEqual(volumeOf(spec), { mounts, env: {}, prepare: undefined })
})

test("a home in the game's folder takes the place of the mirror", () => {
  const storage = { saves: { mountPath: '/games/quest/saves' } }
  assert.deepEqual(mountsOf({ runner: QUEST, storage }), ['/games/quest library:quest ro'])
})

test('a writable volume stays shared, unless its folders say which of them are writable', () => {
  const storage = { library: { readOnly: false }, folders: folders('/games/quest') }
  assert.deepEqual(mountsOf({ runner: QUEST, storage }), ['/games/quest library:quest rw'])
  storage.folders.unshift({ path: '/games/quest/scores', readOnly: false })
  assert.deepEqual(mountsOf({ storage }), [
    '/games/quest library:quest ro',
    '/games/quest/scores library:quest/scores rw',
  ])
})

test('a ROM gets only its files, even if it starts in the root of the volume', () => {
  const storage = { folders: folders('/games/gb/$(A).gb', '/games//gb/$(A).gb', '/games/../etc', '~/games') }
  const spec = { runner: { workingDirectory: '/games' }, storage }
  assert.deepEqual(mountsOf(spec), ['/games/gb/$(A).gb library:gb/$(A).gb ro'])
  assert.deepEqual(volumeOf(spec).prepare?.command.slice(4), ['/games/gb/$$(A).gb'])
})
