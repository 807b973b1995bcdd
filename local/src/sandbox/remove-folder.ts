// SPDX-License-Identifier: Apache-2.0
// Removes a folder that a game has written.

import { existsSync } from 'node:fs'
import { find } from './find.ts'

/** Also removes folders without permissions, and trees deeper than a path can name. It follows no link. */
export async function removeGameFolder(folder: string): Promise<void> {
  if (!existsSync(folder)) return
  await find([folder, '-maxdepth', '0', '-type', 'd', '-exec', 'chmod', '-R', 'u+rwX', '{}', ';'])
  await find([folder, '-delete'])
}
