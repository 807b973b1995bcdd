// SPDX-License-Identifier: Apache-2.0
// What visitors learn about a session. Guests have no event stream, and ask with `read-guest` instead.

/** `left`: its owner ended it. `quit`: the game ended. `idle`: its owner was away. `removed`: the game or the right to it is gone. */
export const END_REASONS = ['left', 'quit', 'idle', 'untouched', 'time', 'host', 'removed', 'failed'] as const
export type EndReason = (typeof END_REASONS)[number]

/**
 * Why a visitor is out: the session has ended, or its owner has declined their request, has `dismissed` them, or has
 * started the next game without them. `idle` is also for a party's guests whose owner was away.
 */
export const DEPARTURES = [...END_REASONS, 'declined', 'dismissed', 'left-behind'] as const
export type Departure = (typeof DEPARTURES)[number]

/** A session that is about to end by itself. `idle`: its owner is away. `untouched`: it gets no input. */
export interface Ending {
  reason: 'idle' | 'untouched' | 'time'
  atUnixMs: number
  /** The host's message, if the library closes. `reason` is then `time`. */
  closedMessage?: string
}

export interface GuestView {
  /** Changes when a phone follows its group into another game, for which it needs a new pass. */
  sessionId: string
  /** Of the game. */
  title: string
  /** What the others call this guest. */
  name: string
  /** The game starts, or those ahead are taking their seats. Join when it is gone. */
  isWaiting?: true
  /** Set with `isWaiting`, and then `sessionId` and `title` are empty. `asking`: the owner has not answered yet. */
  outside?: 'asking' | 'excluded'
  ending?: Ending
  /** Why the secret no longer works. Only with `explains`, and then the texts are empty. */
  departure?: Departure
  /** The portal's clock. */
  nowUnixMs: number
}
