// SPDX-License-Identifier: Apache-2.0
// `npm run verify:long` resumes where it stopped.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'node:test'
import { parts } from './long-parts.mjs'
import { recordResult, remaining } from './passed-parts.mjs'

const THREE = ['a', 'b', 'c'].map((name) => ({ name, fingerprint: 'now' }))

function resultsFor(t) {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-parts-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'results.json')
  return {
    file,
    record: (name, failed, fingerprint = 'now') =>
      recordResult(file, { name, ms: 1, result: { failed } }, 'abc', fingerprint),
    left: (options) =>
      remaining(file, THREE, options)
        .map(({ name }) => name)
        .join(''),
  }
}

test('repeats failed and unfinished parts, and not passed ones', (t) => {
  const { record, left } = resultsFor(t)
  record('a', 1)
  record('b', 0)
  assert.equal(left(), 'ac')
  record('b', 1)
  assert.equal(left(), 'abc', 'a failure removes the earlier pass')
})

test('repeats a part that passed with other inputs, or under a release that recorded none', (t) => {
  const { file, record, left } = resultsFor(t)
  writeFileSync(file, '{"a": {"commit": "eb24aa4", "ms": 1}}')
  record('b', 0, 'earlier')
  record('c', 0)
  assert.equal(left(), 'ab')
})

test('starts a new round after a complete one, or on request', (t) => {
  const { record, left } = resultsFor(t)
  for (const { name } of THREE) record(name, 0)
  assert.equal(left(), 'abc')
  record('a', 0)
  assert.equal(left(), 'bc')
  assert.equal(left({ restart: true }), 'abc')
  assert.equal(left(), 'abc')
})

test('runs every part if the results file is damaged', (t) => {
  const { file, left } = resultsFor(t)
  writeFileSync(file, '{"a":')
  assert.equal(left(), 'abc')
})

test('accepts the part names of release b27c432', () => {
  const names = parts.flatMap(({ name, group }) => [name, group])
  const released = ['operator', 'systems', 'relays', 'rooms', 'clients', 'view', 'tools', 'chart', 'cluster']
  assert.deepEqual(
    released.filter((name) => !names.includes(name)),
    [],
  )
})
