// SPDX-License-Identifier: Apache-2.0
// Random changes to the volume of nested collections. The check reads what each game mounts, and asks the portal who sees
// it. MODEL_SEED and MODEL_RUNS choose other sequences, and more of them.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { anyChange } from '@nestri/collections/model-volume'
import * as fc from 'fast-check'
import { CollectionWorld, PEOPLE } from '../../test/support/collection-world.ts'

const SEED = Number(process.env['MODEL_SEED'] ?? 1)
const RUNS = Number(process.env['MODEL_RUNS'] ?? (process.env['NESTRI_TEST_LONG'] === '1' ? 500 : 10))
const [EVERYBODY, ADULTS, KIDS] = [Object.keys(PEOPLE), ['adult', 'both'], ['kid', 'both']]
/** Who may see each ROM, written down without the code under test. */
const VIEWERS: Record<string, string[]> = {
  'roms/gb/Kart.gb': EVERYBODY,
  'roms/gb/Cellar.gb': ADULTS,
  'roms/gb/unsorted/Draft.gb': [],
  'roms/gb/kids/Pony.gb': KIDS,
  'roms/gb/kids/free/Ball.gb': EVERYBODY,
  'roms/gb/kids/parents/Tax.gb': ADULTS,
  'roms/psx/Saga.cue': EVERYBODY,
  'roms/psx/Quest.cue': EVERYBODY,
  'roms/psx/Zoo.cue': KIDS,
  'roms/psx/adults/Horror.cue': ADULTS,
  'roms/psx/adults/Night.cue': ADULTS,
  'roms/psx/club/psx/Poker.cue': ADULTS,
  'roms/psx/club/psx/Secret.cue': [],
  'roms/arcade/maze.zip': EVERYBODY,
}
const COLLECTIONS = {
  outer: {
    overrides: [
      { path: 'roms/gb/Cellar.gb', groups: ['adults'] },
      { path: 'roms/gb/unsorted', hidden: true },
      { path: 'roms/psx/Zoo.cue', groups: ['kids'] },
      { path: 'roms/psx/adults', groups: ['adults'] },
    ],
  },
  kids: { path: 'roms/gb/kids', groups: ['kids'], overrides: [{ path: 'roms/gb/kids/free', groups: [] }] },
  parents: { path: 'roms/gb/kids/parents', groups: ['adults'] },
  club: {
    path: 'roms/psx/club',
    groups: ['adults'],
    overrides: [{ path: 'roms/psx/club/psx/Secret.cue', hidden: true }],
  },
}
const NAMES = Object.keys(COLLECTIONS)

const anyStep = fc.record({
  changes: fc.array(anyChange, { minLength: 1, maxLength: 3 }),
  event: fc.constantFrom('none', 'none', 'none', 'restore', 'delete kids', 'delete club'),
  /** Scanners do not run in step. */
  scans: fc.shuffledSubarray(NAMES, { minLength: 1 }),
})

test('no change shows restricted content to a new person, and untouched games stay playable', async (t) => {
  // The scanner trusts only folders that are not brand-new.
  t.mock.timers.enable({ apis: ['Date'], now: 0 })
  const property = fc.property(fc.array(anyStep, { minLength: 2, maxLength: 5 }), async (steps) => {
    using world = new CollectionWorld(Object.keys(VIEWERS), COLLECTIONS)
    world.write('roms/psx/club/bios/scph5501.bin', 'bios')
    const { log, touched } = world.volume
    const scan = async (name: string) => {
      log.push(`scan ${name}`)
      await world.scan(name)
      for (const { tokens, viewers } of world.shown(name))
        for (const token of tokens) {
          const strangers = viewers.filter((person) => !VIEWERS[token.replace('token:', '')]?.includes(person))
          assert.deepEqual(strangers, [], `${token} is shown to them after:\n${log.join('\n')}`)
        }
    }
    const live = (names: string[]) => names.filter((name) => world.collections.has(name))
    for (const name of NAMES) await scan(name)
    for (const { changes, event, scans } of steps) {
      for (const change of changes) world.volume.apply(change)
      log.push(event)
      // A backup has the ledger and the collections, and none of their games.
      if (event === 'restore') world.games.clear()
      if (event.startsWith('delete')) world.delete(event.replace('delete ', ''))
      for (const name of live(scans)) await scan(name)
    }
    for (const name of live(NAMES)) await scan(name)
    const playable = live(NAMES).flatMap((name) => world.shown(name).filter(({ isPlayable }) => isPlayable))
    for (const [path, expected] of Object.entries(VIEWERS)) {
      const owner = NAMES.findLast((name) => path.includes(`/${name}/`)) ?? 'outer'
      if (touched.has(`token:${path}`) || !world.collections.has(owner)) continue
      const viewers = playable.filter(({ tokens }) => tokens.includes(`token:${path}`)).flatMap((game) => game.viewers)
      assert.deepEqual(viewers, expected, `${path} is untouched after:\n${log.join('\n')}`)
    }
  })
  await fc.assert(property, { seed: SEED, numRuns: RUNS, endOnFailure: true })
})
