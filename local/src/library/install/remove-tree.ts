// SPDX-License-Identifier: Apache-2.0
// Removes a tree whose files may be hard links to those of a game, and so must keep their modes.

import { find } from '../../sandbox/find.ts'

/** Also removes folders without permissions. It follows no link. */
export async function removeTree(folder: string, { keepsTop = false } = {}): Promise<void> {
  const start = [folder, '-mindepth', keepsTop ? '1' : '0']
  await find([...start, '-type', 'd', '!', '-perm', '-u=rwx', '-exec', 'chmod', 'u+rwx', '{}', ';'])
  await find([...start, '-delete'])
}
