// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aPod, merged, NOW_MS, unscheduled } from '../../../test/support/room-fixtures.ts'
import { timestamp } from '../../api/conditions.ts'
import type { Pod } from '../../kube/objects.ts'
import { waitsFor } from '../state/observed.ts'
import { GpuQueues } from './cluster.ts'

const NVIDIA = 'nvidia.com/gpu'

/** A pod that waits for a GPU since `minutes`. */
function waiting(minutes: number, resource = NVIDIA, more: object = {}): Pod {
  const metadata = {
    name: `room-${minutes}-runner`,
    uid: `uid-${minutes}`,
    creationTimestamp: timestamp(NOW_MS - minutes * 60_000),
    annotations: { 'nestri.io/gpu-resource': resource, 'nestri.io/gpu-allocation': 'extendedResource' },
    ...more,
  }
  return aPod(merged(unscheduled(`0/2 nodes are available: 2 Insufficient ${resource}.`), { metadata }))
}

const scheduled = (pod: Pod): Pod => ({ ...pod, status: { phase: 'Running' } })

test('rooms that wait for the same GPU stand in the order of their pods, whatever order they were seen in', () => {
  const queues = new GpuQueues()
  for (const age of [3, 1, 5, 2, 4]) assert.deepEqual(queues.change(undefined, waiting(age)), [NVIDIA])
  assert.deepEqual(queues.change(undefined, waiting(9, 'amd.com/gpu')), ['amd.com/gpu'])
  const uids = queues.first(NVIDIA, 3).map(({ metadata }) => metadata.uid)
  assert.deepEqual(uids, ['uid-5', 'uid-4', 'uid-3'])
  assert.deepEqual(queues.placeOf(waiting(1)), { position: 5, length: 5 })
  assert.deepEqual(queues.placeOf(waiting(9, 'amd.com/gpu')), { position: 1, length: 1 })
  assert.equal(queues.placeOf(aPod()), undefined)
  assert.equal(waitsFor(aPod()), undefined)
})

test('a pod leaves the queue with its GPU or its end, and a change that moves nobody is no news', () => {
  const queues = new GpuQueues()
  const [first, second, third] = [waiting(3), waiting(2), waiting(1)]
  for (const pod of [first, second, third]) queues.change(undefined, pod)
  assert.deepEqual(queues.change(second, { ...second }), [])
  assert.deepEqual(queues.change(first, scheduled(first)), [NVIDIA])
  assert.deepEqual(queues.placeOf(third), { position: 2, length: 2 })
  // What is told of a pod that is gone may be another state than the one it stood here with.
  assert.deepEqual(queues.change(scheduled(second), undefined), [NVIDIA])
  assert.deepEqual(queues.placeOf(third), { position: 1, length: 1 })
  assert.deepEqual(queues.change(third, waiting(1, 'amd.com/gpu')), [NVIDIA, 'amd.com/gpu'])
  assert.deepEqual(queues.first(NVIDIA, 9), [])
})
