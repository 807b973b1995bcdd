// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULT_ROOM_CONFIG } from '../state/config.ts'
import { maskedCidr } from './cidr.ts'

test('bits after the prefix are cleared', () => {
  for (const [cidr, masked] of Object.entries({
    '203.0.113.7/24': '203.0.113.0/24',
    '203.0.113.255/21': '203.0.112.0/21',
    '203.0.113.7/0': '0.0.0.0/0',
    '2001:DB8:0:ff::1/60': '2001:db8:0:f0::/60',
    '::1/0': '::/0',
  })) {
    assert.equal(maskedCidr(cidr), masked)
  }
})

test('networks that are masked already, and invalid ones, stay as they are', () => {
  for (const cidr of [...DEFAULT_ROOM_CONFIG.closedNetworks, '203.0.113.7/32', '::1/128', '10.0.0.0/88', '1.2.3/8']) {
    assert.equal(maskedCidr(cidr), cidr)
  }
})
