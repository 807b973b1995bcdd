// SPDX-License-Identifier: Apache-2.0
// What a room's desktop and its stream share: the stream sets the size, and the desktop sets the viewport. It outlives
// both, so either finds the current values after a restart.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import type { Framing } from '../addon/options.ts'

export class SharedScreen {
  readonly #listeners = new Set<() => void>()
  #framing: Framing
  /** Set by a desktop on which a game cannot change the display mode itself. Undefined = the present size. */
  onGameMode: ((size: Resolution | undefined) => void) | undefined

  constructor(size: Resolution) {
    this.#framing = { size, viewport: null }
  }

  get framing(): Framing {
    return this.#framing
  }

  /** Calls the listeners if anything changes. */
  update(change: Partial<Framing>): void {
    const framing = { ...this.#framing, ...change }
    if (isDeepStrictEqual(framing, this.#framing)) return
    this.#framing = framing
    for (const listener of this.#listeners) listener()
  }

  /** Calls `listener` after each change, until the returned function is called. */
  watch(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }
}
