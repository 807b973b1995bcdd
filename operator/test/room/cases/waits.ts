// SPDX-License-Identifier: Apache-2.0
// What a room waits for before it has a runner: a relay, a node, a GPU, a volume.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timestamp } from '../../../src/api/conditions.ts'
import type { Observed } from '../../../src/room/state/observed.ts'
import { condition, decide, reasons, stored } from '../../support/decisions.ts'
import {
  CONFIG,
  NOW_MS,
  aPod,
  aRelay,
  aRoom,
  aStatus,
  aRoomInfo,
  merged,
  running,
  unscheduled,
} from '../../support/room-fixtures.ts'

const GPU = { gpu: { mode: 'exclusive', vendor: 'nvidia' } } as const
const WITH_GPUS = {
  resources: new Set(['nvidia.com/gpu']),
  deviceClasses: new Set<string>(),
  runtimeClasses: new Set<string>(),
  labelValues: new Map(),
}
const GPU_ANNOTATIONS = {
  metadata: {
    annotations: {
      'nestri.io/gpu-resource': 'nvidia.com/gpu',
      'nestri.io/gpu-allocation': 'extendedResource',
      'nestri.io/gpu-vendor': 'nvidia',
    },
  },
} as const

test('a flavor without an image is told as a spec that cannot be used', () => {
  const plan = decide({ room: aRoom({ flavor: 'lutris' }) })
  assert.match(condition(plan, 'Accepted').message ?? '', /spec.runner.image='' cannot be used.*flavor lutris/)
  assert.deepEqual([plan.status.phase, plan.create], ['Failed', undefined])
  assert.equal(reasons(plan)['PodScheduled'], 'InvalidSpec')
})

const RELAYS: Record<string, [Partial<Observed>, string, RegExp]> = {
  'no relay at all': [{ relays: [] }, 'NoRelayAvailable', /no NestriRelay carries rooms of namespace play/],
  'no relay with the labels': [
    { room: aRoom({ relaySelector: { matchLabels: { zone: 'a' } } }) },
    'NoRelayAvailable',
    /with labels zone=a/,
  ],
  'a relay that does not exist': [{ room: aRoom({ relayRef: { name: 'other' } }) }, 'RelayNotFound', /play\/other/],
  'a relay for its own namespace alone': [
    {
      room: aRoom({ relayRef: { name: 'far', namespace: 'infra' } }),
      relays: [aRelay({ name: 'far', namespace: 'infra' })],
    },
    'RelayNotAllowed',
    /infra\/far/,
  ],
  'a relay whose pods are not ready': [
    { relays: [aRelay({ pods: [] })] },
    'RelayNotReady',
    /no pod of NestriRelay main/,
  ],
  'a full relay': [
    { relays: [aRelay({ spec: { capacity: { maxRooms: 2 } } })], boundRooms: () => 2 },
    'RelayFull',
    /2 on each pod/,
  ],
}
for (const [what, [change, reason, words]] of Object.entries(RELAYS)) {
  test(`${what}: the room waits with ${reason}`, () => {
    const plan = decide(change)
    assert.equal(reasons(plan)['RelayAssigned'], reason)
    assert.match(condition(plan, 'RelayAssigned').message ?? '', words)
    assert.deepEqual([plan.create, plan.status.phase], [undefined, 'Pending'])
    assert.equal(reasons(plan)['PodScheduled'], 'WaitingForRelay')
    assert.equal(plan.events[0]?.reason, reason)
  })
}

test("the operator's own Secrets are handed to no relay outside the cluster and to no game", () => {
  for (const name of ['main-signing-keys', 'main-relay-keys', 'other-invites', 'other-runner-token']) {
    const plan = decide({ room: aRoom({ relayURL: 'wss://relay.example.org', relayTokenSecret: { name } }) })
    assert.match(condition(plan, 'Accepted').message ?? '', /^spec.relayTokenSecret.name=.* cannot be used: /)
    assert.deepEqual([plan.create, reasons(plan)['PodScheduled']], [undefined, 'InvalidSpec'])
    const env = [{ name: 'KEY', valueFrom: { secretKeyRef: { name, key: 'token' } } }]
    const given = decide({ room: aRoom({ runner: { env } }) })
    assert.match(condition(given, 'Accepted').message ?? '', /^spec.runner.env=.* cannot be used: /)
  }
})

test('a relay outside the cluster is taken as it is, and the operator says what it cannot see', () => {
  const room = aRoom({ relayURL: 'wss://relay.example.org', relayTokenSecret: { name: 'far-token', key: 'jwt' } })
  const first = decide({ room, relays: [] })
  assert.equal(reasons(first)['RelayAssigned'], 'ExternalRelay')
  assert.deepEqual(first.create?.token, { secret: 'far-token', key: 'jwt' })
  assert.equal(first.access, undefined)
  const pod = aPod(
    merged(running(), { metadata: { annotations: { 'nestri.io/relay-url': 'wss://relay.example.org' } } }),
  )
  const plan = decide({ room: stored(first, room), relays: [], pod, relayLink: 'unknown' })
  assert.deepEqual(
    [condition(plan, 'RelayConnected').status, condition(plan, 'Streaming').reason, condition(plan, 'Ready').status],
    ['Unknown', 'ExternalRelay', 'True'],
  )
  assert.equal(plan.status.joinURL, 'https://relay.example.org/?room=play.doom')
})

test('a relay that is drained keeps its room until it is gone', () => {
  const relay = aRelay()
  const pods = (relay.status?.pods ?? []).map((pod) => ({ ...pod, draining: true }))
  const plan = decide({
    room: aRoom({}, aStatus()),
    relays: [aRelay({ pods })],
    pod: aPod(running()),
    info: aRoomInfo(),
  })
  assert.deepEqual([reasons(plan)['RelayAssigned'], plan.status.phase], ['Draining', 'Draining'])
  assert.equal(plan.status.epoch, 1)
  assert.equal(condition(plan, 'Ready').status, 'True')
})

const UNPLACED: Record<string, [string, string, string?]> = {
  WaitingForGPU: ['0/2 nodes are available: 2 Insufficient nvidia.com/gpu.', 'Queued'],
  Unschedulable: ['0/2 nodes are available: 2 Insufficient cpu. preemption: 0/2 nodes', 'Scheduling'],
  SaveVolumePending: ['0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.', 'Pending'],
  SaveVolumeInUse: [
    '0/1 nodes are available: 1 node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode.',
    'Pending',
  ],
  ClaimPending: ['waiting for resource claim template "own" to be created', 'Scheduling'],
  QuotaExceeded: ['', 'Queued', 'SchedulingGated'],
}
for (const [reason, [message, phase, why]] of Object.entries(UNPLACED)) {
  test(`a pod that the scheduler cannot place is told as ${reason}`, () => {
    const pod = aPod(merged(unscheduled(message, why), GPU_ANNOTATIONS))
    const room = aRoom({ ...GPU, scheduling: { queueName: 'games' } }, aStatus({ pod: {}, nodeName: '' }))
    const plan = decide({ room, pod, cluster: WITH_GPUS, queue: { position: 2, length: 5 } })
    assert.equal(reasons(plan)['PodScheduled'], reason)
    assert.equal(plan.status.phase, phase)
    assert.equal(plan.status.gpu?.resource, 'nvidia.com/gpu')
  })
}

test('a room that waits for a GPU says its place, and since when', () => {
  const pod = aPod(merged(unscheduled('0/2 nodes are available: 2 Insufficient nvidia.com/gpu.'), GPU_ANNOTATIONS))
  const plan = decide({ room: aRoom(GPU), pod, cluster: WITH_GPUS, queue: { position: 2, length: 5 } })
  assert.deepEqual(plan.status.queue, { position: 2, length: 5, since: timestamp(NOW_MS - 60_000) })
  assert.match(condition(plan, 'PodScheduled').message ?? '', /nvidia.com\/gpu that fits is in use; .* number 2 of 5/)
})

test('a GPU that no node offers is told before and after the pod is made', () => {
  const any = decide({ room: aRoom({ gpu: { mode: 'exclusive', vendor: 'auto' } }) })
  assert.deepEqual([reasons(any)['PodScheduled'], any.create], ['NoGPUNode', undefined])
  const named = decide({ room: aRoom(GPU) })
  assert.ok(named.create, 'a vendor that is named is asked for: an autoscaler may bring a node')
  const pod = aPod(merged(unscheduled('0/2 nodes are available: 2 Insufficient nvidia.com/gpu.'), GPU_ANNOTATIONS))
  assert.equal(reasons(decide({ room: aRoom(GPU, aStatus({ pod: {} })), pod }))['PodScheduled'], 'NoGPUNode')
})

test('a refused pod is tried again later and says what the cluster said', () => {
  for (const reason of ['QuotaExceeded', 'AdmissionRefused'] as const) {
    const podRefusal = { reason, detail: 'exceeded quota: games', retryAtMs: NOW_MS + 30_000 }
    const plan = decide({ podRefusal })
    assert.deepEqual([reasons(plan)['PodScheduled'], plan.create, plan.wakeAtMs], [reason, undefined, NOW_MS + 30_000])
    assert.match(condition(plan, 'PodScheduled').message ?? '', /exceeded quota: games/)
    const again = decide({ podRefusal, nowMs: NOW_MS + 30_000, room: stored(plan) })
    assert.ok(again.create)
    assert.deepEqual(again.status, plan.status, 'trying again is no news')
  }
})

test('a room that waited too long in the queue fails and gives its pod back', () => {
  const pod = aPod(merged(unscheduled('0/2 nodes are available: 2 Insufficient nvidia.com/gpu.'), GPU_ANNOTATIONS))
  const room = aRoom({ ...GPU, session: { maxQueueSeconds: 60 } })
  assert.equal(decide({ room, pod, nowMs: NOW_MS - 1_000 }).wakeAtMs, NOW_MS)
  const plan = decide({ room: aRoom(room.spec, aStatus({ pod: {}, nodeName: '' })), pod, cluster: WITH_GPUS })
  assert.deepEqual(
    [plan.status.phase, reasons(plan)['PodScheduled'], reasons(plan)['Ready']],
    ['Failed', 'QueueTimeout', 'Failed'],
  )
  assert.equal(plan.deletePod?.uid, 'pod-uid')
})

test('a volume that another pod holds, or that does not exist, keeps the pod from being made', () => {
  const room = aRoom({ storage: { saves: { enabled: true, existingClaim: 'shared' } } })
  const inUse = decide({ room, saves: { claim: undefined, usedBy: 'other-runner' } })
  assert.deepEqual([reasons(inUse)['PodScheduled'], inUse.create], ['SaveVolumeInUse', undefined])
  const absent = decide({ room })
  assert.match(condition(absent, 'PodScheduled').message ?? '', /PersistentVolumeClaim shared.*does not exist/)
  assert.equal(absent.create, undefined)
  assert.equal(decide({ room: aRoom({ storage: { saves: { enabled: true } } }) }).saves, true)
})

test('a home that another room has is waited for, and its volume is made by the first room that gets it', () => {
  const room = aRoom({ storage: { home: { name: 'ada', size: '20Gi' } } })
  const waits = decide({ room, homeUser: () => 'steam' })
  assert.deepEqual(
    [reasons(waits)['PodScheduled'], waits.status.phase, waits.create, waits.saves],
    ['HomeInUse', 'Pending', undefined, false],
  )
  assert.match(
    condition(waits, 'PodScheduled').message ?? '',
    /^home ada is in use by room steam, .*patch nr steam -n play/,
  )
  assert.equal(condition(waits, 'Ready').reason, 'HomeInUse')
  assert.ok(waits.wakeAtMs !== undefined, 'a room that fails and keeps its pod frees the home without a word')
  const free = decide({ room: stored(waits, room) })
  assert.deepEqual([reasons(free)['PodScheduled'], free.create !== undefined, free.saves], ['Scheduling', true, true])
})

test('a library that is not there is told as such, not as the saved games', () => {
  const message = '0/1 nodes are available: persistentvolumeclaim "games" not found.'
  const storage = { saves: { enabled: true }, library: { existingClaim: 'games' } }
  const room = aRoom({ storage }, aStatus({ pod: {}, nodeName: '' }))
  const plan = decide({ room, pod: aPod(unscheduled(message)) })
  assert.match(condition(plan, 'PodScheduled').message ?? '', /^the games volume, PersistentVolumeClaim games, /)
  assert.equal(reasons(plan)['PodScheduled'], 'LibraryPending')
  const other = message.replace('games', 'doom-saves')
  assert.equal(reasons(decide({ room, pod: aPod(unscheduled(other)) }))['PodScheduled'], 'SaveVolumePending')
})

test('a relay pod that restarts keeps its room; one that is gone for good loses it', () => {
  const room = aRoom({}, aStatus())
  const pod = aPod(running())
  const away = aRelay({ replicas: 2, pods: (aRelay({ replicas: 2 }).status?.pods ?? []).slice(1) })
  const waiting = decide({ room, pod, relays: [away] })
  assert.deepEqual(
    [waiting.status.relay?.pod, waiting.status.epoch, reasons(waiting)['RelayAssigned']],
    ['main-0', 1, 'RelayNotReady'],
  )
  assert.equal(waiting.wakeAtMs, NOW_MS + 120_000)
  const lost = decide({ room: stored(waiting), pod, relays: [away], nowMs: NOW_MS + 120_000 })
  assert.deepEqual([lost.status.relay?.pod, lost.status.epoch, lost.deletePod?.uid], ['main-1', 2, 'pod-uid'])
  const other = decide({ room, pod, relays: [aRelay({ name: 'other' })] })
  assert.deepEqual([other.status.relay?.pod, other.status.epoch], ['other-0', 2])
})

test('an open relay needs no tokens', () => {
  const plan = decide({ relays: [aRelay({ spec: { auth: { mode: 'open' } } })] })
  assert.deepEqual([plan.access, plan.create?.token, plan.status.inviteSecretName], [undefined, undefined, undefined])
})

test('no image of the configuration is needed where the room names one', () => {
  const room = aRoom({ flavor: 'custom', runner: { image: 'registry.example/game:1', launchCommand: ['game'] } })
  assert.ok(decide({ room, config: { ...CONFIG, runnerImages: {} } }).create)
})

test('a relay that was deleted under its room is not claimed to carry a stream', () => {
  const live = decide({ room: aRoom({}, aStatus()), pod: aPod(running()), info: aRoomInfo({ players: 1 }) })
  const first = decide({ room: stored(live), pod: aPod(running()), relays: [], relayLink: 'unknown' })
  assert.deepEqual(
    [reasons(first)['RelayAssigned'], reasons(first)['Streaming'], first.status.participants?.count],
    ['NoRelayAvailable', 'WaitingForMedia', 0],
  )
  assert.deepEqual([first.deletePod, first.status.relay], [undefined, undefined])
})

test('no pod is made before the relay has a key that signs', () => {
  const relay = aRelay()
  const plan = decide({ relays: [{ ...relay, status: { ...relay.status, keys: {} } }] })
  assert.deepEqual([plan.create, reasons(plan)['PodScheduled']], [undefined, 'WaitingForRelay'])
})

test('a volume is made larger when the spec asks for more, and the same size in other words is the same', () => {
  const spec = { resources: { requests: { storage: '10Gi' } } }
  const claim = { metadata: { name: 'doom-saves' }, spec, status: { phase: 'Bound' } }
  const saves = { claim: claim as never, usedBy: undefined }
  const room = (size: string) => aRoom({ storage: { saves: { enabled: true, size } } }, aStatus())
  assert.equal(decide({ room: room('20Gi'), pod: aPod(running()), saves }).saves, true)
  assert.equal(decide({ room: room('10240Mi'), pod: aPod(running()), saves }).saves, false)
  assert.equal(decide({ room: room('5Gi'), pod: aPod(running()), saves }).saves, false, 'no volume shrinks')
  const unbound = { claim: { ...claim, status: { phase: 'Pending' } } as never, usedBy: undefined }
  assert.equal(decide({ room: room('20Gi'), pod: aPod(running()), saves: unbound }).saves, false, 'there is no volume')
})
