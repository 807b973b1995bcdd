// SPDX-License-Identifier: Apache-2.0
// A restore moves the data part by part, so a power cut can leave some homes missing. A file marks that time, because
// games would otherwise start in empty homes, and a backup would lack the real ones.

import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '@nestri/runtime'
import { ASIDE_PREFIX, UNFINISHED_FILE } from './contents.ts'

/** Why the data folder must not be used, if a restore into it was interrupted. */
export function unfinishedRestore(dataFolder: string): string | undefined {
  const file = join(dataFolder, UNFINISHED_FILE)
  if (!existsSync(file)) return undefined
  return `a restore into ${dataFolder} is unfinished, so homes may be missing. Repeat it with --replace. To give it up, take what you need from ${ASIDE_PREFIX}* there, and delete ${file}`
}

/** The mark is on the disk when this resolves. */
export async function markUnfinished(dataFolder: string): Promise<void> {
  await replaceFile(join(dataFolder, UNFINISHED_FILE), '')
}

export async function markFinished(dataFolder: string): Promise<void> {
  await rm(join(dataFolder, UNFINISHED_FILE), { force: true })
}
