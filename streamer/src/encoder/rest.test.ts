// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Rest } from './rest.ts'

test('capture stops only after frames have flowed for nobody, and returns for a viewer or a new connection', () => {
  const calls: boolean[] = []
  const rest = new Rest((isCapturing) => void calls.push(isCapturing))
  rest.onFlowing()
  rest.setWatched(false)
  assert.equal(calls.length, 0)
  rest.onFlowing()
  rest.wake()
  rest.onFlowing()
  assert.deepEqual(calls, [false, true, false])
  rest.setWatched(true)
  rest.onFlowing()
  assert.deepEqual(calls.slice(3), [true])
})
