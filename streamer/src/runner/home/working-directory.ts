// SPDX-License-Identifier: Apache-2.0
// Where the game starts, and which file its command names from there.

import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { NestriError } from '@nestri/protocol'

export interface GameStart {
  /** A name to look up in PATH, or an absolute path. */
  program: string
  /** undefined = where the runner stands. */
  cwd: string | undefined
}

/**
 * A relative `workingDirectory` counts from where the runner stands, and `~` is the game's home. A relative program counts
 * from `workingDirectory` if that is set, and otherwise from where the runner stands.
 * @throws {NestriError} ERR_WORKING_DIRECTORY
 */
export function gameStart(program: string, workingDirectory: string, home: string): GameStart {
  const isPath = program.includes('/') && !program.startsWith('~')
  if (workingDirectory === '')
    return { program: isPath ? resolve(program) : program, cwd: existsSync(home) ? home : undefined }
  const cwd = resolve(/^~(\/|$)/.test(workingDirectory) ? join(home, workingDirectory.slice(1)) : workingDirectory)
  const problem = folderProblem(cwd)
  if (problem !== undefined) throw new NestriError('ERR_WORKING_DIRECTORY', { folder: cwd, problem })
  return { program: isPath ? resolve(cwd, program) : program, cwd }
}

function folderProblem(folder: string): string | undefined {
  try {
    if (!statSync(folder).isDirectory()) return 'is a file, not a folder'
    accessSync(folder, constants.X_OK)
    return undefined
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' ? 'may not be entered by this user' : 'does not exist'
  }
}
