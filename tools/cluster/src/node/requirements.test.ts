// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { missingCapabilities } from './requirements.ts'

test('what root may not do in a container is named', () => {
  const status = (effective: string): string => `Name:\tnode\nCapPrm:\t000001ffffffffff\nCapEff:\t${effective}\n`
  assert.deepEqual(missingCapabilities(status('000001ffffffffff')), [])
  // What docker gives without --privileged.
  assert.deepEqual(missingCapabilities(status('00000000a80425fb')), ['CAP_NET_ADMIN', 'CAP_SYS_ADMIN'])
  assert.deepEqual(missingCapabilities(status('00000000a82425fb')), ['CAP_NET_ADMIN'])
})
