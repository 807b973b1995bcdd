// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { filterCandidates } from './candidate-filter.ts'

function candidatesFor(visitor: string, ...addresses: string[]): string[] {
  const candidates = addresses.map((address) => ({ address, port: 8089, protocol: 'udp' as const }))
  const description = { usernameFragment: 'u', password: 'p', fingerprint: 'f', candidates, sctp: undefined }
  return filterCandidates(visitor, description).candidates.map(({ address }) => address)
}

const ALL = ['203.0.113.7', '10.0.0.5', '2001:db8::7', 'fd00::5', 'fe80::1', '::1'] as const

test('who comes from the internet is told no private address, so that no browser asks for the local network', () => {
  assert.deepEqual(candidatesFor('198.51.100.4', ...ALL), ['203.0.113.7', '2001:db8::7'])
  assert.deepEqual(candidatesFor('::ffff:198.51.100.4', ...ALL), ['203.0.113.7', '2001:db8::7'])
})

test('who may be a neighbour is told all, and so is everybody where there is nothing else', () => {
  for (const visitor of ['192.168.1.9', '::ffff:10.1.2.3', '127.0.0.1', '100.99.1.1', '2001:db8::9', 'fe80::2', '']) {
    assert.deepEqual(candidatesFor(visitor, ...ALL), ALL, visitor)
  }
  assert.deepEqual(candidatesFor('198.51.100.4', '10.0.0.5'), ['10.0.0.5'])
})
