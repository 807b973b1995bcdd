// SPDX-License-Identifier: Apache-2.0
// What a client can ask of the portal: `POST /portal/<command>` with a JSON body. A refusal is `{code, message, hint}`.
// Browsers are known by their cookie, and programs by `Authorization: Bearer`.

import * as v from 'valibot'
import type { CoversView } from './covers.ts'
import { codecList, keyboardLayout } from './device.ts'
import { FOUND_STATES } from './game-filter.ts'
import { gamepadPreset } from './gamepad-presets.ts'
import { graphicsChoice } from './graphics.ts'
import type { GuestView } from './guests.ts'
import { accountPairingCommands } from './pairing.ts'
import type { gatewayCommands, PairingResults } from './pairing.ts'
import { accountPartyCommands, publicPartyCommands } from './party.ts'
import type { PartyResults } from './party.ts'
import { installConfirmation, installRequest, program } from './programs.ts'
import type { InstallerList, ProgramFacts, ProgramList } from './programs.ts'
import type { collectorCommands } from './result-files.ts'
import { NETWORKS } from './sandbox.ts'
import { accountSavesCommands, hostSavesCommands, playerSavesCommands, savesLimits } from './saves.ts'
import type { SavesResults } from './saves.ts'
import { hostTokenCommands, playtestCommands } from './testers.ts'
import type { PlaytestResults, testerCommands, TestView } from './testers.ts'
import { playerScreen, videoRequest, videoRules } from './video.ts'
import type { FoundView } from './game-views.ts'
import { MAX_SEATS } from '../messages/limits.ts'
import { shortText, typedName } from '../messages/message.ts'
import type { Role } from '../messages/tokens.ts'

/** Games with a file and shared ones. Hidden games do not count. */
export const MAX_GAMES = 5_000
/** Of one person. */
export const MAX_DEVICES = 10
export const MAX_FAVOURITES = 100
export const MAX_GROUPS = 16
export const MAX_SESSIONS = 200
export const MAX_COVER_BYTES = 4 * 1024 * 1024
/** An uploaded cover in base64. With its command, it stays below the 1 MiB that nginx allows by default. */
export const MAX_COVER_CHARS = 1_000_000
export const MAX_TITLE_CHARS = 120
export const MAX_CLOSED_MESSAGE_CHARS = 200
export const MAX_COUNTDOWN_MINUTES = 60
const MAX_FOLDERS = 32
/** A client asks its player after this long without input, and ends the session `UNTOUCHED_GRACE_MS` later. */
export const UNTOUCHED_MS = 20 * 60_000
export const UNTOUCHED_GRACE_MS = 60_000
export const PIN_DIGITS = { min: 4, max: 8 }

/** Names a person and their home for ever. A double hyphen would collide with second homes, `HANDLE--NAME`. */
export const handle = v.pipe(
  v.string(),
  v.regex(/^(?=.{1,24}$)[a-z\d]+(-[a-z\d]+)*$/, 'must be up to 24 lower-case letters and digits, with single hyphens'),
)
export const gameId = v.pipe(v.string(), v.maxLength(63))
export const seats = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_SEATS))
const gameIds = v.pipe(v.array(gameId), v.maxLength(MAX_GAMES))
export const groupList = v.pipe(
  v.array(v.pipe(v.string(), v.trim(), v.nonEmpty(), v.maxLength(63, 'a group has at most 63 characters'))),
  v.maxLength(MAX_GROUPS, `at most ${MAX_GROUPS} groups are allowed`),
)
/** `waiting`: signed in through a provider, and not admitted by a host yet. */
export const personRole = v.picklist(['host', 'player', 'waiting'])
export type PersonRole = v.InferOutput<typeof personRole>

/** 0 = no limit. */
const minutes = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(1_440))
/** A missing one is the library's. */
export const ownLimits = v.object({
  minutesPerSession: v.exactOptional(minutes),
  minutesPerDay: v.exactOptional(minutes),
})
export type OwnLimits = v.InferOutput<typeof ownLimits>
export const libraryLimits = v.object({
  /** Sessions at once; 0 = the default of the machine or cluster. */
  sessions: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(MAX_SESSIONS)),
  minutesPerSession: minutes,
  minutesPerDay: minutes,
  /** IANA name. A day ends at its midnight. */
  timeZone: shortText,
})
export type LibraryLimits = v.InferOutput<typeof libraryLimits>

function textLine(maxChars: number): v.GenericSchema<string> {
  return v.pipe(
    v.string(),
    v.trim(),
    v.maxLength(maxChars, `must have at most ${maxChars} characters`),
    v.nonEmpty('must not be empty'),
    v.regex(/^(?:\P{C}|[\u200C\u200D])+$/u, 'must be text without control characters'),
  )
}

/** What a host has changed about a game. Title and seats count only for a found game. */
export const gameEdit = v.object({
  title: v.exactOptional(textLine(MAX_TITLE_CHARS)),
  seats: v.exactOptional(seats),
  needsKeyboard: v.exactOptional(v.boolean()),
  gamepadPreset: v.exactOptional(gamepadPreset),
})
export type GameEdit = v.InferOutput<typeof gameEdit>

const name = typedName
const pin = v.pipe(
  v.string(),
  v.regex(
    new RegExp(`^\\d{${PIN_DIGITS.min},${PIN_DIGITS.max}}$`),
    `must be ${PIN_DIGITS.min} to ${PIN_DIGITS.max} digits`,
  ),
)
const nothing = v.object({})

/** Commands that need no sign-in. */
export const publicCommands = {
  ...publicPartyCommands,
  /** Reads the invite of `#invite=SECRET` without spending it. */
  'read-invite': v.object({ secret: shortText }),
  /** `timeZone` becomes the library's when the first host signs in. */
  'accept-invite': v.object({ secret: shortText, timeZone: v.exactOptional(shortText) }),
  /** Starts a sign-in by code, to be confirmed at `#code=CODE`. Browsers leave `device` out. */
  'new-code': v.object({ device: v.exactOptional(name) }),
  /** Every 2 s. `bearer` asks for a token instead of a cookie. */
  'poll-code': v.object({ secret: shortText, bearer: v.exactOptional(v.boolean()) }),
  /** A pass for the link `#guest=SECRET`, or for a phone's secret. */
  'guest-pass': v.object({
    secret: shortText,
    /** A random text that stays over a reload, so that a guest keeps their seat. */
    tab: v.exactOptional(shortText),
    keyboardLayout: v.exactOptional(keyboardLayout),
  }),
  /** Every 2 s, with the same secret. With `explains`, a secret that has just ended gets the reason, and no refusal. */
  'read-guest': v.object({ secret: shortText, explains: v.exactOptional(v.boolean()) }),
  /** Exchanges the code of `?scan#guest=CODE` for a phone's own secret. With its `earlier` one, a phone keeps its place. */
  'join-phone': v.object({ code: shortText, earlier: v.exactOptional(shortText) }),
  /** Makes another person of this device the current one. A locked profile needs its PIN. */
  switch: v.object({ person: handle, pin: v.exactOptional(shortText) }),
  /** Locks every profile of this device that has a PIN. */
  lock: nothing,
  'sign-out': nothing,
}

/** Commands of any signed-in device. */
export const playerCommands = {
  ...playerSavesCommands,
  /** Starts a session or joins the queue. Repeating it changes nothing. `replace` ends the session of another game. */
  play: v.object({
    game: gameId,
    replace: v.exactOptional(v.boolean()),
    /** The id of one's session. It is replaced even by the same game. */
    restart: v.exactOptional(shortText),
    /** The phones and playing friends of the replaced session follow, as far as they may. */
    keepGroup: v.exactOptional(v.boolean()),
    codecs: v.exactOptional(codecList),
    keyboardLayout: v.exactOptional(keyboardLayout),
    video: v.exactOptional(videoRequest),
    /** With a hardware encoder, it gives the size and frame rate that neither `video` nor the host sets. */
    screen: v.exactOptional(playerScreen),
    /** An emulated game starts without its automatic state. */
    fresh: v.exactOptional(v.boolean()),
    /** A found game gets 5.1 sound. Other games have what their spec says. */
    surround: v.exactOptional(v.boolean()),
  }),
  favourite: v.object({ game: gameId, isFavourite: v.boolean() }),
  /** Ends one's own session, or leaves the queue. */
  end: v.object({ untouched: v.exactOptional(v.boolean()) }),
  /** Clears `LibraryState.ended`. */
  dismiss: nothing,
  /** A pass for the session of `owner`, by default one's own. Each connection needs a new one. */
  pass: v.object({
    owner: v.exactOptional(handle),
    /** The next game that a friend follows into gets one of these. */
    codecs: v.exactOptional(codecList),
    keyboardLayout: v.exactOptional(keyboardLayout),
  }),
  /** A new code for phones. It replaces the last one, and ends when a phone is removed. */
  'phone-code': nothing,
  /** Makes this device a phone of one's own session. */
  'use-as-gamepad': nothing,
  /** Whether this device is only the screen while the session has phones. */
  'set-screen': v.object({ isOnly: v.boolean() }),
  /** Opens one's session for watching. Closing it removes the friends who only watch. */
  open: v.object({ isOpen: v.boolean() }),
  /** Asks to play along. */
  ask: v.object({ owner: handle }),
  /** The members who may play the game of one's own session. */
  'list-friends': nothing,
  /** Lets a member play along, and offers them Join. */
  'invite-friend': v.object({ person: handle }),
  /** Ends one's party link. Its guests leave. */
  'revoke-party-link': nothing,
  /** The owner's answer to the visitor `id`. */
  answer: v.object({ id: shortText, yes: v.boolean() }),
  /** Removes a visitor for the rest of the session, or withdraws a guest link. */
  'remove-visitor': v.object({ id: shortText }),
}

/** Commands that a device which signed in by code may not send. */
export const accountCommands = {
  ...accountSavesCommands,
  ...accountPairingCommands,
  ...accountPartyCommands,
  'guest-link': v.object({ role: v.picklist(['player', 'spectator']) }),
  /** Case, spaces and hyphens of a code do not count. */
  'read-code': v.object({ code: shortText }),
  'confirm-code': v.object({ code: shortText }),
  rename: v.object({ name }),
  /** Null removes it. */
  'set-pin': v.object({ pin: v.nullable(pin) }),
  /** What `remove-device` would also revoke. */
  'read-device-removal': v.object({ id: shortText }),
  /** One's own; a host's may be anybody's. */
  'remove-device': v.object({ id: shortText }),
}

export const hostCommands = {
  ...hostSavesCommands,
  ...playtestCommands,
  ...hostTokenCommands,
  /** The handle under which this person may have played before, and whether it has a home. */
  'read-handle': v.object({ name, handle: v.exactOptional(handle) }),
  /** Adds a person. A given handle comes with its home, if there is one. Otherwise they get a handle without a home. */
  invite: v.object({ name, handle: v.exactOptional(handle), groups: v.exactOptional(groupList) }),
  /** A new link for a known person. It replaces their unused one. */
  'invite-again': v.object({ person: handle }),
  'edit-person': v.object({
    person: handle,
    name: v.exactOptional(name),
    role: v.exactOptional(v.picklist(['host', 'player'])),
    groups: v.exactOptional(groupList),
    limits: v.exactOptional(ownLimits),
  }),
  'remove-pin': v.object({ person: handle }),
  /** Confirms that the proxy overwrites the default groups header, although its user header is another one. */
  'trust-groups-header': nothing,
  /** What `remove-person` would also revoke. */
  'read-person-removal': v.object({ person: handle }),
  'remove-person': v.object({ person: handle }),
  'end-session': v.object({ person: handle }),
  /** Refuses Play with `message`, and ends all sessions after the countdown. It replaces an earlier closing. */
  'close-library': v.object({
    message: textLine(MAX_CLOSED_MESSAGE_CHARS),
    countdownSeconds: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(MAX_COUNTDOWN_MINUTES * 60)),
  }),
  /** Also cancels a countdown. */
  'open-library': nothing,
  'set-limits': libraryLimits,
  /** For the next sessions of found games. The limit also holds for games that follow the player's screen. */
  'set-video': videoRules,
  'set-graphics': graphicsChoice,
  'set-saves-limits': savesLimits,
  /** Shares discovered games with `groups` (empty = everybody), or hides them again. */
  /** With `keepsGroups`, `groups` only narrow those that each game has. That is the default for a hidden game. */
  share: v.object({
    games: gameIds,
    isShared: v.boolean(),
    groups: groupList,
    keepsGroups: v.optional(v.boolean()),
    isPreview: v.optional(v.boolean()),
  }),
  /** Searches all found games, also those that the event `found` leaves out. */
  'search-games': v.object({ text: shortText, system: shortText, state: v.picklist(FOUND_STATES) }),
  /** Replaces the game's earlier edit. A missing field is the game's own again. */
  'edit-game': v.object({ game: gameId, ...gameEdit.entries }),
  /** `image` is a PNG, JPEG or WebP in base64. Null goes back to the found cover. */
  'set-cover': v.object({ game: gameId, image: v.nullable(v.pipe(v.string(), v.maxLength(MAX_COVER_CHARS))) }),
  'read-covers': nothing,
  /** Starts to fetch covers for the ROMs that have none, unless that is under way. */
  'fetch-covers': nothing,
  /** Stops it. The covers that have arrived stay. */
  'stop-covers': nothing,
  /** Replaces the added folders with collections. */
  'set-folders': v.object({
    folders: v.pipe(
      v.array(v.pipe(v.string(), v.trim(), v.nonEmpty(), v.maxLength(4_096))),
      v.maxLength(MAX_FOLDERS, `at most ${MAX_FOLDERS} folders are allowed`),
    ),
  }),
  /** With a `game` that was found in a folder, only its own programs. */
  'list-programs': v.object({ game: v.exactOptional(gameId) }),
  /** What `set-program` would make of a path. */
  'read-program': v.object({ game: v.exactOptional(gameId), path: program.entries.path }),
  /** Adds a hidden game, or changes what an added `game` or a PC game runs. */
  'set-program': v.object({ game: v.exactOptional(gameId), ...program.entries }),
  /** Its files and saves stay. */
  'remove-program': v.object({ game: gameId }),
  'list-installers': nothing,
  /** Starts an installation, which `HostView.install` then shows. */
  install: installRequest,
  'confirm-install': installConfirmation,
  /** Cancels the installation with this id, or clears one that has ended. */
  'end-install': v.object({ id: gameId }),
  'set-network': v.object({ games: gameIds, network: v.picklist([...NETWORKS, 'default']) }),
  /** `file` is the id of a `ChangedFile`. */
  'confirm-file': v.object({ file: v.pipe(v.string(), v.maxLength(64)) }),
  /** Says that a found game is the one that its `mayBe` names. */
  'confirm-same-game': v.object({ game: v.pipe(v.string(), v.maxLength(64)) }),
}

type Schemas = typeof publicCommands &
  typeof playerCommands &
  typeof accountCommands &
  typeof hostCommands &
  typeof testerCommands &
  typeof collectorCommands &
  typeof gatewayCommands
export type Command = keyof Schemas
export type CommandBody<C extends Command> = v.InferOutput<Schemas[C]>

/** What `hello` needs. It lasts 60 s; the relay's resume token takes over from there. */
export interface Pass {
  room: string
  token: string
  role: Role
  /** Of the game. */
  title: string
  /** Set for a ROM in RetroArch. */
  system?: string
  /** Of the game. It often explains the controls. */
  description?: string
}

interface Invite {
  handle: string
  secret: string
  expiresUnixMs: number
}

/** What goes with a person or device, because they created it. */
export interface Removal {
  /** `owner` is a name. */
  devices: { id: string; name: string; owner: string }[]
  /** The names of the people whose unused invites end. */
  invites: string[]
  guestLinks: number
  /** Open links for testers. */
  testLinks?: number
  testTokens?: number
}

interface Results extends SavesResults, PairingResults, PartyResults, PlaytestResults {
  /** `games` has the first `MAX_GAMES` of them. */
  /** Only with `isPreview`: who would have to leave which game, and the given groups that nobody has. */
  share: { leaving?: { name: string; title: string; isOwner: boolean }[]; unknownGroups?: string[] }
  'search-games': { count: number; games: FoundView[] }
  'read-covers': CoversView
  'fetch-covers': CoversView
  'stop-covers': CoversView
  'list-programs': ProgramList
  'read-program': ProgramFacts
  'set-program': { game: string }
  'list-installers': InstallerList
  install: { id: string }
  'read-handle': { handle: string; hasHome: boolean }
  'read-device-removal': Removal
  'read-person-removal': Removal
  'read-invite': { name: string; role: PersonRole }
  'new-code': { code: string; secret: string; expiresInSeconds: number }
  'poll-code': { isConfirmed: boolean; token?: string }
  'guest-pass': Pass
  'read-test': TestView
  'play-test': TestView
  'end-test': TestView
  'test-pass': Pass
  pass: Pass
  'read-guest': GuestView
  'join-phone': { secret: string }
  'use-as-gamepad': { secret: string }
  'phone-code': { id: string; code: string }
  'guest-link': { secret: string }
  'read-code': { device: string; address: string }
  invite: Invite
  'invite-again': Invite
}
export type CommandResult<C extends Command> = C extends keyof Results ? Results[C] : Record<string, never>
