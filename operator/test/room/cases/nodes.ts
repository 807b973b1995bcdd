// SPDX-License-Identifier: Apache-2.0
// Nodes that reboot or stop answering, and the volumes and homes that they hold.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timestamp } from '../../../src/api/conditions.ts'
import type { Room } from '../../../src/api/room.ts'
import type { Pod } from '../../../src/kube/objects.ts'
import { planOfOrphanPod } from '../../../src/room/decide/orphan-pod.ts'
import { condition, decide, reasons, stored } from '../../support/decisions.ts'
import {
  NOW_MS,
  aPod,
  aRelay,
  aRoom,
  aStatus,
  merged,
  observed,
  onNode,
  running,
  terminated,
} from '../../support/room-fixtures.ts'

const HOME = { storage: { home: { name: 'ada', size: '20Gi' } } }
const WAS_READY = aStatus({ timestamps: { readyAt: timestamp(NOW_MS - 30_000) } })
const LOST = { exists: true, notReadySinceMs: NOW_MS - 60_000 }
const FORCED = { uid: 'pod-uid', gracePeriodSeconds: 0 }

function leaving(metadata: object = {}): Pod {
  return aPod(merged(running(), { metadata: { deletionTimestamp: timestamp(NOW_MS), ...metadata } }))
}

const REBOOTS: Record<string, [container: object, pod: object]> = {
  Unknown: [{ exitCode: 255, reason: 'Unknown' }, {}],
  ContainerStatusUnknown: [{ exitCode: 137, reason: 'ContainerStatusUnknown' }, {}],
  UnexpectedAdmissionError: [{ exitCode: 137, reason: 'Error' }, { reason: 'UnexpectedAdmissionError' }],
  NodeAffinity: [{ exitCode: 137, reason: 'Error' }, { reason: 'NodeAffinity' }],
}
for (const [what, [container, status]] of Object.entries(REBOOTS)) {
  test(`a reboot that is reported as ${what} does not fail the room`, () => {
    const plan = decide({ room: aRoom({}, WAS_READY), pod: aPod(merged(terminated(container, 10_000), { status })) })
    assert.deepEqual([reasons(plan)['RunnerReady'], plan.status.epoch], ['NodeRestarted', 2])
    assert.notEqual(plan.status.phase, 'Failed')
  })
}

test('a game that exits with 255 by itself has crashed', () => {
  const plan = decide({ room: aRoom({}, WAS_READY), pod: aPod(terminated({ exitCode: 255, reason: 'Error' })) })
  assert.deepEqual([reasons(plan)['RunnerReady'], plan.status.phase], ['RunnerFailed', 'Failed'])
})

test('reboots that are days apart are no crash loop, although the lost container has no times', () => {
  const state = { terminated: { exitCode: 137, reason: 'ContainerStatusUnknown', startedAt: null, finishedAt: null } }
  const pod = aPod(onNode(state, 'Failed', { startTime: timestamp(NOW_MS - 86_400_000) }))
  const plan = decide({ room: aRoom({}, { ...WAS_READY, restarts: 5 }), pod })
  assert.deepEqual([plan.status.epoch, plan.status.restarts], [2, 1])
})

test('the replacement of a runner on a lost node waits the six minutes that its volume takes', () => {
  const phaseAfter = (room: Room, afterMs: number): string | undefined => {
    const replaced = stored(decide({ room, pod: aPod(running()), node: LOST }), room)
    const pod = aPod(onNode({ waiting: { reason: 'ContainerCreating' } }), 2)
    return decide({ room: replaced, pod, nowMs: NOW_MS + afterMs }).status.phase
  }
  assert.equal(phaseAfter(aRoom(HOME, aStatus()), 659_000), 'Starting')
  assert.equal(phaseAfter(aRoom(HOME, aStatus()), 660_000), 'Failed')
  assert.equal(phaseAfter(aRoom({}, aStatus()), 300_000), 'Failed', 'a room without a volume waits for none')
})

test('a room whose home another room left on a lost node waits for it too, also when that node returns', () => {
  const [room, pod] = [aRoom(HOME, aStatus()), aPod(onNode({ waiting: { reason: 'ContainerCreating' } }))]
  assert.equal(decide({ room, pod, nowMs: NOW_MS + 310_000 }).status.phase, 'Failed')
  const waits = stored(decide({ room, pod, hasUnreadyNode: true }), room)
  assert.equal(decide({ room: waits, pod, nowMs: NOW_MS + 310_000 }).status.phase, 'Starting')
  assert.equal(decide({ room: waits, pod, hasUnreadyNode: true, nowMs: NOW_MS + 660_000 }).status.phase, 'Failed')
})

const timedOut = decide({ room: aRoom(HOME, aStatus()), pod: aPod(running()), nowMs: NOW_MS + 300_000 })
for (const [how, room] of Object.entries({
  suspended: aRoom({ ...HOME, suspend: true }, aStatus()),
  failed: stored(timedOut, aRoom(HOME)),
})) {
  test(`a ${how} room on a lost node gives its home back`, () => {
    const early = decide({ room, pod: leaving(), node: LOST, nowMs: NOW_MS - 1_000 })
    assert.deepEqual([early.deletePod, early.wakeAtMs], [undefined, NOW_MS])
    assert.deepEqual(decide({ room, pod: leaving(), node: LOST }).deletePod, FORCED)
    const never = merged(room, { spec: { session: { restartPolicy: 'Never' } } })
    assert.equal(decide({ room: never, pod: leaving(), node: LOST }).deletePod, undefined)
  })
}

test("a room that waits for a deleted room's pod on a lost node names pod, node and taint", () => {
  const leavingUser = { pod: leaving({ name: 'steam-runner' }), node: LOST }
  const saves = { claim: undefined, usedBy: undefined, leavingUser }
  const ofHome = { room: aRoom(HOME), saves, homeUser: () => 'steam' }
  const shared = aRoom({ storage: { saves: { enabled: true, existingClaim: 'shared' } } })
  const sameName = { pod: leaving({ ownerReferences: [] }), node: LOST }
  for (const seen of [ofHome, { room: shared, saves: { ...saves, usedBy: 'steam-runner' } }, sameName]) {
    const plan = decide(seen)
    assert.deepEqual(
      [reasons(plan)['Ready'], plan.create, plan.deletePod],
      ['OldRunnerOnLostNode', undefined, undefined],
    )
    assert.match(
      condition(plan, 'Ready').message ?? '',
      /pod (steam|doom)-runner.*kubectl taint node gpu-1 node.kubernetes.io\/out-of-service=nodeshutdown:NoExecute/,
    )
    assert.equal(decide({ ...seen, nowMs: NOW_MS - 1_000 }).wakeAtMs, NOW_MS)
  }
})

const LOCKED = {
  exitCode: 70,
  message: 'the home folder /home/nestri is in use (ERR_HOME_IN_USE)\nEnd the other room.',
}

for (const restartPolicy of ['Never', 'BeforeReady', 'Always'] as const) {
  test(`a runner that finds its home locked is tried again and is no crash, with restartPolicy ${restartPolicy}`, () => {
    const room = aRoom({ ...HOME, session: { restartPolicy } }, { ...WAS_READY, restarts: 5 })
    const waits = decide({ room, pod: aPod(terminated(LOCKED, 0)) })
    assert.deepEqual([reasons(waits)['Ready'], waits.wakeAtMs], ['HomeLocked', NOW_MS + 30_000])
    assert.match(condition(waits, 'Ready').message ?? '', /Reconnect that node or switch it off.*by itself\.$/)
    const again = decide({ room: stored(waits, room), pod: aPod(terminated(LOCKED, 0)), nowMs: NOW_MS + 30_000 })
    assert.deepEqual([again.status.epoch, again.status.restarts, again.deletePod?.uid], [2, 5, 'pod-uid'])
  })
}

test('attempts at a locked home end after the idle timeout', () => {
  const room = aRoom(HOME, aStatus({ timestamps: { startedAt: timestamp(NOW_MS) } }))
  const first = stored(decide({ room, pod: aPod(terminated(LOCKED, 0)) }), room)
  const late = decide({ room: first, pod: aPod(terminated(LOCKED, -900_000)), nowMs: NOW_MS + 900_000 })
  assert.equal(reasons(late)['Suspended'], 'IdleTimeout')
})

test("a sleeping room's links leave a relay pod that is not ready, if another one is", () => {
  const addressWith = (...ready: boolean[]): string | undefined => {
    const pods = ready.map((is, index) => ({ name: `main-${index}`, ready: is, publicURL: `http://pod-${index}` }))
    const signer = { namespace: 'play', relay: 'main', pod: 'main-1' }
    return decide({ room: aRoom({ suspend: true }, aStatus()), signer, relays: [aRelay({ pods })] }).access?.publicURL
  }
  assert.equal(addressWith(true, true), 'http://pod-1')
  assert.equal(addressWith(true, false), 'http://pod-0')
  assert.equal(addressWith(false, false), 'http://pod-1')
})

test('the pod of an ended library session is removed from a lost node, unless its policy is Never', () => {
  const labels = { 'nestri.io/room': 'portal-0123456789ab' }
  const seen = observed({ pod: leaving({ labels }), node: LOST })
  assert.deepEqual(planOfOrphanPod(seen).deletePod, FORCED)
  assert.deepEqual(planOfOrphanPod({ ...seen, nowMs: NOW_MS - 1 }), { deletePod: undefined, wakeAtMs: NOW_MS })
  for (const pod of [leaving(), leaving({ labels, annotations: { 'nestri.io/restart-policy': 'Never' } })]) {
    assert.equal(planOfOrphanPod({ ...seen, pod }).deletePod, undefined)
  }
})

test('a room that waits for an old pod names its finalizer and the remedy', () => {
  const plan = decide({ room: aRoom({}, aStatus({ epoch: 2 })), pod: leaving({ finalizers: ['example.org/hold'] }) })
  assert.match(condition(plan, 'Ready').message ?? '', /example.org\/hold.*kubectl patch pod doom-runner -n play/)
})
