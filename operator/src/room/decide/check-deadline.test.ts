// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decide, stored } from '../../../test/support/decisions.ts'
import { aPod, aRoom, aStatus, NOW_MS, running, terminated, unscheduled } from '../../../test/support/room-fixtures.ts'
import { timestamp } from '../../api/conditions.ts'
import type { Room } from '../../api/room.ts'
import { expiresAtMs } from '../expiry-controller.ts'
import { CHECK_ANNOTATION } from './check-deadline.ts'

const PODS = {
  Queued: aPod(unscheduled('0/1 nodes are available: 1 Insufficient cpu.')),
  Running: aPod(running()),
  Failed: aPod(terminated({ exitCode: 78, message: 'wrong (ERR_CONFIG)' })),
}

function checkRoom(seconds: string): Room {
  const metadata = { creationTimestamp: timestamp(NOW_MS), annotations: { [CHECK_ANNOTATION]: seconds } }
  return aRoom({ ttlSecondsAfterSuspended: 60 }, aStatus(), metadata)
}

for (const [state, pod] of Object.entries(PODS)) {
  test(`the room of a killed check loses its pod and then expires, from the state ${state}`, () => {
    const first = decide({ room: checkRoom('60'), pod })
    assert.equal(first.status.phase === 'Failed', state === 'Failed')
    const room = stored(first, checkRoom('60'))
    const waiting = decide({ room, pod })
    assert.equal(waiting.deletePod, undefined)
    assert.ok((waiting.wakeAtMs ?? Infinity) <= NOW_MS + 60_000)

    const nowMs = NOW_MS + 60_000
    const suspending = decide({ room, pod, nowMs })
    assert.notEqual(suspending.deletePod, undefined)
    const suspended = decide({ room: stored(suspending, room), nowMs })
    assert.equal(suspended.create, undefined)
    assert.equal(expiresAtMs(stored(suspended, room)), nowMs + 60_000)
  })
}

test('a renewed or unreadable deadline leaves the room running', () => {
  for (const seconds of ['75', '', 'soon', '-1'])
    assert.equal(decide({ room: checkRoom(seconds), pod: PODS.Running, nowMs: NOW_MS + 60_000 }).deletePod, undefined)
})
