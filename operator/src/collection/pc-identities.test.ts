// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mock, test } from 'node:test'
import { windowsProgram } from '@nestri/collections/pc-files'
import { CollectionWorld, roomOf } from '../../test/support/collection-world.ts'
import { IDENTITY_ANNOTATION } from '../api/game.ts'
import { gameName } from './game-spec.ts'
import { EMPTY_LEDGER } from './ledger.ts'

// The scanner trusts only folders that are not brand-new.
mock.timers.enable({ apis: ['Date'], now: 0 })

const [DAY, NIGHT] = ['pc/Day', 'pc/Night'].map((path) => gameName('all', { path }))

function put(world: CollectionWorld, path: string, data: string): void {
  world.write(`${path}/game.exe`, windowsProgram())
  world.write(`${path}/data.pak`, data)
}

async function scannedWorld(): Promise<CollectionWorld> {
  const world = new CollectionWorld([], { all: { programsPath: 'pc' } })
  for (const name of ['Day', 'Night']) put(world, `pc/${name}`, name)
  await world.scan('all')
  return world
}

/** Scans, and returns the NestriGames' names by their folders' names. */
async function namesIn(world: CollectionWorld): Promise<Record<string, string>> {
  await world.scan('all')
  const games = [...world.games.values()]
  return Object.fromEntries(
    games.map((game) => [roomOf(game).runner.workingDirectory.replace(/.*\//, ''), game.metadata.name]),
  )
}

async function answer(world: CollectionWorld, annotation: string): Promise<void> {
  const { heldBack = '' } = await world.scan('all')
  const { metadata } = world.collections.get('all') ?? assert.fail()
  metadata.annotations = {
    [annotation]: new RegExp(`${annotation}=(\\w+)`).exec(heldBack)?.[1] ?? assert.fail(heldBack),
  }
}

test('a NestriGame keeps its name through a swap, a new programsPath and a new volume', async () => {
  using world = await scannedWorld()
  world.move('pc/Day', 'pc/Old')
  world.move('pc/Night', 'pc/Day')
  assert.deepEqual(await namesIn(world), { Old: DAY, Day: NIGHT })
  world.move('pc', 'windows')
  world.apply('all', { programsPath: 'windows' })
  assert.deepEqual(await namesIn(world), { Old: DAY, Day: NIGHT })
  world.ledger = EMPTY_LEDGER
  assert.deepEqual(await namesIn(world), { Old: DAY, Day: NIGHT })
  assert.deepEqual((await world.scan('all')).write, [])
})

for (const [annotation, keepsName] of [
  ['nestri.io/same-games', true],
  ['nestri.io/new-games', false],
] as const)
  test(`a folder with other files in a game's place is held back until ${annotation} is set`, async () => {
    using world = await scannedWorld()
    world.remove('pc/Day')
    put(world, 'pc/Day', 'something else')
    assert.deepEqual(await namesIn(world), { Night: NIGHT })
    assert.match((await world.scan('all')).problems.join(), /pc\/Day is held back/)
    await answer(world, annotation)
    for (const _scan of [1, 2]) {
      const { Day = assert.fail('it is still held back') } = await namesIn(world)
      assert.equal(Day === DAY, keepsName)
    }
    assert.equal((await world.scan('all')).heldBack, undefined)
  })

test('games of release 0.3.0 keep their names, and are known by their content afterwards', async () => {
  using world = await scannedWorld()
  world.ledger = EMPTY_LEDGER
  for (const { metadata } of world.games.values()) delete metadata.annotations?.[IDENTITY_ANNOTATION]
  put(world, 'pc/Day', 'a patch during the upgrade')
  assert.deepEqual(await namesIn(world), { Day: DAY, Night: NIGHT })
  world.move('pc/Day', 'pc/Noon')
  assert.deepEqual(await namesIn(world), { Noon: DAY, Night: NIGHT })
})
