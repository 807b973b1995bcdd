// SPDX-License-Identifier: Apache-2.0
// Volume claims that are retained, being deleted, or missing.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timestamp } from '../../../src/api/conditions.ts'
import type { Room } from '../../../src/api/room.ts'
import type { PersistentVolumeClaim } from '../../../src/kube/objects.ts'
import { ownerOf } from '../../../src/room/children/references.ts'
import type { SavesInfo } from '../../../src/room/state/observed.ts'
import { condition, decide, reasons, stored } from '../../support/decisions.ts'
import { NOW_MS, aPod, aRoom, aStatus, merged, running, terminated, unscheduled } from '../../support/room-fixtures.ts'

const SAVES = { storage: { saves: { enabled: true } } }
const HOME = { storage: { home: { name: 'ada', size: '20Gi' } } }
const OWNED = { ownerReferences: [ownerOf(aRoom())] }
const DELETED = { deletionTimestamp: timestamp(NOW_MS) }

function savesWith(metadata: object): SavesInfo {
  const claim = { metadata: { name: 'doom-saves', ...metadata } } as PersistentVolumeClaim
  return { claim, ownClaim: claim, usedBy: undefined }
}

const failed = decide({ room: aRoom(SAVES, aStatus()), pod: aPod(terminated({ exitCode: 78 })) })
const RETAINING: Record<string, Room> = {
  runs: aRoom(SAVES, aStatus()),
  'is suspended': aRoom({ ...SAVES, suspend: true }, aStatus()),
  'has failed': stored(failed, aRoom(SAVES)),
  'is being deleted': aRoom(SAVES, aStatus(), DELETED),
  'uses a home now': aRoom(HOME, aStatus()),
}
for (const [how, room] of Object.entries(RETAINING)) {
  test(`switching retain on keeps the volume of a room that ${how}`, () => {
    const saves = savesWith(OWNED)
    assert.equal(decide({ room, saves }).retain, saves.ownClaim)
    assert.equal(decide({ room, saves: savesWith({}) }).retain, undefined, 'it is done only once')
    assert.equal(
      decide({ room: merged(room, { spec: { storage: { saves: { retain: false } } } }), saves }).retain,
      undefined,
    )
  })
}

for (const [what, spec] of Object.entries({ 'saved games': SAVES, 'a home': HOME })) {
  test(`no pod is created while the claim of ${what} is being deleted`, () => {
    const waits = decide({ room: aRoom(spec), saves: savesWith(DELETED) })
    assert.deepEqual([reasons(waits)['PodScheduled'], waits.create], ['SaveVolumeTerminating', undefined])
    assert.doesNotMatch(condition(waits, 'Ready').message ?? '', /storage class/)
    const gone = decide({ room: stored(waits, aRoom(spec)) })
    assert.deepEqual([gone.saves, gone.create?.epoch], [true, 1])
  })

  test(`a pod without a node gets a new claim for ${what} when the old one has vanished`, () => {
    const room = aRoom(spec, { epoch: 1 })
    const pod = aPod(unscheduled('0/1 nodes are available: persistentvolumeclaim "doom-saves" not found.'))
    assert.equal(reasons(decide({ room, pod, saves: savesWith(DELETED) }))['PodScheduled'], 'SaveVolumeTerminating')
    assert.equal(decide({ room, pod }).saves, true)
    assert.equal(decide({ room: aRoom({ ...spec, suspend: true }, { epoch: 1 }), pod }).saves, false)
    assert.equal(decide({ room: aRoom(spec, aStatus()), pod: aPod(running()) }).saves, false)
  })
}

test('no game saves to a claim that is about to be collected with an earlier room of the same name', () => {
  const saves = savesWith({ ownerReferences: [{ ...ownerOf(aRoom()), uid: 'earlier' }] })
  const plan = decide({ room: aRoom(SAVES), saves })
  assert.deepEqual([plan.create, plan.retain], [undefined, saves.ownClaim])
})
