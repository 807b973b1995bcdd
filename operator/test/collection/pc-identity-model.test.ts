// SPDX-License-Identifier: Apache-2.0
// Random changes to a library of PC games, first on one machine and then on a cluster, with the real scanner, plan and
// mirrors. MODEL_SEED and MODEL_RUNS choose other sequences, and more of them.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { clearMirrors, fillMirror, mirrorPath, volumePlaces } from '@nestri/homes'
import { ACTION_NAMES, gameIn, GAMES, PcModel } from '@nestri/homes/pc-model'
import type { Handover, PcLibrary, PcStep } from '@nestri/homes/pc-model'
import { gameIdentity } from '@nestri/protocol/library'
import * as fc from 'fast-check'
import { parseAnnotation } from '../../src/api/annotations.ts'
import { IDENTITY_ANNOTATION } from '../../src/api/game.ts'
import { identityAnnotations } from '../../src/library/session-identity.ts'
import { CollectionWorld, roomOf, viewersOf } from '../support/collection-world.ts'

const SEED = Number(process.env['MODEL_SEED'] ?? 1)
const RUNS = Number(process.env['MODEL_RUNS'] ?? (process.env['NESTRI_TEST_LONG'] === '1' ? 60 : 4))
const MACHINE = join(import.meta.dirname, '../../../local/test/support/pc-model-main.ts')
const { signal } = new AbortController()

const choice = fc.noBias(fc.nat(999))
const anyChange = fc.record({ action: fc.constantFrom(...ACTION_NAMES), folder: choice, other: choice })
const anyStep = fc.record({
  changes: fc.array(anyChange, { minLength: 1, maxLength: 2 }),
  played: choice,
  sharesNew: fc.boolean(),
})

function clusterOf(world: CollectionWorld): PcLibrary {
  const homeOf = (person: string): string => join(world.root, '.homes', person)
  return {
    disks: [join(world.root, 'pc')],
    scan: async () => {
      await world.offers()
      return [...world.games.values()].map((game) => ({
        id: game.metadata.name,
        folder: roomOf(game).runner.workingDirectory.replace('/games', world.root),
        viewers: viewersOf(game),
        hasNetwork: roomOf(game).sandbox?.network !== 'none',
      }))
    },
    placesOf: (person) => volumePlaces(homeOf(person)),
    open: async (person, { id, folder }, claim) => {
      const annotations = identityAnnotations(world.games.get(id) ?? assert.fail(), world.games.values())
      const settings = { game: id, folder: folder.replace(world.root, '/games'), copyBytes: 2 ** 20 }
      // The pod has mounted this folder before its runner starts.
      const path = join(homeOf(person), mirrorPath(settings))
      fs.mkdirSync(path, { recursive: true })
      const mounted = fs.statSync(path).ino
      await claim(parseAnnotation(gameIdentity, annotations[IDENTITY_ANNOTATION]))
      assert.equal(fs.statSync(path).ino, mounted)
      await fillMirror({ home: homeOf(person), originals: folder }, settings, signal)
      return { path, [Symbol.asyncDispose]: async () => await clearMirrors(homeOf(person), signal) }
    },
  }
}

/** Runs the steps on a machine. Then copies its games, gives them the same groups, and lays its homes out as a restore does. */
async function moveFromMachine(
  steps: PcStep[],
  world: CollectionWorld,
  model: PcModel,
): Promise<Map<string, string[]>> {
  const child = spawn(process.execPath, ['--conditions=source', MACHINE, JSON.stringify(steps)])
  const [errors, exited] = [text(child.stderr), once(child, 'exit')]
  const first = await createInterface(child.stdout)[Symbol.asyncIterator]().next()
  const { games, homes, saved, log } = JSON.parse(first.done ? assert.fail(await errors) : first.value) as Handover
  const overrides = games.flatMap(({ folder }) => {
    const isTaken = fs.existsSync(join(world.root, 'pc', basename(folder)))
    const path = `pc/${basename(folder)}${isTaken ? ' 2' : ''}`
    fs.cpSync(folder, join(world.root, path), { recursive: true })
    const { groups } = GAMES[gameIn(folder)] ?? { groups: [] }
    return groups?.length === 0 ? [] : { path, ...(groups ? { groups } : { hidden: true }) }
  })
  world.apply('games', { programsPath: 'pc', overrides })
  for (const [person, { home, layers = '' }] of homes) {
    const volume = model.library.placesOf(person).home
    fs.cpSync(home, volume, { recursive: true })
    fs.cpSync(layers, join(volume, '.saved-beside'), { recursive: true })
  }
  model.saved = new Map(saved)
  model.log.push(...log, 'move to a cluster')
  // With two folders of one game, either may get the saves.
  const isSimple = !log.some((line) => /^(copy|overwrite|reinstall)/.test(line))
  const loaded = new Map(isSimple ? games.map((game) => [gameIn(game.folder), game.loaded]) : [])
  child.stdin.end()
  await exited
  return loaded
}

test('no change gives a PC game or a network to a new person, and every save is loaded by its game or listed', async (t) => {
  // The scanner trusts only folders that are not brand-new.
  t.mock.timers.enable({ apis: ['Date'], now: 0 })
  const steps = (maxLength: number): fc.Arbitrary<PcStep[]> => fc.array(anyStep, { minLength: 2, maxLength })
  const property = fc.property(steps(6), steps(3), async (onMachine, onCluster) => {
    using world = new CollectionWorld([], {})
    const model = new PcModel(clusterOf(world))
    await model.explained(async () => {
      const loaded = await moveFromMachine(onMachine, world, model)
      await model.scan()
      for (const game of loaded.size === 0 ? [] : model.listed)
        assert.deepEqual(await model.play('both', game, false), loaded.get(gameIn(game.folder)))
      for (const step of onCluster) await model.step(step)
      await model.findEverySave()
    })
  })
  await fc.assert(property, { seed: SEED, numRuns: RUNS, endOnFailure: true })
})
