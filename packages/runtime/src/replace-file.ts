// SPDX-License-Identifier: Apache-2.0
// Writes a file whole or not at all: a crash leaves the old one.

import { randomUUID } from 'node:crypto'
import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { logFailure } from './log-failure.ts'
import { makeFolder } from './make-folder.ts'

/** `wx` never opens something that exists, such as a link or a FIFO. */
const DRAFT = { flag: 'wx', mode: 0o600, flush: true }

/**
 * Puts `content` into `file`, readable by its owner alone (mode 0600), and makes the folder if it is missing. It is on
 * the disk when this resolves. After a failure, such as a full disk, the old file is unchanged and nothing else is left.
 * Of several writers at once, one wins whole.
 */
export async function replaceFile(file: string, content: string | Uint8Array): Promise<void> {
  await makeFolder(dirname(file))
  const draft = draftOf(file)
  try {
    await writeFile(draft, content, DRAFT)
    await rename(draft, file)
  } catch (error) {
    await logFailure(rm(draft, { force: true }), 'the draft of a file was not removed')
    throw error
  }
  try {
    await using folder = await open(dirname(file))
    await folder.sync()
  } catch {
    // Some network file systems cannot sync a folder. The file is in place all the same.
  }
}

/** Like `replaceFile`, for callers that must not be interleaved with other code. The folder must exist. */
export function replaceFileSync(file: string, content: string | Uint8Array): void {
  const draft = draftOf(file)
  try {
    writeFileSync(draft, content, DRAFT)
    renameSync(draft, file)
  } catch (error) {
    rmSync(draft, { force: true })
    throw error
  }
  try {
    using stack = new DisposableStack()
    fsyncSync(stack.adopt(openSync(dirname(file), 'r'), closeSync))
  } catch {
    // As in replaceFile.
  }
}

/** Without the file's own name, which may already be as long as a name can be. */
function draftOf(file: string): string {
  return join(dirname(file), `.${randomUUID()}.part`)
}
