// SPDX-License-Identifier: Apache-2.0
// A helper that clears up after this program if it dies, and must itself be there then: one that is killed is replaced.

import { SupervisedProcess } from './keep-running.ts'

export interface GuardOptions {
  /** What it is called in messages. */
  name: string
  /** Run by `sh` when this program is gone, however it went; $1, $2, ... are `args`. */
  script: string
  args: readonly string[]
  path: string
}

/** Waits for the end of standard input, which is that of the parent. A `cat` that was killed says nothing of the kind. */
const WAIT = 'until cat >/dev/null; do sleep 0.1; done\n'

/** Starts the guard. Disposing it ends it without clearing up. While it waits it is a shell of a megabyte. */
export function startGuard({ name, script, args, path }: GuardOptions): AsyncDisposable {
  const command = { command: 'sh', args: ['-c', `${WAIT}${script}`, 'sh', ...args], env: { PATH: path } }
  return new SupervisedProcess({ start: () => ({ name, ...command, dieWithParent: false }), graceMs: 0 })
}
