// SPDX-License-Identifier: Apache-2.0
// Handles the names and modes that games choose: a name need not be UTF-8, and a folder may be read-only.

import { constants } from 'node:fs'
import { chmod, lstat } from 'node:fs/promises'

/** Joins a folder and a relative path of any bytes. */
export function below(folder: string, name: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${folder}/`), name])
}

/** Makes a read-only folder writable, and returns its earlier mode. Does nothing to anything else. */
export async function makeWritable(path: Buffer | string): Promise<number | undefined> {
  const found = await lstat(path)
  if (!found.isDirectory() || (found.mode & constants.S_IWUSR) !== 0) return undefined
  await chmod(path, found.mode | constants.S_IRWXU)
  return found.mode
}
