// SPDX-License-Identifier: Apache-2.0
// Changes the `nestri-game.json` of a PC game's folder.

import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import { GAME_FILE, readList } from '@nestri/collections'
import { replaceFile } from '@nestri/runtime'
import * as v from 'valibot'

export const MAX_GAME_FILE_BYTES: number = 256 * 1024

/**
 * Replaces these fields, and keeps the others. An undefined value removes its field.
 * @throws if the file is broken, or the folder cannot be written
 */
export async function changeGameFile(folder: string, fields: Record<string, unknown>): Promise<void> {
  const file = join(folder, GAME_FILE)
  const text = await readList(file, MAX_GAME_FILE_BYTES).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '{}'
    throw error
  })
  const earlier = v.parse(v.looseObject({}), JSON.parse(text))
  await replaceFile(file, `${JSON.stringify({ ...earlier, ...fields }, undefined, 2)}\n`)
  // A cluster reads it as another user.
  await chmod(file, 0o644)
}
