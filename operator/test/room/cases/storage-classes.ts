// SPDX-License-Identifier: Apache-2.0
// Claims whose storage class is mistyped. A claim that may stand for saved games is never deleted.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Room } from '../../../src/api/room.ts'
import type { PersistentVolumeClaim } from '../../../src/kube/objects.ts'
import { newClaim } from '../../../src/room/children/saves.ts'
import { condition, decide } from '../../support/decisions.ts'
import { aPod, aRoom, aStatus, merged, NOW_MS, unscheduled } from '../../support/room-fixtures.ts'

const POD = aPod(unscheduled('0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found'))

function roomWith(storageClassName: string | undefined, saves: object = {}): Room {
  const { pod: _, nodeName: __, ...status } = aStatus()
  return aRoom(
    { storage: { saves: { enabled: true, ...(storageClassName && { storageClassName }), ...saves } } },
    status,
  )
}

const TYPO = merged(newClaim(roomWith('locl')) as PersistentVolumeClaim, {
  metadata: { uid: 'claim-uid' },
  status: { phase: 'Pending' },
})

function waiting(
  room: Room,
  claim = TYPO,
  claimWithoutClass: PersistentVolumeClaim | null = claim,
): ReturnType<typeof decide> {
  const slowStart = { checkAtMs: NOW_MS, claimWithoutClass: claimWithoutClass ?? undefined }
  return decide({ room, pod: POD, saves: { claim, usedBy: undefined }, slowStart })
}

test('a room names the class that does not exist and the field to correct, and keeps its claim until then', () => {
  const plan = waiting(roomWith('locl'))
  assert.match(
    condition(plan, 'Ready').message ?? '',
    /doom-saves asks for storage class locl, which does not exist\. Correct spec\.storage\.saves\.storageClassName/,
  )
  assert.equal(plan.discardClaim, undefined)
})

test('a corrected class, or none, replaces the claim, and the status has the command for an operator without that right', () => {
  for (const corrected of ['local', undefined]) {
    const plan = waiting(roomWith(corrected))
    assert.equal(plan.discardClaim, TYPO)
    assert.match(condition(plan, 'Ready').message ?? '', /run: kubectl delete pvc doom-saves -n play\./)
  }
})

test('a claim of another class that may exist stays, and the status has the command and no stray "not found"', () => {
  const plan = waiting(roomWith('local'), TYPO, null)
  assert.equal(plan.discardClaim, undefined)
  const { reason, message = '' } = condition(plan, 'PodScheduled')
  assert.equal(reason, 'SaveVolumePending')
  assert.match(message, /PersistentVolumeClaims\. Run: .* storage class locl .* kubectl delete pvc doom-saves -n play/)
})

test('a claim is replaced only if nothing at all speaks against it', async () => {
  const objections: Record<string, object> = {
    bound: { status: { phase: 'Bound' } },
    lost: { status: { phase: 'Lost' } },
    volume: { spec: { volumeName: 'pv-1' } },
    snapshot: { spec: { dataSource: { kind: 'VolumeSnapshot', name: 'night' } } },
    populator: { spec: { dataSourceRef: { kind: 'Import', name: 'old' } } },
    selector: { spec: { selector: { matchLabels: { person: 'ada' } } } },
    foreign: { metadata: { labels: { 'app.kubernetes.io/managed-by': 'Helm' } } },
    newer: { metadata: { uid: 'a-later-claim' } },
    named: {},
    sameClass: {},
  }
  const property = fc.property(fc.subarray(Object.keys(objections), { maxLength: 3 }), (chosen) => {
    const claim = chosen.reduce((one, name) => merged(one, objections[name] ?? {}), TYPO)
    const saves = chosen.includes('named') ? { existingClaim: 'doom-saves' } : {}
    const plan = waiting(roomWith(chosen.includes('sameClass') ? 'locl' : 'local', saves), claim, TYPO)
    assert.equal(plan.discardClaim !== undefined, chosen.length === 0)
    const advises = /kubectl delete/.test(condition(plan, 'Ready').message ?? '')
    assert.ok(!advises || chosen.every((name) => name === 'newer'), 'the status advises deleting it')
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})
