// SPDX-License-Identifier: Apache-2.0
// Lists and copies the saves and states that are named after one ROM.

import { lutimesSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ROM_FILE_SUFFIX } from '@nestri/homes'
import type { RetroArchConfig } from './config-file.ts'
import { filesBelow } from './roms.ts'
import type { Rom } from './roms.ts'

/** A game can leave any number of sparse files of any size. */
export const MAX_COPY_BYTES: { file: number; start: number } = { file: 256 * 1024 ** 2, start: 2 * 1024 ** 3 }

/** Where a ROM's saves are, and what they are named after. */
export type Slot = Pick<Rom, 'folder' | 'stem'>

export interface SaveFile {
  path: string
  /** The folder of all saves, or of all states. */
  root: string
  /** Below the slot's folder: a core's, or `.`. */
  subfolder: string
  suffix: string
  modifiedMs: number
}

/** For one start of RetroArch, before it runs. */
export class RomSaves {
  readonly #config: RetroArchConfig
  readonly #roots: readonly string[]
  #leftBytes = MAX_COPY_BYTES.start

  constructor(config: RetroArchConfig, roots: readonly string[]) {
    this.#config = config
    this.#roots = [...new Set(roots)]
  }

  /** The newest first. */
  list({ folder, stem }: Slot): SaveFile[] {
    const found = this.#roots.flatMap((root) => {
      const files = this.#config.filesAt(root)
      return filesBelow(files, join(root, folder)).flatMap((file) => {
        const [path, suffix] = [join(root, folder, file), basename(file).slice(stem.length)]
        if (!basename(file).startsWith(stem) || !ROM_FILE_SUFFIX.test(suffix)) return []
        return [{ path, root, subfolder: dirname(file), suffix, modifiedMs: files.modifiedMs(path) ?? 0 }]
      })
    })
    return found.sort((a, b) => b.modifiedMs - a.modifiedMs)
  }

  /** Copies all files, or none if it fails. A slot that has saves keeps them, and gets nothing. */
  copy(from: Slot, to: Slot): void {
    if (this.list(to).length > 0) return
    try {
      for (const file of this.list(from))
        this.copyFile(file, join(file.root, to.folder, file.subfolder, to.stem + file.suffix))
    } catch (error) {
      this.remove(to)
      throw error
    }
  }

  /** Keeps the time, by which an outdated state is recognized. */
  copyFile(
    { path, root, modifiedMs }: SaveFile,
    target: string,
    convert: (bytes: Buffer) => Buffer = (bytes) => bytes,
  ): void {
    const files = this.#config.filesAt(root)
    const bytes = files.read(path, Math.min(MAX_COPY_BYTES.file, this.#leftBytes))
    if (bytes === undefined) return
    this.#leftBytes -= bytes.length
    files.write(target, convert(bytes))
    lutimesSync(target, modifiedMs / 1000, modifiedMs / 1000)
  }

  remove(slot: Slot): void {
    for (const { root, path } of this.list(slot)) this.#config.filesAt(root).remove(path)
  }
}
