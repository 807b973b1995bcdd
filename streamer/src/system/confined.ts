// SPDX-License-Identifier: Apache-2.0
// In the launcher's sandbox, moves a program into the game's namespaces (native/sandbox). That applies to every program
// that reads files which the game can write, or takes commands from it. Pure.

import { streamerEnv } from '@nestri/protocol'
import type { ChildOptions } from '@nestri/runtime'

/** In the environment of such a program: the command that confines it, with spaces between its words. */
export const CONFINE: string = streamerEnv.confine.name
/** For tools that stay outside. A confined program's own PATH may name folders that the game can write. */
export const SYSTEM_PATH = '/usr/bin:/bin:/usr/sbin:/sbin:/run/current-system/sw/bin'

/**
 * Returns `program` unchanged if its environment lacks `CONFINE`. Otherwise none of its variables takes effect before it
 * is confined. The runner itself must start the result.
 */
export function confined(program: ChildOptions): ChildOptions {
  const { [CONFINE]: prefix = '', ...env } = program.env
  const [command = '', ...options] = prefix.split(' ')
  if (command === '') return program
  const inner = Object.entries(env).map(([name, value]) => [`NESTRI_INNER_${name}`, value] as const)
  return {
    ...program,
    command,
    args: [...options, '--', program.command, ...(program.args ?? [])],
    env: { ...Object.fromEntries(inner), PATH: SYSTEM_PATH, NESTRI_RUN_ID: env['NESTRI_RUN_ID'] ?? '' },
  }
}
