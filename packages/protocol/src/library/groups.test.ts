// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { admits, commonAudience, isNoWider } from './groups.ts'
import type { Audience } from './groups.ts'

const GROUPS = ['adults', 'family', 'kids', 'club']

test('combined lists admit exactly those who pass each list, and no further person of an earlier release', async () => {
  const lists = fc.array(fc.subarray(GROUPS), { minLength: 1, maxLength: 4 })
  const property = fc.property(lists, fc.subarray(GROUPS), (rules, memberships) => {
    const passes = (list: readonly string[]) => list.length === 0 || list.some((group) => memberships.includes(group))
    const common = rules.reduce<Audience>(commonAudience, [])
    assert.ok(common)
    assert.equal(admits(common, memberships), rules.every(passes))
    assert.ok(!passes(common) || rules.every(passes))
    assert.ok(rules.every((rule) => isNoWider(common, rule)))
  })
  await fc.assert(property, { seed: 1, numRuns: 1_000 })
})

test('groups with nothing in common need both, or admit nobody if their names are too long', () => {
  assert.deepEqual(commonAudience(['kids'], ['adults']), ['adults + kids'])
  assert.deepEqual(commonAudience(['Kids', 'club'], ['/kids']), ['/kids'])
  assert.equal(commonAudience(['a'.repeat(40)], ['b'.repeat(40)]), null)
})

test('a group whose own name has a plus sign keeps its games', () => {
  assert.ok(admits(['Mum + Dad'], ['mum + dad']))
  assert.ok(!admits(['Mum + Dad'], ['mum']))
})
