// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { statusChange } from './status-change.ts'

const change = (before: object, now: object): string => statusChange(before, now, (one) => ({ ...one, viewers: 0 }))

test('what the server stores alike is no change', () => {
  const [ready, suspended] = [{ type: 'Ready' }, { type: 'Suspended' }]
  assert.equal(change({ a: 1, b: { c: [1] } }, { b: { c: [1], d: undefined }, a: 1 }), 'none')
  assert.equal(change({ pod: undefined }, {}), 'none')
  assert.equal(change({ conditions: [ready, suspended] }, { conditions: [suspended, ready] }), 'none')
})

test('anything else is one, from either side', () => {
  const values = [
    undefined,
    null,
    0,
    '',
    '0',
    false,
    {},
    [],
    [1, 2],
    [2, 1],
    [1, 2, 3],
    { 0: 1, 1: 2 },
    { a: { b: 1 } },
  ]
  for (const one of values) {
    for (const other of values.filter((value) => value !== one)) {
      assert.equal(change({ field: one }, { field: other }), 'hard', JSON.stringify([one, other]))
    }
  }
  assert.equal(change({ conditions: [{ type: 'Ready' }] }, { conditions: [{ type: 'Ready', reason: 'A' }] }), 'hard')
  assert.equal(change({ viewers: 1 }, { viewers: 2 }), 'soft')
})
