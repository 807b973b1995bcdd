// SPDX-License-Identifier: Apache-2.0
// Which room has the home of a person. Two games that write to one home folder break it, so that one room at a time has it,
// whatever its volume allows.

import { conditionOf } from '../../api/conditions.ts'
import type { Condition } from '../../api/conditions.ts'
import { childNames } from '../../api/room.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import { keyOf } from '../../kube/objects.ts'
import type { ObjectKey } from '../../kube/objects.ts'
import { savesClaim } from '../children/references.ts'
import { INDEX, roomOf } from '../state/informers.ts'
import type { RoomInformers } from '../state/informers.ts'
import { isTerminal } from '../state/observed.ts'

export class Homes {
  readonly #informers: Pick<RoomInformers, 'rooms' | 'pods'>
  /**
   * Rooms by the claim of the home that they were given. Without it, rooms that are applied at once would all find it free, and
   * one whose runner is replaced would lose it meanwhile.
   */
  readonly #given = new Map<string, { key: ObjectKey; uid: string | undefined }>()

  constructor(informers: Pick<RoomInformers, 'rooms' | 'pods'>) {
    this.#informers = informers
  }

  /** Name of the other room that has the home of this one; undefined = it is free, or the room has none. */
  otherUser(room: Room): string | undefined {
    const claim = homeClaim(room)
    if (claim === undefined) return undefined
    const { rooms, pods } = this.#informers
    const own = childNames.pod(room.metadata.name)
    const pod = pods.byIndex(INDEX.claim, claim).find((one) => one.metadata.name !== own && !isTerminal(one))
    if (pod !== undefined) return roomOf(pod)?.name ?? pod.metadata.name
    const given = this.#given.get(claim)
    if (given === undefined || given.uid === room.metadata.uid) return undefined
    const other = rooms.get(given.key)
    const isThere = other?.metadata.uid === given.uid && other?.metadata.deletionTimestamp === undefined
    return isThere && other !== undefined && homeClaim(other) === claim ? other.metadata.name : undefined
  }

  /** Notes what was decided: a room has its home from then on until it has no runner and none follows. */
  decided(room: Room, { create, status }: { create: object | undefined; status: RoomStatus }): void {
    const claim = homeClaim(room)
    if (claim === undefined) return
    const { uid } = room.metadata
    if (create !== undefined || (goesOn(status) && this.#isMounted(room, claim))) {
      this.#given.set(claim, { key: keyOf(room), uid })
    } else if (this.#given.get(claim)?.uid === uid) {
      this.#given.delete(claim)
    }
  }

  #isMounted({ metadata }: Room, claim: string): boolean {
    return this.#informers.pods
      .byIndex(INDEX.claim, claim)
      .some((pod) => pod.metadata.name === childNames.pod(metadata.name))
  }
}

/** The claim of the room's home, as a value of INDEX.claim. */
function homeClaim(room: Room): string | undefined {
  if (room.spec.storage.home === undefined) return undefined
  return `${room.metadata.namespace ?? ''}/${savesClaim(room) ?? ''}`
}

/** Whether the session goes on, be it with another runner. */
function goesOn({ conditions }: RoomStatus): boolean {
  const reasonOf = (type: string): string | undefined => conditionOf(conditions as Condition[], type)?.reason
  return reasonOf('Suspended') === 'NotSuspended' && reasonOf('Ready') !== 'Failed'
}
