// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aRelayPod } from '../../../test/support/relay-fixtures.ts'
import { aPod, merged } from '../../../test/support/room-fixtures.ts'
import { ROOM_LABEL } from '../../api/labels.ts'
import { INDEX, POD_INDEXERS, withoutTemplate } from './informers.ts'

test('of a runner pod the cache keeps its node and its claims, of a relay pod everything', () => {
  const home = { name: 'home', persistentVolumeClaim: { claimName: 'doom-saves' } }
  const pod = merged(aPod(), {
    metadata: { labels: { [ROOM_LABEL]: 'doom' } },
    spec: {
      nodeName: 'gpu-1',
      containers: [{ name: 'runner', env: [{ name: 'A', value: 'b' }] }],
      volumes: [home, { name: 'tmp', emptyDir: {} }],
    },
  })
  const indexed = (name: string): readonly string[] | undefined => POD_INDEXERS[name]?.(pod)
  const before = Object.values(INDEX).map(indexed)
  assert.deepEqual(withoutTemplate(pod).spec, { containers: [], nodeName: 'gpu-1', volumes: [home] })
  assert.deepEqual(Object.values(INDEX).map(indexed), before)
  assert.deepEqual(withoutTemplate(aRelayPod(0)), aRelayPod(0))
})
