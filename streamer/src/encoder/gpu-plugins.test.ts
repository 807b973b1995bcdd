// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gpuPlugins } from './gpu-plugins.ts'

test("only the driver of the room's card is asked again", () => {
  assert.deepEqual(
    gpuPlugins({ mode: 'shared', vendor: 'nvidia' }, () => true),
    ['nvcodec'],
  )
  assert.deepEqual(
    gpuPlugins({ mode: 'none', vendor: 'auto' }, () => true),
    [],
  )
  assert.deepEqual(
    gpuPlugins({ mode: 'shared', vendor: 'auto' }, () => false),
    [],
  )
})
