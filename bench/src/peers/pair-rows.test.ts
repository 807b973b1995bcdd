// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pairRows } from './pair-rows.ts'

test('ratios are taken within each pair', () => {
  const turn = (ms: number) => ({ 'glass-to-glass': [ms], cpu: ms, rest: 40 })
  const pairs = [10, 20, 30].map((ms, i) => ({ ours: turn(ms), selkies: turn([40, 20, 15][i] ?? 0) }))
  const rows = new Map(pairRows(pairs).map((row) => [row.name, row]))
  assert.deepEqual(rows.get('ratio cpu ours/selkies')?.starts, [[0.25], [1], [2]])
  assert.equal(rows.get('ratio glass-to-glass p50 ours/selkies')?.ok, false)
  assert.equal(rows.get('rest ours')?.unit, 'dB')
})

test('the rows of 1080p are costs or delays by their first word, and a run may have only them', () => {
  const turn = (value: number) => ({ 'glass-to-glass 1080p': [value], 'memory 1080p': value, 'on-card 1080p': 0 })
  const ratios = pairRows([{ ours: turn(12), selkies: turn(10) }]).filter(({ name }) => name.startsWith('ratio'))
  assert.deepEqual(
    ratios.map(({ name, value, ok }) => [name, value, ok]),
    [
      ['ratio glass-to-glass 1080p p50 ours/selkies', 1.2, false],
      ['ratio memory 1080p ours/selkies', 1.2, true],
    ],
  )
})

test('leaves out a pair in which one side has no sample', () => {
  const pair = (ours: number[]) => ({ ours: { join: ours }, selkies: { join: [10] } })
  assert.deepEqual(pairRows([pair([]), pair([5])]).at(-1)?.starts, [[0.5]])
  assert.deepEqual(pairRows([pair([])]), [])
})
