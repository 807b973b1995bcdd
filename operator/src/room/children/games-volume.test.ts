// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mirrorIn } from '@nestri/homes'
import { aRoom, CONFIG } from '../../../test/support/room-fixtures.ts'
import { gamesVolume } from './games-volume.ts'

type Spec = NonNullable<Parameters<typeof aRoom>[0]>

const QUEST = { workingDirectory: '/games/quest/' }
const ENFORCED = { sandbox: { enforce: true } }
const MIRROR = '/games/quest home:.saved-beside/doom/files/games/quest rw'
const folders = (...paths: string[]) => paths.map((path) => ({ path, readOnly: true }))

function volumeOf({ storage, ...spec }: Spec) {
  const room = aRoom({ ...spec, storage: { ...storage, library: { existingClaim: 'nas', ...storage?.library } } })
  return gamesVolume({ room, config: CONFIG })
}

function mountsOf(spec: Spec): string[] {
  return volumeOf(spec).mounts.map(
    ({ mountPath, name, subPath = '', readOnly }) => `${mountPath} ${name}:${subPath} ${readOnly ? 'ro' : 'rw'}`,
  )
}

test('a game gets a mirror of its folder, and keeps the whole volume until the sandbox is enforced', () => {
  const spec = { runner: QUEST, storage: { folders: folders('/games/quest') } }
  assert.deepEqual(mountsOf(spec), ['/games library: ro', MIRROR, '/.nestri-originals/games library: ro'])
  assert.deepEqual(mountsOf({ ...spec, ...ENFORCED }), [MIRROR, '/.nestri-originals/games/quest library:quest ro'])
})

test("the game's folder is also found by its program", () => {
  for (const runner of [
    { launchCommand: ['/games/quest/run'] },
    { launchCommand: ['/usr/bin/wine', '/games/quest/QUEST.EXE'] },
    { launchCommand: ['../run'], workingDirectory: '/games/quest/bin' },
  ])
    assert.equal(mountsOf({ runner })[1], MIRROR)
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
    assert.equal(mountsOf({ flavor, runner })[1], MIRROR)
    assert.deepEqual(mountsOf({ flavor, runner, storage, ...ENFORCED }).slice(0, 2), [
      '/games/wines/9 library:wines/9 ro',
      MIRROR,
    ])
  }
  const specs: Spec[] = [{ flavor }, { flavor, storage: { library: { mirrorMiB: 256 } } }, {}]
  const automatic = specs.map((spec) => mirrorIn(volumeOf({ ...spec, runner: QUEST }).env)?.isAutomatic)
  assert.deepEqual(automatic, [true, undefined, undefined])
})

test('rooms that need no mirror keep their one mount, and get no init container', () => {
  const specs: Spec[] = [
    ENFORCED,
    { runner: { workingDirectory: '/games2' } },
    { runner: { launchCommand: ['mednafen', '/games/gb/tetris.gb'] } },
    { runner: { launchCommand: ['sh', '-c', '/games/a/run /games/b/c.sh'] } },
    { runner: QUEST, flavor: 'retroarch' },
    { runner: QUEST, storage: { library: { mirrorMiB: 0 } } },
    { runner: QUEST, storage: { saves: { mountPath: '/games/quest/saves' } } },
  ]
  const mounts = [{ name: 'library', mountPath: '/games', readOnly: true }]
  for (const spec of specs) assert.deepEqual(volumeOf(spec), { mounts, env: {}, prepare: undefined })
})

test('a writable volume stays shared, unless its folders say which of them are writable', () => {
  const storage = { library: { readOnly: false }, folders: folders('/games/quest') }
  assert.deepEqual(mountsOf({ runner: QUEST, storage }), ['/games library: rw'])
  assert.deepEqual(mountsOf({ runner: QUEST, storage, ...ENFORCED }), ['/games/quest library:quest rw'])
  storage.folders.unshift({ path: '/games/quest/scores', readOnly: false })
  assert.deepEqual(mountsOf({ storage, ...ENFORCED }), [
    '/games/quest library:quest ro',
    '/games/quest/scores library:quest/scores rw',
  ])
})

test('a ROM gets only its files, even if it starts in the root of the volume', () => {
  const storage = { folders: folders('/games/gb/$(A).gb', '/games//gb/$(A).gb', '/games/../etc', '~/games') }
  const spec = { ...ENFORCED, runner: { workingDirectory: '/games' }, storage }
  assert.deepEqual(mountsOf(spec), ['/games/gb/$(A).gb library:gb/$(A).gb ro'])
  assert.deepEqual(volumeOf(spec).prepare?.command.slice(4), ['/games/gb/$$(A).gb'])
})
