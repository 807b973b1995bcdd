// SPDX-License-Identifier: Apache-2.0
// What our tokens say. They are compact JWS (RFC 7515) with EdDSA over Ed25519 (RFC 8037) and a `kid`; signing and
// verifying live with the programs, because they need a crypto library.

import * as v from 'valibot'
import { MAX_SEATS } from './limits.ts'
import { linkChain, linkId, MAX_REMOVED_LINKS } from './access.ts'
import { chosenName, counter, measure, roomName, shortText } from './message.ts'
import { passTraits, playerNumber } from './players.ts'

/** `iss` and `aud` of every token of ours. */
export const TOKEN_ISSUER = 'nestri'
export const TOKEN_AUDIENCE = 'nestri-relay'

/** Clock difference between the signer and the relay that is forgiven, in seconds. */
export const TOKEN_SKEW_SECONDS = 5

export type Role = 'player' | 'spectator'
const role = v.picklist(['player', 'spectator'])

/** What links and Secrets hold: usable many times until it expires or the room's access generation is raised. */
const invite = v.object({
  use: v.literal('invite'),
  room: roomName,
  role,
  /** The room's `spec.session.accessGeneration` when it was issued. */
  generation: counter,
  /** Makes the link differ from one that has the same claims otherwise. */
  jti: v.exactOptional(shortText),
  exp: counter,
})

/** A link that a relay mints for a player's friend. It ends with the player's own link at the latest. */
const minted = {
  ...v.omit(invite, ['use', 'role']).entries,
  /** The player's link. Missing in tokens of earlier releases. */
  parents: v.exactOptional(linkChain),
}
/** Lets a friend watch. */
const guest = v.object({ ...minted, use: v.literal('guest'), role: v.literal('spectator') })
/** Lets a friend play. */
const playAlong = v.object({ ...minted, use: v.literal('play-along'), role: v.literal('player') })

/** Lets one person into a session of the library. Its holder cannot wake the room, invite others or remove them. */
const pass = v.object({
  use: v.literal('pass'),
  room: roomName,
  role,
  /** Ids of the admission and of the device. They are removed like links. */
  link: v.pipe(linkChain, v.nonEmpty()),
  /** A second device with the same id takes over the seat. Missing for guests, like `name`. */
  viewer: v.exactOptional(shortText),
  name: v.exactOptional(chosenName),
  ...passTraits.entries,
  exp: counter,
})

/** What a viewer gets for its invite: self-contained, so that any relay of the mesh can take the viewer back in. */
const resume = v.object({
  use: v.literal('resume'),
  room: roomName,
  role,
  generation: counter,
  /** The viewer's id, kept over reconnects and relay restarts. */
  viewer: shortText,
  /** The seat that the viewer held when the token was issued. */
  seat: v.exactOptional(counter),
  /** Its player number at that time. */
  player: v.exactOptional(playerNumber),
  /** The link that the viewer joined with, and its expiry. Missing without a link, and in tokens of earlier releases. */
  link: v.exactOptional(v.object({ ids: linkChain, exp: counter })),
  /** Set if the viewer joined with a pass. */
  pass: v.exactOptional(v.object({ name: pass.entries.name, ...passTraits.entries })),
  exp: counter,
})

/** Lets one runner publish one room, until the room's epoch or access generation passes the token's. */
const runner = v.object({
  use: v.literal('runner'),
  room: roomName,
  /** uid of the NestriRoom. */
  uid: shortText,
  epoch: counter,
  generation: counter,
  /** Whether the room list shows the room to callers without a token. */
  public: v.boolean(),
  /** Number of seats: how many players may send input at the same time. */
  seats: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_SEATS)),
  maxViewers: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(10_000)),
  /** Ids of removed links, so that a relay without stored state refuses them before any media flows. */
  removed: v.exactOptional(v.pipe(v.array(linkId), v.maxLength(MAX_REMOVED_LINKS))),
  /** Whether an operator replaces the token before it expires. A runner with an expired one then waits for the next. */
  renewable: v.exactOptional(v.boolean()),
  iat: v.exactOptional(measure),
  exp: v.exactOptional(counter),
})

/** Lets an operator see every room and close rooms. */
const operator = v.object({ use: v.literal('operator'), exp: counter })

/** Proves to another relay that this one belongs to its mesh. For one connection between two relays: good for a minute. */
const relay = v.object({
  use: v.literal('relay'),
  /** Peer id of the relay that proves itself. */
  from: shortText,
  /** Peer id of the relay that it proves itself to: it cannot use the token elsewhere. */
  to: shortText,
  exp: counter,
})

export const tokenClaims = v.variant('use', [invite, guest, playAlong, pass, resume, runner, operator, relay])
export type TokenClaims = v.InferOutput<typeof tokenClaims>
export type TokenUse = TokenClaims['use']
export type InviteClaims = v.InferOutput<typeof invite>
export type GuestClaims = v.InferOutput<typeof guest>
export type PlayAlongClaims = v.InferOutput<typeof playAlong>
export type ResumeClaims = v.InferOutput<typeof resume>
export type RunnerClaims = v.InferOutput<typeof runner>
export type OperatorClaims = v.InferOutput<typeof operator>
export type RelayClaims = v.InferOutput<typeof relay>
