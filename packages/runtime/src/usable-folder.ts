// SPDX-License-Identifier: Apache-2.0
// The folders that a shell names for temporary things. They may be missing, somebody else's, or files: the next one is taken.

import { accessSync, constants, statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { EXIT_CONFIG, ExitError } from './base/errors.ts'

/** Sockets of a run lie below, and the system cuts their paths at 107 bytes: two rooms must not share what is left. */
const LONGEST_BYTES = 60

function isUsable(folder: string): boolean {
  if (!isAbsolute(folder) || Buffer.byteLength(folder) > LONGEST_BYTES) return false
  try {
    accessSync(folder, constants.W_OK | constants.X_OK)
    return statSync(folder).isDirectory()
  } catch {
    return false
  }
}

/**
 * The first folder in which runs can be kept.
 * @param candidates folders by where their names come from, the best first
 * @throws {ExitError} 78 where there is none
 */
export function firstUsable(candidates: Readonly<Record<string, string>>): string {
  const found = Object.values(candidates).find(isUsable)
  if (found !== undefined) return found
  const tried = Object.entries(candidates)
    .filter(([, folder]) => folder !== '')
    .map(([name, folder]) => (name === folder ? folder : `${name}=${folder}`))
  throw new ExitError(
    EXIT_CONFIG,
    `no folder for temporary files can be written: ${tried.join(', ')}. Let TMPDIR name one of yours, at most ${LONGEST_BYTES} characters long.`,
  )
}
