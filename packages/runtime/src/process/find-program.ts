// SPDX-License-Identifier: Apache-2.0
// Finds programs as a shell does, before they are needed, and says what is wrong with one that cannot be run.

import { accessSync, closeSync, constants, openSync, readSync, statSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** The file that a command name stands for, or undefined where there is none that may be run. */
export function findProgram(command: string, path: string): string | undefined {
  return candidatesOf(command, path).find((file) => isFolder(file) === false && mayRun(file))
}

/**
 * Why `command` cannot be run, as the end of a sentence that begins with its name; undefined = it can.
 * @param missing what is said of a program that is not there
 */
export function programProblem(command: string, path: string, missing: string): string | undefined {
  const file = findProgram(command, path)
  if (file !== undefined) return scriptProblem(file, path)
  if (/\s/.test(command)) return 'is no program: a program and its arguments are words of their own'
  if (!command.includes('/')) return missing
  if (command.startsWith('~')) return 'begins with ~, which no shell reads here: write the whole path'
  const folder = isFolder(command)
  if (folder === undefined) return `${missing}: there is no such file`
  return folder ? 'is a folder, not a program' : `may not be executed: chmod +x ${command}`
}

/** Problem of a script whose first line names no program: the kernel would say that the script itself does not exist. */
function scriptProblem(file: string, path: string): string | undefined {
  const [line, interpreter = ''] = /^#![ \t]*(\S+)[^]*$/.exec(firstLine(file)) ?? []
  if (line === undefined) return undefined
  if (line.endsWith('\r')) return `has line ends of Windows, which Linux cannot run: sed -i 's/\\r$//' ${file}`
  return findProgram(interpreter, path) === undefined ? `needs ${interpreter}, which is not there` : undefined
}

function firstLine(file: string): string {
  try {
    const fd = openSync(file, 'r')
    try {
      const start = Buffer.alloc(256)
      return start.toString('latin1', 0, readSync(fd, start)).split('\n')[0] ?? ''
    } finally {
      closeSync(fd)
    }
  } catch {
    // Programs may be executable and not readable.
    return ''
  }
}

function candidatesOf(command: string, path: string): string[] {
  return command.includes('/') ? [command] : path.split(delimiter).map((folder) => join(folder, command))
}

/** undefined = there is nothing. */
function isFolder(file: string): boolean | undefined {
  try {
    return statSync(file, { throwIfNoEntry: false })?.isDirectory()
  } catch {
    // EACCES: a folder on the way may not be entered.
    return undefined
  }
}

function mayRun(file: string): boolean {
  try {
    accessSync(file, constants.X_OK)
    return true
  } catch {
    return false
  }
}
