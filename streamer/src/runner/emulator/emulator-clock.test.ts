// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { EmulatorClock } from './emulator-clock.ts'

test('reports reach a running emulator, and do not queue up while it gives no answer', async () => {
  const [clock, ended, asked] = [new EmulatorClock(), new AbortController(), [] as string[]]
  const answer = Promise.withResolvers<string>()
  clock.follow({ refreshNs: 1, laterUs: 1 })
  clock.setEmulator((request) => answer.promise.finally(() => asked.push(request)), ended.signal)
  assert.ok(clock.canFollow)
  clock.follow({ refreshNs: 16_666_667, laterUs: -2_000 })
  clock.follow({ refreshNs: 2, laterUs: 2 })
  answer.resolve('done')
  await setImmediate()
  clock.follow({ refreshNs: 3, laterUs: 0 })
  await setImmediate()
  assert.deepEqual(asked, ['screen 16666667 -2000000', 'screen 3 0'])
  ended.abort()
  assert.ok(!clock.canFollow)
})
