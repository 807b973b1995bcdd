// SPDX-License-Identifier: Apache-2.0
// The data of a large PC game, as sparse files that take no space.

import { closeSync, ftruncateSync, mkdirSync, openSync } from 'node:fs'
import { dirname, join } from 'node:path'

const FOLDER_OF = {
  /** All in the game's folder itself. */
  flat: () => '',
  /** A hundred in each folder. */
  folders: (at: number) => `data/level-${Math.floor(at / 100)}`,
  /** Ten in each folder, four levels down. */
  deep: (at: number) => `data/${`${Math.floor(at / 10)}`.padStart(4, '0').replaceAll(/\d/g, 'part-$&/')}`,
}

export interface LargeGameOptions {
  shape?: keyof typeof FOLDER_OF
  files?: number
  /** Of all files together. */
  bytes?: number
}

/** Adds data files of equal size to a game's folder: by default 20 GiB in 500 folders of 100 files. */
export function addLargeGameData(folder: string, options: LargeGameOptions = {}): void {
  const { shape = 'folders', files = 50_000, bytes = 20 * 2 ** 30 } = options
  for (let at = 0; at < files; at++) {
    const path = join(folder, FOLDER_OF[shape](at), `asset-${at}.pak`)
    if (at % 10 === 0) mkdirSync(dirname(path), { recursive: true })
    const descriptor = openSync(path, 'w')
    ftruncateSync(descriptor, Math.ceil(bytes / files))
    closeSync(descriptor)
  }
}
