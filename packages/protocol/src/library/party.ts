// SPDX-License-Identifier: Apache-2.0
// A party: the members whom a session's owner invites, and the guests who come by the owner's lasting link.

import * as v from 'valibot'
import { MAX_NAME_CHARS, shortText, typedName } from '../messages/message.ts'

export const PARTY_DAYS = { usual: 30, most: 365 }
/** Follows a guest's name, so that nobody takes them for a member. */
export const GUEST_SUFFIX = ' (guest)'
export const MAX_GUEST_NAME_CHARS: number = MAX_NAME_CHARS - GUEST_SUFFIX.length

const guestName = v.pipe(
  typedName,
  v.maxLength(MAX_GUEST_NAME_CHARS, `must have at most ${MAX_GUEST_NAME_CHARS} characters`),
)

export const publicPartyCommands = {
  /** Every 2 s, with the secret of `#party=SECRET`. */
  'read-party': v.object({ secret: shortText }),
  /** Asks the owner to be let in. The answer's secret works with `read-guest` and `guest-pass`. */
  'join-party': v.object({ secret: shortText, name: guestName }),
  /** With the guest's own secret. */
  'leave-party': v.object({ secret: shortText }),
}

export const accountPartyCommands = {
  /** Makes the caller's party link. It replaces their earlier one, whose guests leave. */
  'party-link': v.object({
    days: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(PARTY_DAYS.most))),
  }),
}

export interface PartyLinkView {
  id: string
  expiresUnixMs: number
}

export interface PartyResults {
  /** `owner` is their name, and missing while they are away. */
  'read-party': { owner?: string }
  'join-party': { secret: string }
  'party-link': PartyLinkView & { secret: string }
  'list-friends': { friends: { handle: string; name: string }[] }
}
