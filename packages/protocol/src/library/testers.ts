// SPDX-License-Identifier: Apache-2.0
// Links for testers: `#test=SECRET` gives each of its visitors a session of one game, without an account or a home.

import * as v from 'valibot'
import { shortText } from '../messages/message.ts'
import { codecList, keyboardLayout } from './device.ts'
import type { EndReason, SessionView } from './session-views.ts'
import { playerScreen } from './video.ts'

/** Of one link. `minutes` are those of each visitor, and `sessions` run at once. */
export const TEST_LIMITS = {
  visitors: { usual: 10, max: 1_000 },
  minutes: { usual: 30, max: 1_440 },
  sessions: { usual: 2, max: 200 },
  validMinutes: { usual: 24 * 60, max: 90 * 24 * 60 },
} as const

function limit(name: keyof typeof TEST_LIMITS): v.GenericSchema<number | undefined, number> {
  const { usual, max } = TEST_LIMITS[name]
  const range = `must be a whole number from 1 to ${max}`
  return v.optional(v.pipe(v.number(range), v.integer(range), v.minValue(1, range), v.maxValue(max, range)), usual)
}

const visit = {
  secret: shortText,
  /** A random text that the browser keeps. Whoever sends the same one is the same visitor. */
  tester: v.pipe(shortText, v.minLength(16)),
}

/** Commands of a link's visitors, who are not signed in. */
export const testerCommands = {
  /** Every 2 s during a session, which keeps its place in the queue. It does not count as a visit. */
  'read-test': v.object(visit),
  /** Counts a new visitor, and queues their session. Repeating it changes nothing. */
  'play-test': v.object({
    ...visit,
    codecs: v.exactOptional(codecList),
    keyboardLayout: v.exactOptional(keyboardLayout),
    screen: v.exactOptional(playerScreen),
  }),
  'test-pass': v.object({ ...visit, keyboardLayout: v.exactOptional(keyboardLayout) }),
  'end-test': v.object(visit),
}

export const hostTestCommands = {
  'add-test-link': v.object({
    game: v.pipe(v.string(), v.maxLength(63)),
    visitors: limit('visitors'),
    minutes: limit('minutes'),
    sessions: limit('sessions'),
    validMinutes: limit('validMinutes'),
  }),
  /** Also ends its sessions. */
  'revoke-test-link': v.object({ id: shortText }),
}

/** The answer to `read-test`, `play-test` and `end-test`. */
export interface TestView {
  /** Of the game. */
  title: string
  description: string
  needsKeyboard: boolean
  /** Of this visitor, without the present session. */
  minutesLeft: number
  session?: SessionView
  /** How their last session ended. */
  ended?: EndReason
  /** Why Play would be refused now. */
  refusal?: string
  /** The portal's clock. */
  nowUnixMs: number
}

/** What testers have done with one build of a game. */
export interface BuildView {
  /** An image's tag and digest, or the date of the game's files. Empty if neither is known. */
  name: string
  /** Sessions that became playable or crashed. */
  visits: number
  minutes: number
  crashes: number
}

/** For hosts. */
export interface TestLinkView {
  id: string
  title: string
  state: 'open' | 'expired' | 'revoked'
  expiresUnixMs: number
  limits: { visitors: number; minutes: number; sessions: number }
  /** Those who have pressed Play. */
  visitors: number
  /** Why an open link starts no session now. */
  problem?: string
  /** The newest first. */
  builds: BuildView[]
}
