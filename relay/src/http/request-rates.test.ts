// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RequestRates } from './request-rates.ts'

test('admits a limited caller again in the next second', () => {
  const rates = new RequestRates()
  rates.take('ada', 1, 0)
  assert.throws(() => rates.take('ada', 1, 999), { code: 'ERR_RATE' })
  assert.doesNotThrow(() => rates.take('ada', 1, 1_000))
})
