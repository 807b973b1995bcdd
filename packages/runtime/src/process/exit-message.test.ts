// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ExitError, ExpectedError } from '../base/errors.ts'
import { findExitMessage, formatExitMessage } from './exit-message.ts'

const EXPIRED = { code: 'ERR_TOKEN_EXPIRED', message: 'the link has expired', hint: 'Ask for another.' }

test('an end is one sentence with its code', () => {
  assert.equal(formatExitMessage(new ExpectedError(EXPIRED)), 'the link has expired (ERR_TOKEN_EXPIRED)')
  const wrong = new ExitError(78, 'A=1 is not valid\nB=2 is not valid')
  assert.equal(formatExitMessage(wrong), 'A=1 is not valid; B=2 is not valid (ERR_CONFIG)')
  assert.equal(formatExitMessage(new Error('boom')), 'boom (ERR_INTERNAL)')
})

test('the sentence that a program ended with is found among its last words', () => {
  const lines = [
    'one before (ERR_CONFIG)',
    'noise',
    formatExitMessage(new ExpectedError(EXPIRED)),
    EXPIRED.hint,
    'more',
    'other (ERR_NOT_OURS)',
  ]
  assert.deepEqual(findExitMessage(lines, { ERR_TOKEN_EXPIRED: true, ERR_CONFIG: true }), EXPIRED)
  assert.equal(findExitMessage(lines)?.code, 'ERR_NOT_OURS')
  assert.equal(findExitMessage(['the runner was asked to end: received SIGTERM']), undefined)
})
