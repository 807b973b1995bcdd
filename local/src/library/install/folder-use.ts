// SPDX-License-Identifier: Apache-2.0
// Keeps sessions and the exchange of a game's folder apart.

import { EventEmitter, once } from 'node:events'
import { isWithin } from '@nestri/runtime'

export class FolderUse {
  readonly #used = new Set<{ folder: string }>()
  readonly #events = new EventEmitter()
  #locked: string | undefined

  /**
   * Notes that a session has this real path as its game's folder.
   * @throws with a sentence for the player while it is locked
   */
  use(folder: string): Disposable {
    if (this.#locked !== undefined && isWithin(this.#locked, folder))
      throw new Error('the host is updating this game; try again later')
    const use = { folder }
    this.#used.add(use)
    return {
      [Symbol.dispose]: () => {
        this.#used.delete(use)
        this.#events.emit('release')
      },
    }
  }

  /**
   * Refuses new sessions at once, and resolves when the running ones have ended. There is one lock at a time.
   * @throws if the signal aborts
   */
  async lock(folder: string, signal: AbortSignal, onWait: () => void): Promise<Disposable> {
    using stack = new DisposableStack()
    this.#locked = folder
    stack.defer(() => (this.#locked = undefined))
    while ([...this.#used].some((use) => isWithin(folder, use.folder))) {
      onWait()
      await once(this.#events, 'release', { signal })
    }
    return stack.move()
  }
}
