// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Rest, TRIAL_SECONDS } from './rest.ts'

test('capture stops only after frames have flowed for nobody, and returns for a viewer or a new connection', () => {
  const calls: boolean[] = []
  const rest = new Rest((isCapturing) => void calls.push(isCapturing))
  const flow = (seconds: number) => {
    for (let i = 0; i < seconds; i++) rest.onFlowing()
    return calls.splice(0)
  }
  assert.deepEqual(flow(10), [])
  rest.setWatched(false)
  assert.deepEqual(flow(1), [false])
  rest.wake()
  assert.deepEqual([flow(TRIAL_SECONDS - 1), flow(1)], [[true], [false]])
  rest.setWatched(true)
  assert.deepEqual(flow(10), [true])
})
