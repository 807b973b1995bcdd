// SPDX-License-Identifier: Apache-2.0
// What the portal shows of a session to its owner and to hosts.

import type { Role } from '../messages/tokens.ts'
import type { Ending } from './guests.ts'

/** What a session waits for, in this order. */
export const STEPS = ['queue', 'node', 'volume', 'image', 'game', 'ready'] as const
export type Step = (typeof STEPS)[number]

export interface VisitorView {
  id: string
  /** Missing for a guest link and a phone. */
  name?: string
  handle?: string
  /** The name that these have in the room. */
  guestName?: string
  /** `ownDevice` is set for one of the owner's devices. */
  phone?: { ownDevice?: string }
  /** From 0, while they have a seat. */
  player?: number
  /** Their browser cannot decode this session's video. It is also set for a moment while the room changes its codec. */
  lacksCodec?: true
  role: Role
  isHere: boolean
  /** Whether they wait for an answer to play along. */
  asks: boolean
  /** They came by the party link. */
  isGuest?: true
  /** They were invited, and have not joined yet. */
  isInvited?: true
}

export interface SessionView {
  /** Stays the same from the queue to the end. */
  id: string
  game: string
  title: string
  step: Step
  /** Replaces the step's name, if that would mislead. */
  heading?: string
  /** More about the step, as a sentence. */
  detail?: string
  /** In the queue, or among the rooms that wait for a GPU; 1 = next. */
  position?: number
  /** Set only if limits imply when the wait ends. */
  latestUnixMs?: number
  sinceUnixMs: number
  /** When its minutes run out, or the library closes. */
  endsUnixMs?: number
  /** Somebody waits for its place, so changing the game means waiting in line. */
  isWanted?: true
  isPaused?: true
  /** The game is ready, but no video reaches its tester, so their minutes do not count. */
  isAbsent?: true
  /** How long the game waits while paused, unless it is wanted. Missing = it never pauses. */
  pauseSeconds?: number
  ending?: Ending
  /** Of the video, once it flows. */
  codec?: string
  /** Those to which the room can change for a player. */
  otherCodecs?: string[]
  /** The id of the valid code for phones. */
  phoneCode?: string
  /** The owner's device that is in the room. */
  shownOn?: string
  /** The last `set-screen`. */
  screen?: { device: string; isOnly: boolean }
  isOpen: boolean
  visitors: VisitorView[]
  /** Those of the group who may not join this game, and come along into the next. */
  excluded?: VisitorView[]
}
