// SPDX-License-Identifier: Apache-2.0
// Removes one viewer from a room. The viewer's link is added to the access list, which disconnects everybody who uses
// it.

import { MAX_LISTED_VIEWERS, MAX_REMOVALS, NestriError } from '@nestri/protocol'
import type { DrawPointer, EmulatorRequest, ListedViewer, Moderation } from '@nestri/protocol'
import type { AccessList } from '../auth/access-list.ts'
import type { RoomViewer } from './peers.ts'

/** As much of a room as removal needs. */
export interface ModeratedRoom {
  readonly name: string
  /** Also those of other relays. */
  readonly viewers: readonly RoomViewer[]
  readonly access: AccessList
  seatOf: (viewer: string) => number | undefined
}

/**
 * Carries out a request of the player in the first seat, and answers with the list of viewers.
 * @throws {NestriError} ERR_SEAT or ERR_REMOVE
 */
export function moderate(
  room: ModeratedRoom,
  player: RoomViewer,
  request: Exclude<Moderation, EmulatorRequest | DrawPointer>,
): void {
  if (room.seatOf(player.id) !== 0) throw new NestriError('ERR_SEAT', { seat: 0 })
  if (request.type === 'remove-viewer') {
    const viewer = room.viewers.find(({ id }) => id === request.viewer)
    if (viewer === undefined) throw new NestriError('ERR_REMOVE', { detail: 'it has left the room' })
    removeViewer(room, viewer, player)
  }
  player.send({ type: 'viewers', viewers: listViewers(room, player).slice(0, MAX_LISTED_VIEWERS) })
}

/** The viewers other than `player`, players first. Without `player`, the list is for an operator. */
export function listViewers({ viewers }: ModeratedRoom, player?: RoomViewer): ListedViewer[] {
  const users = new Map<string | undefined, number>()
  for (const id of viewers.flatMap(({ link }) => link)) users.set(id, (users.get(id) ?? 0) + 1)
  return viewers
    .filter(({ id }) => id !== player?.id)
    .toSorted((a, b) => Number(b.role === 'player') - Number(a.role === 'player'))
    .map(({ id, name, role, link }) => ({
      viewer: id,
      ...(name !== undefined && { name }),
      role,
      removable: link.length > 0 && player?.link.includes(link.at(-1) ?? '') !== true,
      others: (users.get(link.at(-1)) ?? 1) - 1,
    }))
}

/**
 * Refuses the viewer's link from now on, with the resume tokens and links that come from it.
 * @param player who asks; undefined = an operator
 * @throws {NestriError} ERR_REMOVE
 */
export function removeViewer({ name, access }: ModeratedRoom, viewer: RoomViewer, player?: RoomViewer): void {
  const id = viewer.link.at(-1)
  const refuse = (detail: string): NestriError => new NestriError('ERR_REMOVE', { detail })
  if (id === undefined) throw refuse('it joined without a link')
  if (player?.link.includes(id) === true) throw refuse('your own access comes from the same link')
  if (access.get(name).removedLinks.length >= MAX_REMOVALS) throw refuse(`${MAX_REMOVALS} links were removed already`)
  access.merge({ room: name, removedLinks: [{ id, generation: viewer.generation }] })
}
