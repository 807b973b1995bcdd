// SPDX-License-Identifier: Apache-2.0
// Changes the `nestri-game.json` of a PC game's folder.

import { chmod, lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { GAME_FILE, readList } from '@nestri/collections'
import { replaceFile } from '@nestri/runtime'
import * as v from 'valibot'

export const MAX_GAME_FILE_BYTES: number = 256 * 1024

/** The file's name in this folder. The scanner accepts it in any case. */
export async function gameFileName(folder: string): Promise<string> {
  const names = (await readdir(folder)).filter((name) => name.toLowerCase() === GAME_FILE).sort()
  return names.includes(GAME_FILE) ? GAME_FILE : (names[0] ?? GAME_FILE)
}

/**
 * Replaces these fields, and keeps the others. An undefined value removes its field.
 * @throws if the file is broken or a link, or the folder cannot be written
 */
export async function changeGameFile(folder: string, fields: Record<string, unknown>): Promise<void> {
  const file = join(folder, await gameFileName(folder))
  const stats = await lstat(file).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  })
  // Following a link would copy one of the host's files into the game's folder.
  if (stats?.isFile() === false) throw new Error(`${file} is not a regular file`)
  const text = stats === undefined ? '{}' : await readList(file, MAX_GAME_FILE_BYTES)
  const earlier = v.parse(v.looseObject({}), JSON.parse(text))
  await replaceFile(file, `${JSON.stringify({ ...earlier, ...fields }, undefined, 2)}\n`)
  // A cluster reads it as another user.
  await chmod(file, 0o644)
}
