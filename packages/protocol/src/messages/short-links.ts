// SPDX-License-Identifier: Apache-2.0
// Short links: `https://HOST/#SECRET`. The relay looks the secret's SHA-256 up in a list that the room's host has sent.

import * as v from 'valibot'
import { linkChain } from './access.ts'
import { counter, roomName, shortText } from './message.ts'

/** 128 bits, which are 22 characters of base64url. */
export const LINK_SECRET_BYTES = 16
/** Links that a host can list for one room. */
export const MAX_LISTED_LINKS = 200
/** What a viewer calls its room until `welcome` has named it. The relay goes by the secret. */
export const UNNAMED_ROOM = 'room'

export const listedLink = v.object({
  /** SHA-256 of the secret's text, in base64url. */
  hash: v.pipe(v.string(), v.regex(/^[\w-]{43}$/, 'is not a SHA-256 in base64url')),
  role: v.picklist(['player', 'spectator']),
})

/** Body of `PUT /api/rooms/<room>/links`. From then on, only these links and those minted from them open the room. */
export const linkList = v.object({
  /** Of the runner that is about to start. Tokens of earlier runners are refused. */
  uid: shortText,
  generation: counter,
  links: v.pipe(v.array(listedLink), v.maxLength(MAX_LISTED_LINKS)),
})
export type LinkList = v.InferOutput<typeof linkList>

/** The answer: the positions of links that a player has removed. */
export const linkListAnswer = v.object({ removed: v.array(counter) })

/** A link as a relay stores it. */
const storedLink = v.object({
  ...listedLink.entries,
  generation: v.number(),
  /** Empty for a listed link. */
  parents: linkChain,
  /** Unix seconds. */
  exp: v.number(),
})
export type StoredLink = v.InferOutput<typeof storedLink>
export const storedRoom = v.object({ room: roomName, links: v.array(storedLink) })
export type StoredRoom = v.InferOutput<typeof storedRoom>

export function isLinkSecret(token: string | undefined): token is string & { readonly length: 22 } {
  return token !== undefined && /^[\w-]{22}$/.test(token)
}

export function shortLink(origin: string, secret: string): string {
  return `${origin}/#${secret}`
}
