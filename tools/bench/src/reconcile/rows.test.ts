// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rowsOf } from './rows.ts'

const BURST = { rooms: 10_000, seconds: 250, perSecond: 40, order: 1 }

test('a run that is cut off reports what it has measured', () => {
  const names = rowsOf('10k', [{ barePodsPerSecond: 200 }]).map(({ name }) => name)
  assert.deepEqual(names, [])
  const rows = rowsOf('10k', [{ barePodsPerSecond: 200, burst: BURST }])
  assert.deepEqual(
    rows.map(({ name, value, ok }) => [name, value, ok]),
    [
      ['rooms-per-second 10k', 40, true],
      ['share-of-bare-pod-ceiling 10k', 20, false],
      ['oldest-first 10k', 1, true],
    ],
  )
})

test('a target may hold for one population alone', () => {
  const targets = ['1k', '10k'].map((population) => rowsOf(population, [{ memoryMib: 310 }])[0]?.target)
  assert.deepEqual(targets, [null, { value: 300 }])
  const [row] = rowsOf('10k', [{ applyToPodMs: [20, 30] }, {}])
  assert.deepEqual([row?.n, row?.target], [2, { p99: 200 }])
})
