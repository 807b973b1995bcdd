// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NestriError } from '@nestri/protocol'
import { initialState, next, roomRules } from '../steps/plan.ts'
import { installerEnd } from './installer-end.ts'

/** What a room does after its installer has ended without showing a window. */
function effectOf(code: number): string | undefined {
  const { fatal, inOrder, isDone } = installerEnd({ reason: `ended with exit code ${code}`, inOrder: code === 0 })
  const rules = roomRules({ desktop: false, audio: false, game: true }, 'end')
  const begun = next(initialState(rules), { type: 'open', gate: 'gamepads' }, 0, 0).state
  const started = next(begun, { type: 'open', gate: 'admission' }, 0, 0).state
  return next(started, { type: 'ended', step: 'game', fatal: fatal !== undefined, inOrder, isDone }, 1, 0).effects[0]
    ?.type
}

test('a quick installer ends its room, also if it asks for a restart, and a failed one is not started again', () => {
  assert.deepEqual([0, 194, 1].map(effectOf), ['finish', 'finish', 'give-up'])
})

test('a logged failure counts only if the installer itself has failed', () => {
  const cause = new NestriError('ERR_GAME_FAILED', { cause: 'the game needs .NET', remedy: 'Install it' })
  const fatalOf = (inOrder: boolean) => installerEnd({ reason: cause.message, inOrder, cause }).fatal
  assert.deepEqual([fatalOf(true), fatalOf(false)], [undefined, cause])
})
