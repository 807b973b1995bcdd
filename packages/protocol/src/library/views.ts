// SPDX-License-Identifier: Apache-2.0
// What the portal shows to a client: `GET /portal/me`, and the server-sent events of `GET /portal/events`.
// With `?poll=1`, that response ends after the events that have changed since its `Last-Event-ID`.

import type { AuditNotes } from './audit.ts'
import type { Role } from '../messages/tokens.ts'
import type { GameEdit, LibraryLimits, OwnLimits, PersonRole } from './commands.ts'
import type { SystemCounts } from './game-filter.ts'
import type { FoundView, GameView } from './game-views.ts'
import type { GraphicsChoice, GraphicsView } from './graphics.ts'
import type { Departure, Ending, EndReason } from './guests.ts'
import type { PartyLinkView } from './party.ts'
import type { InstallView, Program } from './programs.ts'
import type { ChangedFile, SandboxedGame } from './sandbox.ts'
import type { SavesLimits } from './saves.ts'
import type { SessionView } from './session-views.ts'
import type { TestEnd } from './test-results.ts'
import type { TestLinkView, TestTokenView } from './testers.ts'
import type { VideoRules } from './video.ts'

export interface Named {
  handle: string
  name: string
}

/** `GET /portal/me`. A relay without a library answers 204, and 503 while its portal is away. */
export interface Greeting {
  /** Who is signed in on this device, the current person first. */
  people: (Named & { hasPin?: true })[]
  /** Set if the current person has to enter their PIN, by `switch`. */
  isLocked?: true
  /** The provider's name, if `portal/oidc-login` signs in. A failed sign-in returns to `#problem=ERROR_CODE`. */
  oidc?: string
  /** Whether `portal/proxy-login` signs in. It fails in the same way. */
  proxy: boolean
}

/** `GET /portal/game?id=ID`: what is too long for the list of games. */
export interface GameDetails {
  description: string
  /** The largest size to choose in a Moonlight app, such as `1920x1080`. Missing without a gateway. */
  appSize?: string
  /** Guests do not follow a group into it. */
  isUnsandboxed?: true
  /** For hosts. `own` has the values without the edit. */
  host?: { isFound: boolean; own: Required<Omit<GameEdit, 'gamepadPreset'>>; edit: GameEdit; hasUploadedCover: boolean }
  /** For hosts, if `set-program` can change the game. Its `path` is empty while the host has to choose one. */
  program?: Program & { isAdded?: true }
}

/** Somebody else who plays. The game of a private session is not named. */
export interface FriendView extends Named {
  game?: string
  /** What a pass would allow. If it changes during a visit, join again with a new pass and without the resume token. */
  access?: Role
  request?: 'asked' | 'declined'
  isInvited?: true
  /** The caller is in the group, but may not join this game. They follow into the next. With `request`, they are not admitted yet. */
  isExcluded?: true
  /** These three are as in `GuestView`, and need `access`. */
  sessionId?: string
  isWaiting?: true
  ending?: Ending
}

export interface DeviceView {
  id: string
  name: string
  usedUnixMs: number
  playsOnly: boolean
}

export interface LibraryState {
  me: Named & { role: PersonRole; device: string; playsOnly: boolean; minutesLeftToday?: number; hasPin?: true }
  /** The library's address in links for others, if it may differ from the page's own. */
  url?: string
  /** Play is refused, and running sessions end at `endsUnixMs`. */
  closed?: { message: string; endsUnixMs: number }
  /** Games cannot save now. */
  isDiskFull?: true
  /** Moonlight apps can pair. */
  hasGateway?: true
  /** For hosts: how many games were found, until one of them is shared. */
  foundGames?: number
  devices: DeviceView[]
  /** Ids of games, the last played first. */
  recent: string[]
  /** Those of `recent` whose saves were replaced or taken away since they were played. */
  savesChanged?: string[]
  favourites?: string[]
  /** The caller's party link. */
  party?: PartyLinkView
  session?: SessionView
  /** How the last session ended, unless its owner ended it. */
  ended?: { title: string; reason: EndReason; detail?: string }
  /** The last session of a friend that the caller had to leave, and why. */
  departure?: { sessionId: string; reason: Departure }
  friends: FriendView[]
}

export interface PersonView extends Named {
  role: PersonRole
  groups: string[]
  limits: OwnLimits
  minutesToday: number
  devices: DeviceView[]
  /** Set while they have an unused invite. */
  invitedUntilUnixMs?: number
  hasPin?: true
  /** Their user name and e-mail address at the provider or proxy. */
  login?: string
}

/** What a session has used. */
export interface SessionUsage {
  /** Its id. */
  session: string
  /** Of the game. */
  title: string
  /** Played, without pauses, to one decimal. */
  minutes: number
  /** From Play until the game was ready, or until the end if it never was. */
  waitSeconds: number
  /** Empty if it had none. */
  gpu: string
  /** The rest is set for a tester, as in `TestResult`. */
  build?: string
  link?: string
  tester?: number
  crashes?: number
  end?: TestEnd
}

/** The action `session-end` has the fields of `SessionUsage`. */
export interface AuditEntry extends Partial<SessionUsage> {
  atUnixMs: number
  actor: string
  action: string
  target: string
  address: string
  /** `ok`, an error code, or why a session ended. */
  result: string
}

/** How a viewer gets the video. A guest link that several people use is one viewer, on `WebSocket` if any of them is. */
export interface ViewerPath {
  name: string
  path: 'WebRTC' | 'WebSocket'
}

export interface HostView {
  /** Running ones, then the queue. `hint` says what keeps one from starting, and what to do. */
  sessions: (SessionView & { owner: Named; graphics?: GraphicsView; hint?: string; paths?: ViewerPath[] })[]
  /** The game of an ended session is still saving. */
  isSaving?: true
  limits: LibraryLimits
  /** For found games. */
  video?: VideoRules
  /** For games that make no choice of their own. */
  graphics?: GraphicsChoice
  /** Of each copy of saved games. */
  savesLimits?: SavesLimits
  /** The meaning of `limits.sessions` 0, and its highest value. */
  capacity: { usual: number; most: number }
  /** Warnings, broken files and failed sessions. */
  problems: { message: string; hint?: string; output?: string[] }[]
  /** Of all found games. */
  systems?: SystemCounts
  /** Added with `set-folders`. Missing on a cluster. */
  folders?: readonly string[]
  install?: InstallView
  /** A header that waits for `trust-groups-header`. */
  untrustedGroupsHeader?: string
  /** Missing on a cluster. */
  changedFiles?: readonly ChangedFile[]
  /** The newest first. Missing if there are none. */
  testLinks?: TestLinkView[]
  testTokens?: TestTokenView[]
  /** Changes when `list-results` has a new or ended session, a rating or files. Missing while there is no record. */
  resultsVersion?: number
  /** The last 200, newest first. */
  audit: (AuditEntry & AuditNotes)[]
}

/** Each event has the whole value. It is sent at the start and after each change. A stream keeps its person's place in the queue. */
export interface PortalEvents {
  /** The portal's time in Unix ms, first and then about every 5 s. */
  clock: number
  /** Sorted by title. */
  games: GameView[]
  state: LibraryState
  /** These four need `?host=1` and a host. */
  host: HostView
  people: PersonView[]
  /** At most `MAX_GAMES`, with all shared ones. */
  found: FoundView[]
  sandboxes: SandboxedGame[]
  /** The stream ends, and the next one gets status 401. */
  'signed-out': null
}
