// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isInNetworks, networkList, plainAddress, privateNetworkOf } from './ip-address.ts'

test('private addresses are told by the network that they are in, those of the internet by none', () => {
  for (const [address, network] of [
    ['192.168.1.23', '192.168.0.0/16'],
    ['::ffff:10.42.0.7', '10.0.0.0/8'],
    ['172.31.255.255', '172.16.0.0/12'],
    ['172.32.0.1', undefined],
    ['100.99.1.1', '100.64.0.0/10'],
    ['127.0.0.1', '127.0.0.0/8'],
    ['203.0.113.7', undefined],
    ['::1', '::/127'],
    ['fd00::5', 'fc00::/7'],
    ['fe80::1', 'fe80::/10'],
    ['2001:db8::7', undefined],
    ['play.example.org', undefined],
    ['', undefined],
  ] as const) {
    assert.equal(privateNetworkOf(address), network, address)
  }
})

test('a list has single addresses and networks of both families', () => {
  const list = networkList(['192.0.2.7', '10.0.0.0/8', '2001:db8::/32', '::1'])
  for (const address of ['192.0.2.7', '::ffff:192.0.2.7', '10.9.9.9', '2001:db8:1::1', '::1']) {
    assert.ok(isInNetworks(list, address), address)
  }
  for (const address of ['192.0.2.8', '11.0.0.1', '2001:db9::1', '::2', '', 'localhost']) {
    assert.ok(!isInNetworks(list, address), address)
  }
  assert.ok(isInNetworks(networkList(['0.0.0.0/0']), '203.0.113.7'))
})

test('what is no network is named', () => {
  for (const text of ['10.0.0.0/33', '2001:db8::/129', 'example.org', '10.0.0.0/', '10.0.0/8', '', '10.0.0.0/8/8']) {
    assert.throws(() => networkList(['10.0.0.0/8', text]), new RangeError(text))
  }
})

test('IPv4 on a socket for both families is written as such', () => {
  assert.deepEqual(['::ffff:192.0.2.1', '::FFFF:192.0.2.1', '192.0.2.1', '::ffff:0:1', '::1'].map(plainAddress), [
    '192.0.2.1',
    '192.0.2.1',
    '192.0.2.1',
    '::ffff:0:1',
    '::1',
  ])
})
