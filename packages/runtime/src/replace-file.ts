// SPDX-License-Identifier: Apache-2.0
// Writes a file whole or not at all: a crash leaves the old one.

import { open, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { makeFolder } from './make-folder.ts'

/** Puts `content` into `file`, readable by its owner alone (mode 0600). Makes the folder where it is missing. */
export async function replaceFile(file: string, content: string | Uint8Array): Promise<void> {
  await makeFolder(dirname(file))
  const part = `${file}.part`
  {
    await using handle = await open(part, 'w', 0o600)
    await handle.chmod(0o600)
    await handle.writeFile(content)
    await handle.sync()
  }
  await rename(part, file)
}
