// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sessionRows } from './rows.ts'
import { withSizingTable } from './sizing.ts'

const ours = { cpuPercent: 35, fps: 35, kbps: 3_000, memoryMib: 200, unwatchedPercent: 10 }
const rows = sessionRows('doom', [ours])

test('gives CPU time for each frame, so that lost frames are no saving', () => {
  const slow = sessionRows('doom', [{ ...ours, fps: 25 }]).filter(({ name }) => name.startsWith('frame'))
  assert.deepEqual(
    slow.map(({ name, value, ok }) => `${name} ${value} ${ok}`),
    ['frames doom 25 false', 'frame-cpu doom 14 null'],
  )
})

test("replaces a page's figures by ours, and keeps its text", () => {
  const page = withSizingTable('A\n\n| game | cores used |\n|---|---|\n| old | 9 |\n\nB\n', rows)
  assert.deepEqual(page.split('\n').slice(4), ['| Doom, as `npm start` runs it | 0.35 | 200 | 35 | 3.0 |', '', 'B', ''])
})

test('the sizing table gives no bitrate for a game that showed a still image', () => {
  const still = sessionRows('doom', [{ ...ours, kbps: 11 }])
  assert.match(withSizingTable('| game | cores used |\n', still), /\| 35 \| still image \|\n$/)
})
