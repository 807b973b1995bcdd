// SPDX-License-Identifier: Apache-2.0
// Closes rooms that relays still have and that no NestriRoom stands for: each was deleted, maybe while no operator was there.

import type { ReconcileContext, ReconcileResult } from '../kube/contract.ts'
import type { RelayPodRef, RoomAtRelay, RoomsAtRelays } from '../relay-pods/contract.ts'
import { inParallel } from './children/writes.ts'

/** Requests to one relay pod at the same time: one that does not answer must not keep all workers busy. */
const AT_ONCE = 2
/** Time until a relay pod that is busy is asked, in ms. */
const BUSY_MS = 1_000

export class Orphans {
  readonly #watcher: RoomsAtRelays
  /** Requests in flight, by relay pod. */
  readonly #asked = new Map<string, number>()

  constructor(watcher: RoomsAtRelays) {
    this.#watcher = watcher
  }

  /** Closes a room wherever it is. A relay pod that is not connected tells of its rooms again when it is. */
  async close(relayRoom: string, { signal, log }: ReconcileContext): Promise<ReconcileResult> {
    const open = this.#watcher
      .locations(relayRoom)
      // Epoch 0 is a runner that no operator started.
      .filter(({ pod, info }) => info.state !== 'ended' && info.epoch !== 0 && this.#watcher.isConnected(pod))
    const free = open.filter(({ pod }) => this.#inFlight(pod) < AT_ONCE)
    const close = async ({ pod }: RoomAtRelay): Promise<void> => {
      log.info({ room: relayRoom, relay: pod }, 'closing a room that was deleted')
      this.#count(pod, 1)
      try {
        await this.#watcher.closeRoom(pod, relayRoom, signal)
      } finally {
        this.#count(pod, -1)
      }
    }
    await inParallel(...free.map(close))
    return free.length < open.length ? { requeueAfterMs: BUSY_MS } : undefined
  }

  #inFlight(pod: RelayPodRef): number {
    return this.#asked.get(textOf(pod)) ?? 0
  }

  #count(pod: RelayPodRef, change: number): void {
    const count = this.#inFlight(pod) + change
    if (count === 0) this.#asked.delete(textOf(pod))
    else this.#asked.set(textOf(pod), count)
  }
}

function textOf({ namespace, pod }: RelayPodRef): string {
  return `${namespace}/${pod}`
}
