// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sparkPaths } from './sparkline.ts'

test('a graph is right-aligned and has a gap where the figure is unknown', () => {
  const { line } = sparkPaths([10, undefined, 20], { span: 3, ceiling: 20 })
  assert.equal(line.match(/M/g)?.length, 2)
  assert.ok(sparkPaths([5], { span: 60, ceiling: 10 }).line.startsWith('M96.0 '))
  assert.deepEqual(sparkPaths([], { span: 60, ceiling: 10 }), { line: '', area: '' })
})
