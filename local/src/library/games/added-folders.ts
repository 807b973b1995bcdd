// SPDX-License-Identifier: Apache-2.0
// Checks the folders with collections that a host adds.

import { isAbsolute, resolve } from 'node:path'
import { realOrSame } from '../../sandbox/paths.ts'
import type { Places } from '../../sandbox/places.ts'
import { objection } from '../../sandbox/shares.ts'
import { folderState } from './folder-watch.ts'

/**
 * Returns the folders as absolute paths, each once.
 * @param known these stay even while their disk is unplugged
 * @throws with a sentence for the host if one cannot be used
 */
export async function checkFolders(
  paths: readonly string[],
  known: readonly string[],
  places: Places,
): Promise<string[]> {
  const folders = new Set<string>()
  for (const typed of paths) {
    const folder = typedPath(typed, places)
    const problem = known.includes(folder)
      ? undefined
      : ((await folderState(folder)).problem ?? objection(realOrSame(folder), places))
    if (problem !== undefined)
      throw new Error(problem.startsWith(folder) ? problem : `${folder} cannot be added: ${problem}`)
    folders.add(folder)
  }
  return [...folders]
}

/**
 * The absolute path for one that the host has typed or pasted.
 * @throws with a sentence for the host if it is relative
 */
export function typedPath(typed: string, places: Places): string {
  const path = typed
    .trim()
    .replace(/^(["'])(.*)\1$/, '$2')
    .replace(/^~(?=\/|$)/, () => places.hostHome)
  if (!isAbsolute(path)) throw new Error(`${typed} must start with / or ~/`)
  return resolve(path)
}
