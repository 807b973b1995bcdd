// SPDX-License-Identifier: Apache-2.0
// A library's session that waits because of a mistake, such as its home's storage class, on a real API server.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { Wish } from '@nestri/protocol/library'
import { createLogger, systemClock, waitFor } from '@nestri/runtime'
import { GAMES } from '../../src/api/game.ts'
import { RELAYS } from '../../src/api/relay.ts'
import { ROOMS } from '../../src/api/room.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import { resources, type ResourceType } from '../../src/kube/objects.ts'
import { SESSION_INDEXERS } from '../../src/library/informers.ts'
import { createSessionController } from '../../src/library/session-controller.ts'
import { waitingSpecPatch } from '../../src/library/waiting-session.ts'
import { running } from '../kube/support.ts'
import { CONFIG } from '../support/room-fixtures.ts'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const server = stack.use(await startApiServer())
await applyCrds(server, new URL('../../../crds', import.meta.url).pathname)
const log = createLogger('test', 'silent')
const access = await fromKubeConfigFiles([await server.kubeconfigFile()])
const kube = stack.use(createKube({ access, userAgent: 'test', log }))
const { client, metrics } = kube
const informers = {
  rooms: kube.informer(ROOMS, { indexers: SESSION_INDEXERS }),
  relays: kube.informer(RELAYS),
  games: kube.informer(GAMES),
  configMaps: kube.informer(resources.configMaps),
}
const recorder = { record: () => {} }
const config = { ...CONFIG, acceptsUnenforced: true }
const options = { client, informers, config, recorder, metrics, log, clock: systemClock }
const parts = [...Object.values(informers), createSessionController(options)]
stack.use(running(async (signal) => void (await Promise.all(parts.map(async (part) => await part.run(signal))))))

const ROOM = 'portal-111111111111'
const key = (name: string) => ({ namespace: 'default', name })
const until = async <T>(what: string, condition: () => T) => await waitFor(condition, { what, deadlineMs: 20_000 })
const create = async (type: ResourceType, name: string, spec: object) =>
  await client.create(type, { apiVersion: 'nestri.io/v1alpha1', kind: type.kind, metadata: key(name), ...{ spec } })
const spec = () => informers.rooms.get(key(ROOM))?.spec
const homeClass = () => spec()?.storage.home?.storageClassName
const setLibraryClass = async (homeStorageClassName: string | null) =>
  await client.mergePatch(RELAYS, key('main'), { spec: { portal: { homeStorageClassName } } })

async function ask(seconds: number): Promise<void> {
  const sessions = [{ person: 'ada', game: 'kart', room: ROOM, home: 'ada', seconds }]
  const data = { 'sessions.json': JSON.stringify({ version: 1, sessions }) }
  await client.mergePatch(resources.configMaps, key('main-portal-sessions'), { data })
}

test('a session follows the storage class of its library or game only while its own class is missing', async () => {
  await create(GAMES, 'kart', { title: 'Kart', room: {} })
  await create(RELAYS, 'main', { portal: { homeStorageClassName: 'locl' } })
  await until('the ConfigMap', () => informers.configMaps.get(key('main-portal-sessions')))
  await ask(0)
  await until('the room', () => homeClass() === 'locl')

  await setLibraryClass('lokal')
  await until('the relay', () => informers.relays.get(key('main'))?.spec.portal?.homeStorageClassName === 'lokal')
  await ask(600)
  await until('a pass', () => spec()?.session.maxDurationSeconds === 660)
  await ask(1_200)
  await until('the end of that pass', () => spec()?.session.maxDurationSeconds === 1_260)
  assert.equal(homeClass(), 'locl')

  const lastTransitionTime = '2027-01-01T00:00:00Z'
  const missing = { type: 'PodScheduled', status: 'False', reason: 'StorageClassNotFound', message: '' }
  const body = { status: { conditions: [{ ...missing, lastTransitionTime }] } }
  const path = `/apis/nestri.io/v1alpha1/namespaces/default/nestrirooms/${ROOM}/status`
  const { status, text } = await server.request('PATCH', path, { body })
  assert.equal(status, 200, text)
  await until("the library's class", () => homeClass() === 'lokal')
  await setLibraryClass(null)
  await until('the default class', () => homeClass() === undefined)
  await client.mergePatch(GAMES, key('kart'), { spec: { home: { storageClassName: 'local' } } })
  await until("the game's class", () => homeClass() === 'local')
})

test('a session follows its corrected game until its runner has started, unless testers cannot play that', async () => {
  const room = 'portal-222222222222'
  const runner = () => informers.rooms.get(key(room))?.spec.runner
  let seconds = 600
  const wish = async (): Promise<void> => {
    const sessions = [{ person: 'tester', game: 'racer', room, home: 'tester', seconds: ++seconds, isTester: true }]
    const data = { 'sessions.json': JSON.stringify({ version: 1, sessions }) }
    await client.mergePatch(resources.configMaps, key('main-portal-sessions'), { data })
    await until('a pass', () => informers.rooms.get(key(room))?.spec.session.maxDurationSeconds === seconds + 60)
  }
  const change = async (changed: object): Promise<void> => {
    const { metadata } = await client.mergePatch(GAMES, key('racer'), { spec: { room: { runner: changed } } })
    await until('the game', () => informers.games.get(key('racer'))?.metadata.generation === metadata.generation)
    // The second pass shows that the first one is over.
    await wish()
    await wish()
  }
  await create(GAMES, 'racer', { title: 'Racer', room: { runner: { logGameOutput: true } } })
  await until('the game', () => informers.games.get(key('racer')))
  await wish()
  const { uid } = informers.rooms.get(key(room))?.metadata ?? {}

  await change({ imagePullSecrets: [{ name: 'registry' }], logGameOutput: null })
  assert.deepEqual([runner()?.imagePullSecrets, runner()?.logGameOutput], [[{ name: 'registry' }], undefined])
  const corrected = informers.rooms.get(key(room)) ?? assert.fail()
  assert.partialDeepStrictEqual(corrected, { metadata: { uid }, spec: { relayRef: { name: 'main' } } })
  const game = informers.games.get(key('racer')) ?? assert.fail()
  const same = { person: 'tester', game: 'racer', room, home: 'tester', seconds, isTester: true } as Wish
  assert.equal(waitingSpecPatch(corrected, game, same, CONFIG), undefined, 'an unchanged game costs no write')

  await change({ allowSandbox: true })
  assert.equal(runner()?.allowSandbox, false)
  await change({ allowSandbox: false, env: [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'a', key: 'b' } } }] })
  assert.deepEqual(runner()?.env, [])

  const body = { status: { timestamps: { startedAt: '2027-01-01T00:00:00Z' } } }
  await server.request('PATCH', `/apis/nestri.io/v1alpha1/namespaces/default/nestrirooms/${room}/status`, { body })
  await until('the start', () => informers.rooms.get(key(room))?.status?.timestamps?.startedAt)
  await change({ env: [], image: 'example.org/next' })
  assert.equal(runner()?.image, '')
})
