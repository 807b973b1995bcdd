// SPDX-License-Identifier: Apache-2.0
// Timeouts and limits of the directory. Mesh members are trusted to publish their own rooms, but may still misbehave.

import { MAX_MESSAGE_BYTES } from '@nestri/protocol'
import type { BucketRate } from '../../flow/token-bucket.ts'

/** Longest time between two messages of a relay that is alive, in ms; the shortest is `BEAT_SPREAD` of it. */
export const BEAT_MS = 1_000
export const BEAT_SPREAD = 0.8

/** A relay of which nothing new was heard for so long is dead, and its rooms are nobody's: five lost messages in a row. */
export const TTL_MS = 5_000

/** A relay that was silent for so long is asked over a stream: nobody's rooms should end because gossip does not flow. */
export const DOUBT_MS = 2_500

/**
 * How long closed rooms, and tables of dead relays, are remembered. They fence epochs, and a relay that was cut off for
 * less needs to be told only what changed.
 */
export const MEMORY_MS: number = 3 * TTL_MS

/** Changes of owners are told at once, those within this time of the last message together. */
export const COALESCE_MS = 50

/** Counts of players and spectators are told with every second beat, of at most so many rooms: about 64 KiB. */
export const COUNT_BEATS = 2
export const COUNTS_ROOMS = 250

/** Largest message, in bytes: what the mesh carries. The head of a message is less than the difference. */
export const ROOMS_BYTES: number = MAX_MESSAGE_BYTES - 512

/**
 * Rooms of one relay, closed ones included. A relay's workers are full long before; a relay that tells more is not
 * listened to beyond it.
 */
export const MAX_ROOMS = 10_000

/** Relays remembered, dead ones included. Only members have one, so this bounds what an error in admission costs. */
export const MAX_RELAYS = 4_096

/** Gossip of one relay that is looked at: twenty coalesced changes a second and two beats, and what a jam had held up. */
export const UPDATE_RATE: BucketRate = { perSecond: 50, burst: 250 }

/** Questions of one relay that are answered: a full table is five. */
export const REQUEST_RATE: BucketRate = { perSecond: 20, burst: 40 }

/** Parts that one question gets without another one. With 64 KiB each they stay below what a stream may hold back. */
export const PARTS_PER_REQUEST = 8

/** Questions to all relays at the same time, so that a start in a large mesh is a queue and not an avalanche. */
export const MAX_PULLS = 32

/** Shortest time between two readings of the same relay's table, in ms. */
export const PULL_GAP_MS = 250

/** Longest wait for a relay's next part, and longest time that reading its table may take in all, in ms. */
export const PART_MS = 3_000
export const PULL_MS = 15_000

/** Shortest time between two readings of a whole table because its hash was wrong: an error must not become a flood. */
export const DISTRUST_MS = 10_000
