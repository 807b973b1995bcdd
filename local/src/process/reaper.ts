// SPDX-License-Identifier: Apache-2.0
// Starts the reaper: a process that waits for the launcher to die and then cleans up, so that even kill -9 leaves
// nothing behind. It waits as a small shell, and starts Node with sweep-main.ts only when needed.

import { ownProgram, startGuard } from '@nestri/runtime'
import { NODE } from './programs.ts'

/** Starts the reaper of the runs in `parent`. Disposing it ends it without clearing up. */
export function startReaper(parent: string, path: string): AsyncDisposable {
  return startGuard({
    name: 'reaper',
    script: 'exec "$@"',
    args: [...NODE, ownProgram('./sweep-main', import.meta.url), parent],
    path,
  })
}
