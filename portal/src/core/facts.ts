// SPDX-License-Identifier: Apache-2.0
// What the core knows besides its documents. Its functions change a draft of the state, and do no I/O.

import { NestriError } from '@nestri/protocol'
import type { EndReason, SessionUsage, TestEnd, TestResult } from '@nestri/protocol/library'
import type { Game, RoomStatus } from '../backend.ts'

export const MINUTE_MS = 60_000
export const DAY_MS = 24 * 60 * MINUTE_MS

export interface Facts {
  nowMs: number
  /** False for some minutes after a start or a jump of the clock, which may then be wrong. Nothing expires for good. */
  isClockSettled: boolean
  random: (bytes: number) => Buffer
  /** With the host's edits, sorted by title. */
  games: ReadonlyMap<string, Game>
  /** The one of `games` that starts by itself. */
  unattendedInstaller: Game | undefined
  rooms: ReadonlyMap<string, RoomStatus>
  capacity: { usual: number; most: number }
  /** When a person last had a page open, or a pass was last in its room. Infinity = now. */
  pageSeenMs: (person: string) => number
  passSeenMs: (id: string) => number
  isPassConnected: (id: string) => boolean
  /** Whether video reaches a pass. Undefined = no relay reports at the moment. */
  hasVideo: (id: string) => boolean | undefined
  /** Whether that video travels on its WebSocket, and not by WebRTC. */
  isOnSocket: (id: string) => boolean
  /** When video last reached a pass. Infinity = now. */
  videoSeenMs: (id: string) => number
  /** When a room last got input. Undefined = nothing reports it at the moment. */
  lastInputMs: (room: string) => number | undefined
  /** Whether a room's game is paused. Undefined = nothing reports it at the moment. */
  isPaused: (room: string) => boolean | undefined
  /** The player number of a pass in a room, from 0. Undefined = it has no seat, or is only the screen. */
  playerOf: (room: string, id: string) => number | undefined
  videoOf: (room: string) => Pick<RoomReport, 'codec' | 'otherCodecs'>
  /** Whether the store may still list a session, so that its room could yet be created. */
  isWishStored: (room: string) => boolean
  /** Whether a change that ends this session is being stored. Its room may end before that change counts. */
  isWithdrawing: (room: string) => boolean
  /** Logged and counted once the change counts. */
  report: (event: SessionEvent) => void
}

/** What a relay reports about a room. */
export interface RoomReport {
  /** By viewer. */
  players: ReadonlyMap<string, number | undefined>
  codec?: string
  /** Those to which the room can change. */
  otherCodecs?: string[]
}

export interface End {
  reason: EndReason
  detail?: string
  hint?: string
  output?: string[]
  /** The library was closed, and `detail` has the host's message. */
  isMaintenance?: true
  /** A tester's page has tried in vain to get video. */
  isUnreachable?: true
}

/** What the state knows of a tester's session. `handle` stands for the tester. */
export type TestProgress = Pick<
  TestResult,
  'session' | 'game' | 'build' | 'link' | 'linkName' | 'tester' | 'startedUnixMs' | 'playedSeconds' | 'crashes'
> & { handle: string; output?: readonly string[] }

export interface EndEvent extends End {
  type: 'end'
  person: string
  game: string
  usage: SessionUsage
  /** Set for a tester's session that has left the queue. */
  test?: TestProgress & { end: TestEnd }
}
export type SessionEvent = { type: 'start'; person: string; game: string; waitedMs: number } | EndEvent

/** 128 bits by default. */
export function newSecret({ random }: Pick<Facts, 'random'>, bytes = 16): string {
  return random(bytes).toString('base64url')
}

/** In the form that relays know from links. */
export function newPassId(facts: Facts): string {
  return newSecret(facts, 8)
}

export function refusal(detail: string): NestriError {
  return new NestriError('ERR_LIBRARY_STATE', { detail })
}
