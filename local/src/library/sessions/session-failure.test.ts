// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NestriError } from '@nestri/protocol'
import { sessionFailure } from './session-failure.ts'

const EXIT = new NestriError('ERR_PROGRAM_EXIT', { program: 'kart', status: 'exit code 1: no /home/kim/track' })

test("a game's own words go to the host alone", () => {
  const { detail, hint, output } = sessionFailure(EXIT, { isFound: false, output: ['no /home/kim/track'] })
  assert.doesNotMatch(detail, /kim/)
  assert.match(hint, /^kart ended with exit code 1.*spec\.room\.runner\.workingDirectory/)
  assert.deepEqual(output, ['no /home/kim/track'])
})

test('the hint for a found game names no field of a file', () => {
  for (const error of [EXIT, new NestriError('ERR_WORKING_DIRECTORY', { folder: '/kart', problem: 'does not exist' })])
    assert.doesNotMatch(sessionFailure(error, { isFound: true, output: [] }).hint, /spec\.|above/)
})
