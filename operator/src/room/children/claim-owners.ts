// SPDX-License-Identifier: Apache-2.0
// Whether a volume claim goes with its room: the owner reference that `retain: false` gives it, and when that is removed. Pure.

import type { Room } from '../../api/room.ts'
import type { PersistentVolumeClaim } from '../../kube/objects.ts'

type OwnerReference = NonNullable<PersistentVolumeClaim['metadata']['ownerReferences']>[number]

/** Whether a reference points to this room, or to an earlier one of its name. */
function isRoomOwner({ kind, metadata }: Room, owner: OwnerReference): boolean {
  return owner.kind === kind && owner.name === metadata.name
}

/** The room's own claim, if `retain` is true and the garbage collector would still delete it with the room. */
export function claimToRetain(
  room: Room,
  ownClaim: PersistentVolumeClaim | undefined,
): PersistentVolumeClaim | undefined {
  if (!room.spec.storage.saves.retain || ownClaim?.metadata.deletionTimestamp !== undefined) return undefined
  return ownClaim?.metadata.ownerReferences?.some((owner) => isRoomOwner(room, owner)) === true ? ownClaim : undefined
}

/** The owners that a retained claim keeps. */
export function otherOwners(room: Room, { metadata }: PersistentVolumeClaim): OwnerReference[] {
  return (metadata.ownerReferences ?? []).filter((owner) => !isRoomOwner(room, owner))
}

/** Whether the claim is being deleted, or is about to be because it belongs to an earlier room of this name. */
export function isClaimLeaving(room: Room, claim: PersistentVolumeClaim | undefined): boolean {
  const { deletionTimestamp, ownerReferences = [] } = claim?.metadata ?? {}
  if (deletionTimestamp !== undefined) return true
  const isOfEarlierRoom = (owner: OwnerReference): boolean =>
    isRoomOwner(room, owner) && owner.uid !== room.metadata.uid
  return ownerReferences.length > 0 && ownerReferences.every(isOfEarlierRoom)
}
