// SPDX-License-Identifier: Apache-2.0
// Runs the steps in its argument on one machine's real catalog and layers, and prints a `Handover`. It keeps the machine's
// folder until its input ends. operator/test/collection/pc-identity-model.test.ts starts it.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { GAMES, install, PcModel, PLAYERS } from '@nestri/homes/pc-model'
import type { Handover, PcLibrary, PcStep } from '@nestri/homes/pc-model'
import { maySee } from '@nestri/portal'
import { openLayers } from '../../src/sandbox/layers.ts'
import { Collection } from './collection.ts'

const PEOPLE = { guest: [], adult: ['adults'], kid: ['kids'], both: ['adults', 'kids'] }

using host = new Collection({})
const [shared, played] = [{} as Record<string, string[]>, new Set<string>()]
const storeAccounts = (): void => host.put({ 'data/library/people.json': { shared, recent: [...played] } })
const folderOf = (id: string): string =>
  host.catalog.pcPrograms.games.get(id)?.folder ?? assert.fail('the game is gone')
const dataOf = (part: string, person: string): string => join(host.home, 'data', part, person)

const machine: PcLibrary = {
  disks: ['games/pc', 'disk/pc'].map((path) => join(host.home, path)),
  scan: async () => {
    await host.catalog.scan()
    return host.catalog.games.map((game) => ({
      id: game.id,
      folder: folderOf(game.id),
      viewers: Object.entries(PEOPLE).flatMap(([name, groups]) =>
        maySee({ shared }, { role: 'player', groups }, game) ? name : [],
      ),
      hasNetwork: game.sandbox?.network !== 'none',
    }))
  },
  share: async (id, groups, hasNetwork) => {
    shared[id] = groups
    storeAccounts()
    if (hasNetwork) host.catalog.sandboxes?.choices.setNetwork([id], 'internet')
    await host.catalog.refresh()
  },
  placesOf: (person) => {
    fs.mkdirSync(dataOf('homes', person), { recursive: true })
    return { home: dataOf('homes', person), layers: dataOf('layers', person), copies: dataOf('copies', person) }
  },
  open: async (person, { id }, claim) => {
    played.add(id)
    storeAccounts()
    await host.catalog.recheck(id)
    await claim(host.catalog.identityOf(id))
    const folder = folderOf(id)
    const layers = await openLayers(join(dataOf('layers', person), id), [folder], join(folder, 'start.sh'))
    const { store, files } = layers.get(folder) ?? assert.fail('no layer')
    return { path: join(store, files), [Symbol.asyncDispose]: async () => undefined }
  },
}

const model = new PcModel(machine)
await model.explained(async () => {
  for (const disk of machine.disks) fs.mkdirSync(disk, { recursive: true })
  for (const game of Object.keys(GAMES)) install(join(machine.disks[0] ?? '', game), game)
  await host.start()
  await host.catalog.setFolders(['~/disk'])
  await model.scan()
  await model.shareAll()
  for (const game of model.listed) for (const person of PLAYERS) await model.play(person, game, true)
  for (const step of JSON.parse(process.argv[2] ?? '') as PcStep[]) await model.step(step)
  const games: Handover['games'] = []
  for (const game of model.listed) games.push({ folder: game.folder, loaded: await model.play('both', game, false) })
  const homes = PLAYERS.map((person): Handover['homes'][number] => [person, machine.placesOf(person)])
  process.stdout.write(
    `${JSON.stringify({ games, homes, saved: [...model.saved], log: model.log } satisfies Handover)}\n`,
  )
})
await text(process.stdin)
