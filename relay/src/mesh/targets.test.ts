// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { afterFailure, afterSuccess, freshTarget, isDue } from './targets.ts'
import type { Target } from './targets.ts'

const FIRST = { addresses: ['/ip4/192.0.2.1/tcp/8088'], peer: undefined, maxWaitMs: 5_000, maxFailures: 20, dueMs: 0 }
const target = freshTarget(FIRST)
const nobody = (): boolean => false

function failTimes(count: number, refused = false): Target | undefined {
  let current: Target | undefined = target
  for (let i = 0; i < count; i++) current = current && afterFailure(current, refused, 0, 1)
  return current
}

test('a relay that does not answer is dialled less and less often, and given up in the end', () => {
  const waits = [1, 2, 3, 10].map((count) => failTimes(count)?.dueMs)
  assert.deepEqual(waits, [250, 500, 1_000, 5_000])
  assert.equal(failTimes(20), undefined)
  assert.equal(isDue(failTimes(1) ?? target, nobody, 249), false)
  assert.equal(isDue(failTimes(1) ?? target, nobody, 250), true)
})

test('one that is refused is left alone for a while', () => {
  assert.equal(failTimes(1, true)?.dueMs, 15_000)
})

test('one that is connected is not dialled, and at once when it is lost', () => {
  const reached = afterSuccess(failTimes(5) ?? target, 'a')
  assert.equal(
    isDue(reached, (peer) => peer === 'a', 0),
    false,
  )
  assert.equal(isDue(reached, nobody, 0), true)
})

test('news of a relay do not shorten its wait', () => {
  const update = { ...FIRST, addresses: ['/ip4/192.0.2.2/tcp/8088'] }
  const known = freshTarget(update, failTimes(3))
  assert.deepEqual([known.addresses, known.dueMs], [update.addresses, 1_000])
})
