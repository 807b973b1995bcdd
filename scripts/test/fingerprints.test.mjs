// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withFingerprints } from './fingerprints.mjs'
import { TestInputs } from './inputs.mjs'
import { parts } from './long-parts.mjs'

const SOME = parts.filter(({ name }) => ['relays', 'video', 'saves', 'chart', 'debian12'].includes(name))
const inputs = new TestInputs({ withOptional: true })
const before = withFingerprints(SOME, () => '', inputs)

/** @param {string[]} edited */
function expiredBy(...edited) {
  const after = withFingerprints(SOME, (file) => (edited.includes(file) ? 'edited' : ''), inputs)
  return after.filter(({ fingerprint }, index) => fingerprint !== before[index]?.fingerprint).map(({ name }) => name)
}

test('an edit expires the parts that depend on the file, and those that cannot be traced', () => {
  assert.deepEqual(expiredBy('operator/src/main.ts'), ['relays', 'chart', 'debian12'])
})

test('a stylesheet expires a part that opens the page, although its rows do not list it', () => {
  assert.ok(expiredBy('web/src/styles/room.css').includes('video'))
})

test('the changelog and recorded times expire nothing', () => {
  assert.deepEqual(expiredBy('CHANGELOG.md', 'scripts/test/table.txt'), [])
})
