// SPDX-License-Identifier: Apache-2.0
// Words a session's failure for its player, who sees `detail`, and for the host, who also sees the rest. Pure.

import { fileProblem, isExpectedError, messageOf } from '@nestri/runtime'

export interface FailedGame {
  /** Whether it was discovered, and so has no file that the host could edit. */
  isFound: boolean
  /** Its last lines, if its last attempt has ended by itself. */
  output: string[] | undefined
}

const FOUND_HINT =
  'Check that it is still installed and starts on your own desktop. If it does, Host → Sandbox shows which folders it can read here.'
const FILE_HINT =
  'A game that misses its files may need spec.room.runner.workingDirectory or spec.room.storage.folders.'

/** `detail` has none of the game's own words, which may name the host's files. */
export function sessionFailure(
  error: unknown,
  { isFound, output }: FailedGame,
): { detail: string; hint: string; output?: string[] } {
  const { code = '', hint = '' } = isExpectedError(error) ? error : {}
  const message = fileProblem(error) ?? messageOf(error)
  if (code === 'ERR_GAME_FAILED') return { detail: message, hint, ...(output && { output }) }
  if (code === 'ERR_PROGRAM_EXIT' && output !== undefined)
    return { detail: 'The game stopped unexpectedly.', hint: `${message}. ${isFound ? FOUND_HINT : FILE_HINT}`, output }
  return { detail: message, hint: isFound && hint.includes('spec.runner.') ? FOUND_HINT : hint }
}
