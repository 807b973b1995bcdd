// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { KubeClient } from '../kube/contract.ts'
import type { PersistentVolumeClaim } from '../kube/objects.ts'
import { homesRetained, POLICY_RECHECK_MS, ReclaimPolicies } from './retention.ts'

test('many homes are read in turns, and a changed policy is noticed', async () => {
  const claims = Array.from(
    { length: 150 },
    (_, at) =>
      ({ metadata: { namespace: 'play', name: `p${at}-home` }, spec: { volumeName: 'v' } }) as PersistentVolumeClaim,
  )
  let [nowMs, reads, policy] = [1, 0, 'Delete']
  const get = async () => {
    reads++
    return { spec: { persistentVolumeReclaimPolicy: policy } }
  }
  const policies = new ReclaimPolicies({
    client: { get } as unknown as KubeClient,
    informers: { claims: { list: () => claims } },
    clock: { monotonicMs: () => nowMs, unixMs: () => 0 },
  })
  const look = async () => homesRetained(await policies.of('play', new AbortController().signal), 'play')
  for (const more of [80, 130, 130]) assert.match((await look()).message, new RegExp(`p0-home, .* and ${more} more`))
  assert.equal(reads, 150)
  policy = 'Retain'
  nowMs += POLICY_RECHECK_MS
  assert.deepEqual([(await look()).status, (await look()).status], ['False', 'True'])
})
