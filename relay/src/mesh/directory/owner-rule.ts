// SPDX-License-Identifier: Apache-2.0
// Picks the owner of a room that several relays claim. Pure. The result depends only on the set of claims, so relays
// with the same claims agree, whatever the order of arrival.

import { MAX_CLAIM_SEQ } from '@nestri/protocol'
import type { RoomRecord } from '../directory-contract.ts'

type Claim = Pick<RoomRecord, 'owner' | 'uid' | 'epoch' | 'seq'>

/**
 * The claim that has the room: of one NestriRoom the highest (epoch, seq, owner).
 *
 * A NestriRoom that was deleted and made again has another uid and counts its epochs anew, so epochs of different uids
 * say nothing about each other. `seq` does: every claim counts above all that its relay knew of this name, whatever their
 * uid. So the uid with the highest seq of all has the room, and the rule above decides within it. Two relays that did not
 * know of each other may have the same seq: then the higher uid has it, which is arbitrary, but the same everywhere.
 */
export function ownerAmong<T extends Claim>(claims: readonly T[]): T | undefined {
  let [newest] = claims
  if (claims.length < 2 || newest === undefined) return newest
  for (const claim of claims) {
    if (claim.seq > newest.seq || (claim.seq === newest.seq && claim.uid > newest.uid)) newest = claim
  }
  const { uid } = newest
  return claims.filter((claim) => claim.uid === uid).reduce((best, claim) => (isAbove(claim, best) ? claim : best))
}

/** The seq of a new claim that has to stand above these. */
export function seqAbove(claims: readonly Claim[]): number {
  return Math.min(
    MAX_CLAIM_SEQ,
    claims.reduce((most, { seq }) => Math.max(most, seq + 1), 0),
  )
}

/** Whether `a` comes before `b`, both of the same uid. */
function isAbove(a: Claim, b: Claim): boolean {
  if (a.epoch !== b.epoch) return a.epoch > b.epoch
  if (a.seq !== b.seq) return a.seq > b.seq
  return a.owner > b.owner
}
