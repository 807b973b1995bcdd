// SPDX-License-Identifier: Apache-2.0
// What restore.test.ts and restore-orders.test.ts share.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { promisify } from 'node:util'
import { ensureTools, startSimulatedCluster } from '@nestri/cluster'
import type { SimulatedCluster } from '@nestri/cluster'
import { GAME_QUIT_MESSAGE } from '@nestri/protocol'
import { freePorts } from '@nestri/runtime'
import { startOurs } from '@nestri/testing'
import { decodeJwt } from 'jose'
import { ROOT } from '../support/config.ts'
import { startOperator } from '../support/operator.ts'
import { eventually, Namespace } from './namespace.ts'
import type { Item } from './namespace.ts'

export const SESSION = 'portal-111111111111'
export const ROOM = { gpu: { mode: 'none' }, session: { startTimeoutSeconds: 3600, idleTimeoutSeconds: 0 } }
/** Tells the objects of the backup from those that the operator has made in their place. */
const MARK = 'test/from-backup'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
export const { api }: SimulatedCluster = stack.use(await startSimulatedCluster({ nodes: 1, crds: join(ROOT, 'crds') }))
export const kubeconfig: string = await api.kubeconfigFile()
export const kubectl: string = (await ensureTools(['kubectl'])).bin('kubectl')
const operator = stack.use(await startOperator(kubeconfig, { NESTRI_ROOM_NETWORK_POLICY: 'true' }))
export const games: Namespace = new Namespace(api, 'games')
const port = await freePorts()
export const tokens = { valid: '', removed: '', revoked: '' }
export let backup: Item[]

async function secret(name: string, key: string): Promise<string> {
  return Buffer.from((await games.get('Secret', name)).data?.[key] ?? '', 'base64').toString()
}

export async function playerToken(room: string, not = ''): Promise<string> {
  return await eventually(async () => {
    const token = await secret(`${room}-invites`, 'player-token')
    assert.notEqual(token, not)
    return token
  })
}

/** Asks for a session, as the portal does. */
export async function wish(room: string, person: string): Promise<void> {
  const sessions = [{ person, game: 'kart', room, home: person, seconds: 0 }]
  const data = { 'sessions.json': JSON.stringify({ version: 1, sessions }) }
  await eventually(async () => await games.patch('ConfigMap', 'main-portal-sessions', { data }))
}

export async function untilRunner(room: string): Promise<void> {
  await eventually(async () => {
    const { metadata } = await games.get('NestriRoom', room)
    assert.equal((await games.get('Pod', `${room}-runner`)).metadata.ownerReferences?.[0]?.uid, metadata.uid)
    assert.equal(decodeJwt(await secret(`${room}-runner-token`, 'token'))['uid'], metadata.uid)
  })
}

function asRestored({ metadata: { name, labels, annotations }, ...rest }: Item): Item {
  delete rest.status
  delete rest.spec?.nodeName
  if (rest.spec?.clusterIP !== 'None') {
    delete rest.spec?.clusterIP
    delete rest.spec?.clusterIPs
  }
  return { ...rest, metadata: { name, labels, annotations: { ...annotations, [MARK]: 'true' } } }
}

before(async () => {
  await games.request('POST', '/api/v1/namespaces', { metadata: { name: games.name } })
  const ports = { endpointPort: port, mediaPort: port - 100, workersPerPod: 2 }
  await games.create('NestriRelay', 'main', { ...ports, exposure: { type: 'NodePort' }, portal: {} })
  await games.create('NestriGame', 'kart', { title: 'Kart', room: ROOM })
  await games.create('NestriRoom', 'plays', { ...ROOM, storage: { saves: { enabled: false } } })
  await games.create('NestriRoom', 'sleeps', ROOM)
  // Bo has a home and no session.
  await wish('portal-000000000000', 'bo')
  await untilRunner('portal-000000000000')
  await wish(SESSION, 'ada')
  for (const room of [SESSION, 'plays', 'sleeps']) await untilRunner(room)
  await games.patch('Secret', 'main-portal-people', { stringData: { 'people.json': 'the accounts' } })

  tokens.revoked = await playerToken('sleeps')
  await games.patch('NestriRoom', 'sleeps', { spec: { session: { accessGeneration: 1 } } })
  tokens.removed = await playerToken('sleeps', tokens.revoked)
  const state = { terminated: { exitCode: 0, message: GAME_QUIT_MESSAGE } }
  const containerStatuses = [{ name: 'runner', image: '', imageID: '', ready: false, restartCount: 0, state }]
  await games.patch('Pod', 'sleeps-runner/status', { status: { phase: 'Succeeded', containerStatuses } })
  await eventually(async () => assert.equal((await games.get('NestriRoom', 'sleeps')).status?.phase, 'Suspended'))
  const signedPart = tokens.removed.slice(0, tokens.removed.lastIndexOf('.'))
  const id = createHash('sha256').update(signedPart).digest().toString('base64url', 0, 8)
  const { generation } = decodeJwt(tokens.removed)
  await games.patch('NestriRoom', 'sleeps/status', { status: { access: { removedLinks: [{ id, generation }] } } })
  tokens.valid = await playerToken('sleeps', tokens.removed)
  backup = await eventually(async () => {
    const items = await games.list()
    assert.match(JSON.stringify(items.find(({ kind }) => kind === 'NestriRelay')), /pvc\/ada-home/)
    assert.ok(!items.some(({ metadata }) => metadata.name.startsWith('portal-0')))
    return items.map(asRestored)
  })
})

/** kubectl reads an object and then creates it. If the operator creates it in between, a second run patches it. */
async function apply(item: Item): Promise<void> {
  const flags = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${api.folder}`, '--validate=false']
  const runOnce = async (): Promise<void> => {
    const run = promisify(execFile)(kubectl, [...flags, 'apply', '-n', games.name, '-f', '-'])
    run.child.stdin?.end(JSON.stringify(item))
    await run
  }
  await runOnce().catch(async (error: unknown) => {
    if (!String(error).includes('(AlreadyExists)')) throw error
    await runOnce()
  })
}

/** Restores objects one by one, and lets the operator react to each. `create` skips those that exist, as Velero does. */
export async function restore(verb: 'create' | 'apply', items: readonly Item[]): Promise<void> {
  for (const item of items) {
    if (verb === 'create') {
      const { status, text } = await api.request('POST', games.path(item.kind), { body: item })
      assert.ok(status === 201 || status === 409, text)
    } else {
      // Kubernetes refuses to change a pod that has been made again meanwhile.
      await apply(item).catch((error: unknown) => assert.equal(item.kind, 'Pod', String(error)))
    }
    await eventually(async () => assert.equal(await operator.metric('workqueue_depth'), 0))
  }
}

async function startRelay(): Promise<AsyncDisposable> {
  const folder = await mkdtemp(join(api.folder, 'relay-'))
  await mkdir(join(folder, 'keys'))
  for (const [file, text] of Object.entries((await games.get('Secret', 'main-relay-keys')).data ?? {})) {
    await writeFile(join(folder, 'keys', file), text, 'base64')
  }
  return startOurs('relay/src/main.ts', {
    ENDPOINT_PORT: String(port),
    WEBRTC_UDP_MUX: '0',
    NESTRI_WORKERS: '1',
    NESTRI_MESH: 'off',
    NESTRI_LISTEN_ADDRESS: '127.0.0.1',
    NESTRI_KEYS_DIR: join(folder, 'keys'),
    PERSIST_DIR: folder,
  })
}

async function answerTo(token: string): Promise<string> {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/signal`)
  const signal = AbortSignal.timeout(2_000)
  try {
    await once(socket, 'open', { signal })
    socket.send(JSON.stringify({ type: 'hello', version: 1, room: 'games.sleeps', token }))
    const [{ data }] = (await once(socket, 'message', { signal })) as [{ data: string }]
    return data
  } finally {
    socket.close()
  }
}

async function assertRecovered(): Promise<void> {
  await using _ = await startRelay()
  for (const room of ['plays', SESSION]) await untilRunner(room)
  await games.untilReason('NestriRoom', 'sleeps', 'GameQuit')
  await eventually(async () => assert.match(await answerTo(tokens.removed), /ERR_TOKEN_REMOVED/))
  assert.match(await answerTo(tokens.revoked), /ERR_TOKEN_GENERATION/)
  assert.match(await answerTo(tokens.valid), /"welcome"/)
  for (const { kind, metadata, data, spec } of backup) {
    if (kind === 'Pod' || !/-(keys?|people|home|saves|0)$/.test(metadata.name)) continue
    const found = await games.get(kind, metadata.name)
    assert.deepEqual([found.metadata.annotations?.[MARK], found.data, found.spec?.ports], ['true', data, spec?.ports])
  }
  await eventually(async () => {
    const ownerless = (await games.list()).filter(({ metadata }) => metadata.ownerReferences === undefined)
    assert.equal(
      ownerless.map(({ metadata }) => metadata.name).join(' '),
      'plays sleeps main kart nestri-runners main-portal-sessions main-portal-people main-portal-results ada-home bo-home sleeps-saves',
    )
  })
  // The restored session ends, and its player's next one gets the home.
  await wish('portal-222222222222', 'ada')
  await untilRunner('portal-222222222222')
}

export function testRestore(verb: 'create' | 'apply', order: string, items: () => Item[]): void {
  test(`a backup is restored by ${verb}, ${order}`, async () => {
    await games.clear()
    await restore(verb, items())
    await assertRecovered()
  })
}
