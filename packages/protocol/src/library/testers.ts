// SPDX-License-Identifier: Apache-2.0
// Links for testers: `#test=SECRET` gives each of its visitors a session of one game, without an account or a home.

import * as v from 'valibot'
import { shortText } from '../messages/message.ts'
import { codecList, keyboardLayout } from './device.ts'
import type { EndReason } from './guests.ts'
import type { SessionView } from './session-views.ts'
import { lagSample, RESULT_LIMITS } from './test-results.ts'
import type { TestEnd, TestResults } from './test-results.ts'
import { playerScreen, videoRequest } from './video.ts'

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

export const MAX_LINK_NAME_CHARS = 64

const label = v.pipe(
  v.string(),
  v.trim(),
  v.nonEmpty('must not be empty'),
  v.maxLength(MAX_LINK_NAME_CHARS, `must have at most ${MAX_LINK_NAME_CHARS} characters`),
  v.regex(/^[^\p{Cc}]*$/u, 'must be one line of text'),
)
const game = v.pipe(v.string(), v.maxLength(63))

const visit = {
  secret: shortText,
  /** A random text that the browser keeps. Whoever sends the same one is the same visitor. */
  tester: v.pipe(shortText, v.minLength(16)),
}

/** Commands of a link's visitors, who are not signed in. */
export const testerCommands = {
  /** Every 2 s during a session, which keeps its place in the queue. It does not count as a visit. */
  'read-test': v.object({ ...visit, lag: v.exactOptional(lagSample) }),
  /** Counts a new visitor, and queues their session. Repeating it changes nothing. */
  'play-test': v.object({
    ...visit,
    codecs: v.exactOptional(codecList),
    keyboardLayout: v.exactOptional(keyboardLayout),
    screen: v.exactOptional(playerScreen),
    video: v.exactOptional(videoRequest),
  }),
  'test-pass': v.object({ ...visit, keyboardLayout: v.exactOptional(keyboardLayout) }),
  'end-test': v.object(visit),
  /** For two days after their own session has started, also if the link has expired. It replaces their earlier answer. */
  'rate-test': v.object({
    ...visit,
    session: shortText,
    rating: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(5))),
    feedback: v.pipe(
      v.string(),
      v.maxLength(RESULT_LIMITS.feedbackChars, `must have at most ${RESULT_LIMITS.feedbackChars} characters`),
    ),
  }),
}

/** Commands of hosts, and all that a token for playtests may send. */
export const playtestCommands = {
  /** With the name of an open link of that game, it changes nothing and returns that link. */
  'add-test-link': v.object({
    game,
    name: v.exactOptional(label),
    visitors: limit('visitors'),
    minutes: limit('minutes'),
    sessions: limit('sessions'),
    validMinutes: limit('validMinutes'),
  }),
  /** Also ends its sessions. */
  'revoke-test-link': v.object({ id: shortText }),
  'list-test-links': v.object({ game: v.exactOptional(game) }),
  /** `link` is an id. */
  'list-results': v.object({ game: v.exactOptional(game), link: v.exactOptional(shortText) }),
}

export const hostTokenCommands = {
  /** It refuses a name that another token has. */
  'add-test-token': v.object({ name: label }),
  /** Also revokes the links that it has made. */
  'revoke-test-token': v.object({ id: shortText }),
}

export interface PlaytestResults {
  /** The link is the library's address with `#test=SECRET`. */
  'add-test-link': { id: string; secret: string; expiresUnixMs: number; isNew: boolean }
  'list-test-links': { links: TestLinkView[] }
  'list-results': TestResults
  /** The portal keeps only its hash. */
  'add-test-token': { id: string; token: string }
}

/** The answer to `read-test`, `play-test` and `end-test`. */
export interface TestView {
  /** Of the game. */
  title: string
  description: string
  needsKeyboard: boolean
  /** Of this visitor, without the present session, and at most until the link expires. */
  minutesLeft: number
  expiresUnixMs: number
  /** The files that the game's session hands to the host, as the game names them. The page says so before Play. */
  collects: readonly string[]
  session?: SessionView
  /** How their last session ended, while they have none. `session` is set if it has a record that `rate-test` takes. */
  last?: { end: TestEnd; session?: string; isRated: boolean }
  /** The same, for pages of 0.4.0. */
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
  /** Empty if it has none. */
  name: string
  game: string
  title: string
  state: 'open' | 'expired' | 'revoked'
  expiresUnixMs: number
  limits: { visitors: number; minutes: number; sessions: number }
  /** `limits.sessions`, or the library's own limit if that is lower. */
  sessionsAtOnce: number
  /** Those who have pressed Play. */
  visitors: number
  /** Why an open link starts no session now. */
  problem?: string
  /** The newest first. */
  builds: BuildView[]
}

/** For hosts. */
export interface TestTokenView {
  id: string
  name: string
  createdUnixMs: number
  /** The open links that end with it. */
  links: number
}
