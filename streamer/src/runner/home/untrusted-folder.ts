// SPDX-License-Identifier: Apache-2.0
// Reads and writes below a folder that a game can change. The runner has rights that the game lacks, so it must not
// follow the game's links, and a FIFO or a huge file must not stop it.

import { lstatSync, mkdirSync, readdirSync, readSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import type { Dirent } from 'node:fs'
import { basename, dirname, relative, resolve } from 'node:path'
import { Folder } from '@nestri/homes'
import { isWithin, replaceFileSync } from '@nestri/runtime'

const MAX_TEXT_BYTES = 16 * 1024 * 1024

/** Paths are absolute. Each method throws if its path leaves the folder or leads through a link. */
export class UntrustedFolder {
  readonly #root: string

  /** @param root is trusted itself, and may be a link */
  constructor(root: string) {
    this.#root = root
  }

  /** The home, or `folder` if the host has put that outside the home, as with XDG_CONFIG_HOME. */
  static around(folder: string, home: string): UntrustedFolder {
    const whole = new UntrustedFolder(home)
    return whole.contains(folder) ? whole : new UntrustedFolder(folder)
  }

  contains(path: string): boolean {
    return isWithin(this.#root, path)
  }

  has(path: string): boolean {
    return this.#at(path, 'find', (place) => lstatSync(place)) !== undefined
  }

  /** Empty if the folder is missing. */
  list(folder: string): Dirent[] {
    return this.#inside(folder, 'find', ({ path }) => readdirSync(path, { withFileTypes: true })) ?? []
  }

  /** The first `maxBytes` of a regular file, with its whole size; undefined if it is missing. */
  head(file: string, maxBytes: number): { bytes: Buffer; size: number } | undefined {
    return this.#at(file, 'find', (place, folder) => {
      using opened = folder.openFile(asBytes(basename(place)))
      const { descriptor, stats } = opened
      if (!stats.isFile()) throw new Error(`${file} is not a regular file`)
      const bytes = Buffer.alloc(Math.min(stats.size, maxBytes))
      return { bytes: bytes.subarray(0, readSync(descriptor, bytes)), size: stats.size }
    })
  }

  /** A whole regular file; undefined if it is missing. Throws if it is larger than `maxBytes`. */
  read(file: string, maxBytes: number = MAX_TEXT_BYTES): Buffer | undefined {
    const found = this.head(file, maxBytes)
    if (found !== undefined && found.size > found.bytes.length) throw new Error(`${file} is too large`)
    return found?.bytes
  }

  /** Replaces a file atomically, and makes its folders. */
  write(file: string, content: string | Uint8Array): void {
    this.#at(file, 'make', (place) => replaceFileSync(place, content))
  }

  /** Makes `path` a symbolic link, for the game to follow. */
  link(path: string, target: string): void {
    this.#at(path, 'make', (place) => {
      rmSync(place, { force: true })
      symlinkSync(target, place)
    })
  }

  /** Undefined if it is missing. */
  modifiedMs(path: string): number | undefined {
    return this.#at(path, 'find', (place) => lstatSync(place).mtimeMs)
  }

  /** Gives a file another name in its folder. */
  rename(file: string, name: string): void {
    this.#at(file, 'find', (place) => renameSync(place, `${dirname(place)}/${name}`))
  }

  remove(file: string): void {
    this.#at(file, 'find', (place) => rmSync(place))
  }

  #at<T>(path: string, mode: 'find' | 'make', use: (place: string, folder: Folder) => T): T | undefined {
    const whole = resolve(path)
    return this.#inside(dirname(whole), mode, (folder) => use(`${folder.path}/${basename(whole)}`, folder))
  }

  #inside<T>(folder: string, mode: 'find' | 'make', use: (opened: Folder) => T): T | undefined {
    if (!this.contains(folder)) throw new Error(`${folder} is outside ${this.#root}`)
    using stack = new DisposableStack()
    const enter = (parent: Folder, name: string): Folder => {
      // `Folder.make` would replace the game's link, and close the folder to other users.
      if (mode === 'make' && parent.stat(name) === undefined) mkdirSync(parent.place(name))
      return stack.use(parent.open(name))
    }
    try {
      if (mode === 'make') mkdirSync(this.#root, { recursive: true })
      const names = asBytes(relative(this.#root, folder)).split('/').filter(Boolean)
      return use(names.reduce(enter, stack.use(Folder.at(this.#root))))
    } catch (cause) {
      const { code } = cause as NodeJS.ErrnoException
      if (code === 'ENOENT' && mode === 'find') return undefined
      if (code === undefined) throw cause
      const why = code === 'ELOOP' || code === 'ENOTDIR' ? "links in a game's home are not followed" : code
      throw new Error(`a file in ${folder} cannot be used: ${why}`, { cause })
    }
  }
}

/** A name as `Folder` takes it. */
function asBytes(name: string): string {
  return Buffer.from(name).toString('latin1')
}
