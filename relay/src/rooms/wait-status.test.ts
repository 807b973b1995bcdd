// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { WaitStatus } from './wait-status.ts'

const ASLEEP = { state: 'asleep', generation: 1 } as const

function aWaitStatus(t: TestContext): { outlook: WaitStatus; changes: () => number } {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  let changes = 0
  return { outlook: new WaitStatus(() => changes++, 1_000), changes: () => changes }
}

test('players who press at once have one wish, which ends when an operator has heard it', (t) => {
  const { outlook, changes } = aWaitStatus(t)
  outlook.update(ASLEEP)
  outlook.requestWake()
  outlook.requestWake()
  assert.deepEqual([outlook.forOperator.wake, outlook.forViewers.outlook?.wish, changes()], [true, 'open', 2])
  outlook.update(ASLEEP)
  assert.equal(outlook.forOperator.wake, true, 'an operator that has not heard it yet takes nothing back')
  outlook.update({ state: 'starting', generation: 1 })
  assert.deepEqual([outlook.forOperator.wake, outlook.forViewers], [false, { outlook: { state: 'starting' } }])
  t.mock.timers.tick(1_000)
  assert.deepEqual(outlook.forViewers, { outlook: { state: 'starting' } })
})

test('a wish that nobody hears is forgotten, said to be so, and may be repeated', (t) => {
  const { outlook } = aWaitStatus(t)
  outlook.update(ASLEEP)
  outlook.requestWake()
  t.mock.timers.tick(1_000)
  assert.deepEqual([outlook.forOperator.wake, outlook.forViewers.outlook?.wish], [false, 'unheard'])
  outlook.requestWake()
  assert.deepEqual([outlook.forOperator.wake, outlook.forViewers.outlook?.wish], [true, 'open'])
})

test('only a room that is asleep takes a wish', (t) => {
  const { outlook, changes } = aWaitStatus(t)
  outlook.requestWake()
  for (const state of ['suspended', 'failed', 'queued', 'starting'] as const) {
    outlook.update({ state, generation: 1 })
    const before = changes()
    outlook.requestWake()
    assert.deepEqual([outlook.forOperator.wake, changes()], [false, before], state)
  }
})
