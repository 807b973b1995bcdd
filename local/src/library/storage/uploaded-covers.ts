// SPDX-License-Identifier: Apache-2.0
// The covers that a host has uploaded for found games.

import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Backend } from '@nestri/portal'
import { replaceFile } from '@nestri/runtime'
import { unlessMissing } from './reserved-file.ts'

/** One file for each game. The portal passes only the ids of games that exist. */
export function uploadedCovers(dataFolder: string): NonNullable<Backend['uploadedCovers']> {
  const fileOf = (game: string): string => join(dataFolder, 'library/covers', game)
  return {
    read: async (game) => await readFile(fileOf(game)).catch(unlessMissing),
    write: async (game, image) =>
      await (image === undefined ? rm(fileOf(game), { force: true }) : replaceFile(fileOf(game), image)),
  }
}
