// SPDX-License-Identifier: Apache-2.0
// A relay with three pods: whoever comes to one of them sees the room that another one carries.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import '@nestri/testing/end-process'
import { openMesh, PODS } from './mesh.support.ts'

test('a relay with several pods shows a room on pods that do not carry it', async () => {
  await using stack = new AsyncDisposableStack()
  const { pods, home, carrier, playsOn } = await openMesh(stack, 'e2e-mesh')
  assert.equal(new Set(pods.map(({ peerID }) => peerID)).size, PODS, 'each pod has its own identity')
  await playsOn()
  assert.equal(await carrier(), home)
})
