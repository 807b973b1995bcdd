// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { EXIT_STATUS, exitStatusOf } from './exit-status.ts'

test('the status of a runner tells a refusal, a missing encoder and a fault apart', () => {
  assert.equal(exitStatusOf('ERR_TOKEN_EXPIRED'), 77)
  assert.equal(exitStatusOf('ERR_ROOM_CLOSED'), 77)
  assert.equal(exitStatusOf('ERR_SUPERSEDED'), 77)
  assert.equal(exitStatusOf('ERR_ENCODER_UNAVAILABLE'), 69)
  assert.equal(exitStatusOf('ERR_PIPELINE'), 70)
  assert.equal(exitStatusOf('ERR_SOMETHING_NEW'), 70)
  assert.equal(exitStatusOf('ERR_CONFIG'), 78)
})

test('every status is in the table of the lifecycles', () => {
  const page = readFileSync(new URL('../../../../docs/lifecycles.md', import.meta.url), 'utf8')
  for (const status of Object.values(EXIT_STATUS)) assert.match(page, new RegExp(`^\\| ${status} \\|`, 'm'))
})
