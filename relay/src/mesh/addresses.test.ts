// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_EXPOSURE } from '../exposure/exposure.ts'
import { announcedEndpoints, nameToLookUp, peerOf, toMultiaddr, withAddress, withPeer } from './addresses.ts'

test('places of settings become multiaddrs', () => {
  assert.equal(toMultiaddr('192.0.2.1:8088'), '/ip4/192.0.2.1/tcp/8088')
  assert.equal(toMultiaddr('[2001:db8::1]:8088'), '/ip6/2001:db8::1/tcp/8088')
  assert.equal(toMultiaddr('relay.example.org:443'), '/dns/relay.example.org/tcp/443')
  assert.equal(toMultiaddr('/ip4/192.0.2.1/tcp/1/ws'), '/ip4/192.0.2.1/tcp/1/ws')
})

test('others are told the exposed number first, and loopback only by a relay that has nothing else', () => {
  const own = { port: 8088, addresses: ['10.0.0.5', '127.0.0.1'], listenAddress: '' }
  const exposure = { addresses: ['203.0.113.7'], ports: new Map([[8088, 31_088]]), publicUrl: '', runnerUrl: '' }
  assert.deepEqual(announcedEndpoints({ ...own, exposure }), ['/ip4/203.0.113.7/tcp/31088', '/ip4/10.0.0.5/tcp/8088'])
  assert.deepEqual(announcedEndpoints({ ...own, addresses: ['127.0.0.1'], exposure: NO_EXPOSURE }), [])
  const local = { ...own, addresses: ['127.0.0.1'], listenAddress: '127.0.0.1', exposure: NO_EXPOSURE }
  assert.deepEqual(announcedEndpoints(local), ['/ip4/127.0.0.1/tcp/8088'])
})

test('a name is looked up unless a certificate must match it', () => {
  assert.equal(nameToLookUp('/dns/relay.example.org/tcp/8088'), 'relay.example.org')
  assert.equal(nameToLookUp('/dns4/relay.example.org/tcp/443/tls/ws'), undefined)
  assert.equal(nameToLookUp('/ip4/192.0.2.1/tcp/8088'), undefined)
  assert.equal(withAddress('/dns/relay.example.org/tcp/8088/p2p/x', '2001:db8::1'), '/ip6/2001:db8::1/tcp/8088/p2p/x')
})

test('an address says which relay it leads to', () => {
  const address = withPeer('/ip4/192.0.2.1/tcp/8088', '12D3KooW')
  assert.equal(peerOf(address), '12D3KooW')
  assert.equal(withPeer(address, '12D3KooW'), address)
  assert.equal(peerOf('/ip4/192.0.2.1/tcp/8088'), undefined)
})
