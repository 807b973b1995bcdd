// SPDX-License-Identifier: Apache-2.0
// Notices when something has removed the run folder or its keys, without which the relay admits nobody.

import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Conditions } from '../conditions.ts'
import type { RunFolder } from '../process/run-folder.ts'

/** Returns a check that sets the condition `files` once something that the folder has now is gone. */
export function runFilesCheck({ path, keys }: RunFolder, conditions: Conditions): () => void {
  const needed = [path, keys].flatMap((folder) => [folder, ...readdirSync(folder).map((name) => join(folder, name))])
  let hasFailed = false
  return () => {
    const gone = needed.find((file) => !existsSync(file))
    hasFailed ||= gone !== undefined
    const message =
      gone === undefined
        ? `the run folder ${path} is back`
        : `${gone} was removed, and people cannot join without the run folder. Restart Nestri`
    if (hasFailed) conditions.set('files', { ok: gone === undefined, message })
  }
}
