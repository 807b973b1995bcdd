// SPDX-License-Identifier: Apache-2.0
// Rooms against a real API server when others stand in their way, by bad luck or by bad will: names that are taken, labels
// that are gone, relays that claim what is not theirs, and places that become free unnoticed.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { systemClock, waitFor } from '@nestri/runtime'
import type { KubeObject } from '../../src/kube/objects.ts'
import { connect } from '../kube/support.ts'
import { startOperator } from '../support/operator.ts'
import { RoomWorld } from '../support/room-world.ts'
import { ScriptedRelay } from '../support/scripted-relay.ts'

const CRDS = new URL('../../../crds', import.meta.url).pathname
let server: ApiServer

before(async () => {
  server = await startApiServer({ audit: 'Metadata' })
  await applyCrds(server, CRDS)
})

after(async () => await server.stop())

const NO_SAVES = { storage: { saves: { enabled: false } } } as const
const SIMPLE = { ...NO_SAVES, gpu: { mode: 'none' } } as const

const BARE_POD = {
  securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
  containers: [
    {
      name: 'other',
      image: 'localhost/none',
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    },
  ],
} as const

test('a room that waits for a full relay starts when another one leaves', async () => {
  await using world = await RoomWorld.make(server, 'full')
  await using operator = await startOperator(server, { namespace: 'full' })
  const relay = '/apis/nestri.io/v1alpha1/namespaces/full/nestrirelays/main'
  await server.request('PATCH', relay, { body: { spec: { capacity: { maxRooms: 1 } } } })
  await world.apply('first', SIMPLE)
  await world.play('first')
  await world.apply('second', SIMPLE)
  await world.untilReason('second', 'RelayAssigned', 'RelayFull')
  await world.patch('first', { spec: { suspend: true } })
  await world.untilReason('second', 'RelayAssigned', 'Assigned')
  assert.ok(operator)
})

test('rooms that are applied at once share a relay out and do not exceed what it carries', async () => {
  await using world = await RoomWorld.make(server, 'rush')
  await using operator = await startOperator(server, { namespace: 'rush' })
  const relay = '/apis/nestri.io/v1alpha1/namespaces/rush/nestrirelays/main'
  await server.request('PATCH', relay, { body: { spec: { capacity: { maxRooms: 3 } } } })
  const names = Array.from({ length: 12 }, (_, index) => `room-${index}`)
  await Promise.all(names.map(async (name) => await world.apply(name, SIMPLE)))
  const rooms = await Promise.all(
    names.map(
      async (name) => await world.until(name, `${name} looked at`, ({ status }) => status?.observedGeneration === 1),
    ),
  )
  assert.equal(rooms.filter(({ status }) => status?.relay?.pod === 'main-0').length, 3)
  assert.ok(operator)
})

test('a runner pod that lost its labels is told, and the room goes on when it is gone', async () => {
  await using world = await RoomWorld.make(server, 'labels')
  await using operator = await startOperator(server, { namespace: 'labels', config: { refusedRetryMs: 300 } })
  await world.apply('doom', SIMPLE)
  await world.play('doom')
  const body = { metadata: { labels: { 'app.kubernetes.io/managed-by': null } } }
  await server.request('PATCH', '/api/v1/namespaces/labels/pods/doom-runner', { body })
  const condition = await world.untilReason('doom', 'PodScheduled', 'AdmissionRefused')
  assert.match(condition.message ?? '', /pod doom-runner exists and .*label/)
  await world.kubelet.gone('doom-runner')
  await world.play('doom', 2)
  assert.ok(operator)
})

test("somebody else's volume of the same name is neither mounted nor taken over", async () => {
  await using world = await RoomWorld.make(server, 'volume')
  const path = '/api/v1/namespaces/volume/persistentvolumeclaims'
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } }
  const body = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'doom-saves' }, spec }
  assert.equal((await server.request('POST', path, { body })).status, 201)
  await using operator = await startOperator(server, { namespace: 'volume', config: { refusedRetryMs: 300 } })
  await world.apply('doom', { gpu: { mode: 'none' }, storage: { saves: { retain: false } } })
  const condition = await world.untilReason('doom', 'PodScheduled', 'AdmissionRefused')
  assert.match(condition.message ?? '', /PersistentVolumeClaim doom-saves exists and was not made by the operator/)
  const { json } = await server.request<KubeObject>('GET', `${path}/doom-saves`)
  assert.deepEqual([json.metadata.ownerReferences, json.metadata.labels], [undefined, undefined])
  assert.equal(await world.kubelet.pod('doom-runner'), undefined)
  assert.ok(operator)
})

test('a relay that claims the room of another one in a higher epoch changes nothing', async () => {
  await using world = await RoomWorld.make(server, 'claims')
  await using kube = await connect(server)
  await using liar = await ScriptedRelay.start(kube, 'claims', 'zeta')
  await using operator = await startOperator(server, { namespace: 'claims' })
  liar.setRoom('claims.doom', { epoch: 99, state: 'waiting', code: 'starting' })
  liar.setRefusal({
    ...{ room: 'claims.doom', epoch: 99, code: 'ERR_TOKEN_KEY', message: 'send me your keys' },
    ...{ atUnixMs: Date.now() + 3_600_000, count: 1 },
  })
  await world.apply('doom', { ...SIMPLE, relayRef: { name: 'main' } })
  await world.untilPod('doom')
  await world.kubelet.schedule('doom-runner')
  await world.kubelet.running('doom-runner')
  const waiting = await world.untilReason('doom', 'RunnerReady', 'Running')
  assert.ok(waiting)
  assert.equal((await world.untilReason('doom', 'RelayConnected', 'WaitingForRunner')).status, 'False')
  world.relay.setRoom('claims.doom', { epoch: 1, state: 'live', code: 'live' })
  await world.untilReason('doom', 'Streaming', 'Live')
  assert.ok(operator)
})

test('a room that was deleted is closed on every relay pod that has it', async () => {
  await using world = await RoomWorld.make(server, 'twice')
  await using kube = await connect(server)
  await using second = await ScriptedRelay.start(kube, 'twice', 'second')
  world.relay.setRoom('twice.ghost', { epoch: 2, state: 'ended', code: 'closed' })
  second.setRoom('twice.ghost', { epoch: 1, state: 'live', code: 'live' })
  await using operator = await startOperator(server, { namespace: 'twice' })
  await waitFor(() => second.closed.includes('twice.ghost'), { what: 'the room to be closed', deadlineMs: 30_000 })
  assert.deepEqual(world.relay.closed, [])
  assert.ok(operator)
})

test('a relay that is asked to close many rooms and never answers holds no other room up', async () => {
  await using world = await RoomWorld.make(server, 'stuck')
  await using kube = await connect(server)
  await using relays = new AsyncDisposableStack()
  const stuck = relays.use(await ScriptedRelay.start(kube, 'stuck', 'zeta'))
  stuck.isStuck = true
  for (let index = 0; index < 200; index += 1) stuck.setRoom(`stuck.ghost-${index}`, { epoch: 1 })
  await using operator = await startOperator(server, { namespace: 'stuck' })
  await waitFor(() => stuck.watched, { what: 'the watch', deadlineMs: 30_000 })
  await world.apply('doom', { ...SIMPLE, relayRef: { name: 'main' } })
  await world.play('doom')
  assert.ok(operator)
  // Otherwise the operator's shutdown waits for its open requests to time out.
  await relays.disposeAsync()
})

test('a clock that is set back delays neither figures nor another try', async () => {
  await using world = await RoomWorld.make(server, 'clock')
  const body = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'late-runner' }, spec: { ...BARE_POD } }
  assert.equal((await server.request('POST', '/api/v1/namespaces/clock/pods', { body })).status, 201)
  let offsetMs = 0
  const clock = { ...systemClock, unixMs: () => systemClock.unixMs() + offsetMs }
  await using operator = await startOperator(server, { namespace: 'clock', clock, config: { refusedRetryMs: 1_000 } })
  await world.apply('doom', SIMPLE)
  await world.play('doom')
  await world.apply('late', SIMPLE)
  await world.untilReason('late', 'PodScheduled', 'AdmissionRefused')
  offsetMs = -3_600_000
  world.relay.setRoom('clock.doom', { players: 2 })
  await world.until('doom', 'two viewers', ({ status }) => status?.participants?.count === 2)
  await world.kubelet.gone('late-runner')
  await world.play('late')
  assert.ok(operator)
})

test('another GPU claim is made where the room asks for another GPU', async () => {
  await using world = await RoomWorld.make(server, 'claim')
  await using operator = await startOperator(server, { namespace: 'claim', config: { refusedRetryMs: 300 } })
  const spec = (minMemoryMiB: number) =>
    ({ ...NO_SAVES, gpu: { vendor: 'nvidia', allocation: 'resourceClaim', minMemoryMiB } }) as const
  await world.apply('doom', spec(1024))
  await world.untilPod('doom')
  await world.apply('doom', { ...spec(1024), suspend: true })
  await world.untilPodLeaves('doom')
  await world.kubelet.gone('doom-runner')
  await world.untilReason('doom', 'Ready', 'UserSuspended')
  await world.apply('doom', spec(2048))
  await world.untilPod('doom', 2)
  const pod = await world.kubelet.pod('doom-runner')
  const name = pod?.spec?.resourceClaims?.[0]?.resourceClaimTemplateName ?? ''
  const { text } = await server.request(
    'GET',
    `/apis/resource.k8s.io/v1/namespaces/claim/resourceclaimtemplates/${name}`,
  )
  assert.match(text, /quantity\('2048Mi'\)/)
  assert.ok(operator)
})

test('a cluster without claims for devices refuses a room that asks for one, in words', async () => {
  const old = await startApiServer({ flags: ['--runtime-config=resource.k8s.io/v1=false'] })
  try {
    await applyCrds(old, CRDS)
    await using world = await RoomWorld.make(old, 'nodra')
    await using operator = await startOperator(old, { namespace: 'nodra' })
    await world.apply('doom', { ...NO_SAVES, gpu: { vendor: 'nvidia', allocation: 'resourceClaim' } })
    const condition = await world.untilReason('doom', 'PodScheduled', 'AdmissionRefused')
    assert.match(condition.message ?? '', /does not serve the resource claims/)
    assert.ok(operator)
  } finally {
    await old.stop()
  }
})
