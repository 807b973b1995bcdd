// SPDX-License-Identifier: Apache-2.0
// The launcher as its user starts it, with its output and a folder of its own for runs.

import assert from 'node:assert/strict'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { waitFor } from '@nestri/runtime'
import { type Program, startOurs } from '@nestri/testing'

export interface Launcher extends Program {
  /** Parent of the folders of its runs. */
  runs: string
}

/**
 * Starts the launcher on free ports.
 * @param folder for what it writes; also where the user stands
 */
export function startLauncher(
  folder: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Launcher {
  const runs = mkdtempSync(join(folder, 'runs-'))
  const all = {
    // Games write there, and are ended while they do.
    HOME: folder,
    XDG_RUNTIME_DIR: runs,
    XDG_DATA_HOME: join(folder, 'data'),
    INIT_CWD: folder,
    NESTRI_WORKERS: '1',
    ...env,
  }
  return { ...startOurs('local/src/main.ts', all, ['--port', '0', ...args]), runs }
}

/** Waits for a line of its output. */
export async function line(launcher: Launcher, pattern: RegExp, deadlineMs = 60_000): Promise<string> {
  return await waitFor(
    () => {
      if (launcher.child.status !== undefined)
        assert.fail(`ended early: ${launcher.out.join('\n')}\n${launcher.err.join('\n')}`)
      return launcher.out.find((text) => pattern.test(text))
    },
    { what: `${String(pattern)} in ${JSON.stringify(launcher.out)}`, deadlineMs },
  )
}
