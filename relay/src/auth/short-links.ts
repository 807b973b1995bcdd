// SPDX-License-Identifier: Apache-2.0
// The short links of rooms: those that a host has listed, and those that players have minted for friends. Only hashes are
// kept, so neither the file nor the time of a lookup tells a secret.

import { randomBytes } from 'node:crypto'
import { LINK_SECRET_BYTES, NestriError } from '@nestri/protocol'
import type { LinkList, Role, StoredLink, StoredRoom } from '@nestri/protocol'
import { hashOf } from '@nestri/runtime'
import type { Credentials } from './access-record.ts'

/** A listed link lasts until it is revoked. */
export const NEVER: number = 2 ** 32 - 1
/** Of one listed link. Beyond this, the oldest is dropped, so a player can push out only his own friends' links. */
const MAX_MINTED = 64
const MAX_ROOMS_PER_HOME = 100

export class ShortLinks {
  readonly #rooms = new Map<string, readonly StoredLink[]>()
  readonly #byHash = new Map<string, StoredLink & { room: string }>()
  readonly #onChange: (room: string) => void

  constructor(stored: readonly StoredRoom[], onChange: (room: string) => void) {
    for (const { room, links } of stored) this.#index(room, links)
    this.#onChange = onChange
  }

  get all(): StoredRoom[] {
    return [...this.#rooms].map(([room, links]) => ({ room, links: [...links] }))
  }

  /** Whether only short links open the room. */
  has(room: string): boolean {
    return this.#rooms.has(room)
  }

  /** @throws {NestriError} ERR_TOKEN_UNKNOWN or ERR_TOKEN_EXPIRED */
  find(secret: string): Credentials & { room: string; role: Role; linkExp: number } {
    const found = this.#byHash.get(hashOf(secret))
    if (found === undefined) throw new NestriError('ERR_TOKEN_UNKNOWN')
    const { room, role, generation, exp } = found
    if (Date.now() >= exp * 1_000) throw new NestriError('ERR_TOKEN_EXPIRED')
    return { room, role, generation, link: chainOf(found), linkExp: exp }
  }

  /** Whether the link from which a viewer's access comes is no longer listed. */
  refuses(room: string, { link: [root] }: Credentials): boolean {
    return root !== undefined && this.#rooms.get(room)?.some(({ hash }) => hash.startsWith(root)) === false
  }

  /**
   * Replaces the listed links. Those that were minted from a missing one go with it.
   * @throws {NestriError} ERR_RELAY_FULL, or ERR_NOT_ALLOWED if one of them is a link of another home
   */
  list(room: string, { generation, links }: Omit<LinkList, 'uid'>): void {
    const home = prefixOf(room)
    // Everybody who was sent a link knows its hash.
    if (links.some(({ hash }) => prefixOf(this.#byHash.get(hash)?.room ?? room) !== home)) {
      throw new NestriError('ERR_NOT_ALLOWED', { detail: 'one of these links belongs to another site of this relay' })
    }
    const ofHome = [...this.#rooms.keys()].filter((name) => name.startsWith(home))
    if (!this.has(room) && ofHome.length >= MAX_ROOMS_PER_HOME) throw new NestriError('ERR_RELAY_FULL')
    const before = this.#rooms.get(room)
    const ids = new Set(links.map(idOf))
    const minted = before?.filter(({ parents: [root = ''], exp }) => ids.has(root) && Date.now() < exp * 1_000) ?? []
    const after = [...links.map((link) => ({ ...link, generation, parents: [], exp: NEVER })), ...minted]
    if (JSON.stringify(after) === JSON.stringify(before)) return
    this.#index(room, after)
    this.#onChange(room)
  }

  /** Adds links that a player has given away. */
  add(room: string, added: readonly StoredLink[]): void {
    const all = [...(this.#rooms.get(room) ?? []), ...added]
    const dropped = all.filter(({ parents }) => parents[0] === added[0]?.parents[0]).slice(0, -MAX_MINTED)
    this.#index(
      room,
      all.filter((link) => !dropped.includes(link)),
    )
    this.#onChange(room)
  }

  #index(room: string, links: readonly StoredLink[]): void {
    for (const { hash } of this.#rooms.get(room) ?? []) {
      if (this.#byHash.get(hash)?.room === room) this.#byHash.delete(hash)
    }
    for (const link of links) this.#byHash.set(link.hash, { ...link, room })
    this.#rooms.set(room, links)
  }
}

export function newSecret(): string {
  return randomBytes(LINK_SECRET_BYTES).toString('base64url')
}

/** The link's id, as removals name it. */
export function idOf({ hash }: { hash: string }): string {
  return hash.slice(0, 11)
}

/** The home with its dot; empty for a room without one. */
function prefixOf(room: string): string {
  return room.slice(0, room.indexOf('.') + 1)
}

function chainOf(link: StoredLink): string[] {
  return [...link.parents, idOf(link)]
}
