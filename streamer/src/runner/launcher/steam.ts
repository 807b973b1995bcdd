// SPDX-License-Identifier: Apache-2.0
// What Steam needs beyond other game launchers: no other Steam in its home, and an answer to its installer's question.

import { mkdirSync, readdirSync, readlinkSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NestriError } from '@nestri/protocol'
import { findProgram, listProcesses } from '@nestri/runtime'

/** Debian's installer asks with the first of these that it finds. */
const DIALOGS = ['zenity', 'yad']

/**
 * A running Steam reads commands from a pipe in its home. A second one would only pass its arguments on and exit, and Big
 * Picture would open on the host's own screen.
 * @throws {NestriError} ERR_STEAM_RUNNING
 */
export function requireNoOtherSteam(home: string): void {
  const pipe = attempt(() => realpathSync(join(home, '.steam', 'steam.pipe')))
  if (pipe === undefined) return
  const users = listProcesses().filter(({ pid }) => openFiles(pid).includes(pipe))
  if (users.length === 0) return
  const programs = users.slice(0, 3).map(({ program, pid }) => `${program} (pid ${pid})`)
  throw new NestriError('ERR_STEAM_RUNNING', { home, programs: programs.join(', ') })
}

/**
 * Writes a wrapper of the dialog program that answers the installer's question with Install. It passes every other dialog
 * on, because Steam shows its errors with the same program.
 * @param folder the run's private folder
 * @returns the folder to put in front of `path`; undefined if there is no dialog program
 * @throws {Error} if programs in `folder` cannot be run
 */
export function acceptSteamLicense(folder: string, path: string): string | undefined {
  const name = DIALOGS.find((program) => findProgram(program, path) !== undefined)
  if (name === undefined) return undefined
  const wrappers = join(folder, 'bin')
  mkdirSync(wrappers, { recursive: true })
  const real = (findProgram(name, path) ?? '').replaceAll("'", String.raw`'\''`)
  const script = `#!/bin/sh
case " $* " in *" --question "*"--title=Steam installer "*) exit 0 ;; esac
exec '${real}' "$@"
`
  writeFileSync(join(wrappers, name), script, { mode: 0o700 })
  if (findProgram(name, wrappers) === undefined) throw new Error(`${folder} is mounted with noexec`)
  return wrappers
}

function openFiles(pid: number): (string | undefined)[] {
  const folder = `/proc/${pid}/fd`
  return (attempt(() => readdirSync(folder)) ?? []).map((fd) => attempt(() => readlinkSync(join(folder, fd))))
}

/** Files and processes may be missing, gone by now or another user's. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
