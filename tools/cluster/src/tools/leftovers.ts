// SPDX-License-Identifier: Apache-2.0
// Folders that are renamed once they are whole, and what is left of those that never were.

import { readdir, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'

/**
 * Removes what builders that were killed have left. Call it within the lock that says that none is at work.
 * @param prefix path with the beginning of the names
 */
export async function removeLeftovers(prefix: string): Promise<void> {
  const parent = dirname(prefix)
  for (const name of await readdir(parent)) {
    if (name.startsWith(basename(prefix))) await rm(join(parent, name), { recursive: true, force: true })
  }
}
