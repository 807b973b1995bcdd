// SPDX-License-Identifier: Apache-2.0
// Collects the mounts of a sandbox. `nestri-confine mount` assembles them in a private /tmp, and bubblewrap binds each
// outermost one from there. Pure.

import { join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'
import type { Layer } from './layers.ts'

export class MountPlan {
  /** Options of `nestri-confine mount`. */
  readonly stage: string[] = []
  /** Options of bubblewrap. */
  readonly bwrap: string[] = []
  /** The path in the sandbox of each layer, by the target that `nestri-confine mount` reports. */
  readonly layers: Map<string, string> = new Map()
  readonly #trees: { path: string; target: string }[] = []
  #count = 0

  /** Mounts something of our own at `path`. Bubblewrap creates the folders above it. */
  add(kind: '--read-only' | '--own' | '--tmpfs' | '--file', source: string, path: string): void {
    const isReadOnly = kind === '--file' || kind === '--read-only'
    this.bwrap.push(isReadOnly ? '--ro-bind' : '--bind', `/tmp/${this.#staged(kind, source)}`, path)
  }

  /**
   * Mounts a shared folder; add outer ones first. Bubblewrap would follow a game's links on the way to an inner one, so
   * that is mounted into the outer one beforehand.
   */
  share(kind: '--read-only' | '--writable' | '--own' | '--tmpfs', source: string, path: string): void {
    this.stage.push(kind, source, this.#targetOf(path))
  }

  /** Shares a folder whose changes go to a layer. */
  layer(path: string, { store, files, work }: Layer): void {
    const own = this.#staged('--own', store)
    const sources = [this.#staged('--read-only', path), join(own, files), join(own, work)]
    const target = this.#targetOf(path)
    this.stage.push('--layer', ...sources, target)
    this.layers.set(target, path)
  }

  #staged(kind: string, source: string): string {
    const target = `${this.#count++}`
    this.stage.push(kind, source, target)
    return target
  }

  #targetOf(path: string): string {
    const outer = this.#trees.find((tree) => isWithin(tree.path, path))
    if (outer !== undefined) return join(outer.target, relative(outer.path, path))
    const target = `${this.#count++}`
    this.#trees.push({ path, target })
    this.bwrap.push('--bind', `/tmp/${target}`, path)
    return target
  }
}
