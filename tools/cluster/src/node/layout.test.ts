// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkName, freeSlot, linkOf, networkOf, overlap, SLOTS } from './layout.ts'

test('names that fit nowhere are refused with what would fit', () => {
  for (const name of ['a', 'nestri', 'a-b-1', 'x'.repeat(32)]) assert.equal(checkName(name), name)
  for (const name of ['', '-a', 'a-', 'A', 'a_b', 'a/b', '..', 'x'.repeat(33)])
    assert.throws(() => checkName(name), { code: 'ERR_CLUSTER', hint: /1 to 32 lower-case/ }, name)
})

test('links have at most 15 bytes and differ for names that begin alike', () => {
  assert.equal(linkOf('nestri'), 'nk-nestri')
  const [one, other] = [linkOf(`${'x'.repeat(31)}1`), linkOf(`${'x'.repeat(31)}2`)]
  assert.equal(one.length, 15)
  assert.notEqual(one, other)
})

test('networks overlap when they share an address', () => {
  assert.ok(overlap('10.222.0.0/16', '10.222.7.128/25'))
  assert.ok(overlap('10.222.0.1', '10.222.0.0/25'))
  assert.ok(!overlap('10.222.0.0/25', '10.222.0.128/25'))
  assert.ok(!overlap('255.255.255.255', '10.0.0.0/8'))
})

test('a slot is free when the host has no route to any of its addresses', () => {
  assert.equal(freeSlot(['192.0.2.0/24']), 0)
  assert.equal(freeSlot(['10.222.0.0/25', '10.223.1.0/24', '10.224.2.9']), 3)
  assert.equal(freeSlot(['0.0.0.0/1', '128.0.0.0/1', '10.222.0.9']), 1, "a VPN's routes to the whole Internet are none")
  assert.throws(() => freeSlot(['10.0.0.0/8']), { code: 'ERR_CLUSTER' })
  const all = Array.from({ length: SLOTS }, (_, slot) => networkOf(slot).pods)
  assert.throws(() => freeSlot(all), { code: 'ERR_CLUSTER', message: /64 blocks/ })
})
