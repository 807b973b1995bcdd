// SPDX-License-Identifier: Apache-2.0

import { mkdir, stat } from 'node:fs/promises'
import { dirname } from 'node:path'

/**
 * Makes a folder and those above it, where they are missing. `mkdir` with `recursive` never ends below a file system that
 * takes no folders, such as /proc, or a folder that was deleted.
 */
export async function makeFolder(path: string, { mode = 0o777 }: { mode?: number } = {}): Promise<void> {
  const found = await stat(path).catch(() => undefined)
  if (found?.isDirectory() === true) return
  const parent = dirname(path)
  if (parent !== path) await makeFolder(parent, { mode })
  await mkdir(path, { mode }).catch((error: unknown) => {
    // Somebody else made it meanwhile.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || found !== undefined) throw error
  })
}
