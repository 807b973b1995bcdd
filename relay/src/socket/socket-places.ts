// SPDX-License-Identifier: Apache-2.0
// Limits the viewers who get video over their WebSocket, because the relay's one JavaScript thread sends it.

import { NestriError } from '@nestri/protocol'
import type { Role } from '@nestri/protocol'

/** One room cannot take all places, and spectators leave some for players. */
const LIMITS: Readonly<Record<Role, { relay: number; room: number }>> = {
  player: { relay: 64, room: 32 },
  spectator: { relay: 48, room: 24 },
}

export class SocketPlaces {
  readonly #taken = new Set<{ room: string }>()

  get count(): number {
    return this.#taken.size
  }

  /**
   * Takes a place until the returned function is called.
   * @throws {NestriError} ERR_SOCKET_VIEWERS
   */
  take(room: string, role: Role): () => void {
    const limits = LIMITS[role]
    const inRoom = [...this.#taken].filter((place) => place.room === room).length
    if (inRoom >= limits.room) throw new NestriError('ERR_SOCKET_VIEWERS', { scope: 'room', count: inRoom })
    if (this.count >= limits.relay) throw new NestriError('ERR_SOCKET_VIEWERS', { scope: 'relay', count: this.count })
    const place = { room }
    this.#taken.add(place)
    return () => void this.#taken.delete(place)
  }
}
