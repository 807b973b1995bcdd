// SPDX-License-Identifier: Apache-2.0
// A home and its layers as one tree of untrusted files.

import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { SAVES_LIMITS } from '@nestri/protocol/library'
import type { SavesLimits } from '@nestri/protocol/library'
import { Folder } from './folder.ts'
import { STORE_FOLDER } from './rules.ts'
import type { FileEntry } from './snapshot.ts'

/** Synchronous calls are several times faster for small files. Pages and the lock's renewal get a turn this often. */
const TURN_MS = 10

export interface HomePlaces {
  home: string
  /** Only one machine has layers. */
  layers?: string
  /** The store of the copies. Its last name is not trusted. */
  copies: string
  /** The host's `--limit free-disk` for their disks. */
  freeDisk?: number | undefined
}

/** The places of a home that is a whole volume. */
export function volumePlaces(home: string): HomePlaces {
  return { home, copies: join(home, STORE_FOLDER) }
}

export class Tree {
  readonly limits: SavesLimits
  readonly places: HomePlaces
  readonly signal: AbortSignal
  #turnEndsMs = 0

  constructor(places: HomePlaces, signal: AbortSignal, limits: SavesLimits = SAVES_LIMITS) {
    this.limits = limits
    this.places = places
    this.signal = signal
  }

  /** Those of `home` and `layers` that exist. */
  get roots(): string[] {
    return (['home', 'layers'] as const).filter((root) => existsSync(this.places[root] ?? ''))
  }

  open(path: string): Folder {
    const [first, ...names] = path.split('/')
    using root = Folder.at((first === 'home' ? this.places.home : this.places.layers) ?? '')
    return root.open(...names)
  }

  async *read({ path, bytes }: FileEntry): AsyncGenerator<Buffer> {
    using parent = this.open(dirname(path))
    await this.pause()
    for (const chunk of parent.read(basename(path), bytes)) {
      yield chunk
      await this.pause()
    }
  }

  async flush(): Promise<void> {
    for (const name of this.roots) {
      using root = this.open(name)
      await root.flush()
    }
  }

  /** Call it in every long loop. It lets other work run, and throws once the signal has aborted. */
  async pause(): Promise<void> {
    if (performance.now() >= this.#turnEndsMs) {
      await setImmediate()
      this.#turnEndsMs = performance.now() + TURN_MS
    }
    this.signal.throwIfAborted()
  }
}
