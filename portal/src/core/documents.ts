// SPDX-License-Identifier: Apache-2.0
// The two documents that hold everything the portal stores. Secrets appear only as SHA-256 hashes, except that of an
// open link for testers with a name. Times are Unix ms.

import { NestriError } from '@nestri/protocol'
import {
  codecList,
  DEPARTURES,
  END_REASONS,
  gameEdit,
  graphicsChoice,
  handle,
  libraryLimits,
  playerScreen,
  savesLimits,
  ownLimits,
  personRole,
  TEST_ENDS,
  videoRules,
  wish,
} from '@nestri/protocol/library'
import * as v from 'valibot'

const names = v.array(v.string())
const hash = v.pipe(v.string(), v.length(43))
/** See creators.ts. Missing if the terminal, a provider or an earlier release made it. */
const creators = v.exactOptional(names)

const device = v.object({
  hash,
  /** Set for a Moonlight app. It has the same token in each pairing, and relays refuse a removed id for good. */
  id: v.exactOptional(v.string()),
  name: v.string(),
  /** An app counts as `code`, which earlier releases can read. */
  by: v.picklist(['invite', 'code', 'oidc', 'proxy']),
  usedAt: v.number(),
  /** When the provider has to vouch for the person again. */
  until: v.exactOptional(v.number()),
  creators,
  /** It stays a player's device, but never becomes a host's. */
  isCreatorRemoved: v.exactOptional(v.boolean()),
  /** Set until its person's PIN is entered. */
  lock: v.exactOptional(v.object({ wrongPins: v.number() })),
})

const person = v.object({
  handle,
  name: v.string(),
  role: personRole,
  groups: names,
  /** Set for a person of a provider or proxy, and replaced at each sign-in. */
  providerGroups: v.exactOptional(names),
  /** What the provider or proxy calls them, for the host. */
  login: v.exactOptional(v.string()),
  pin: v.exactOptional(v.object({ salt: v.string(), hash })),
  limits: ownLimits,
  devices: v.array(device),
  invite: v.exactOptional(v.object({ hash, until: v.number(), creators })),
  /** Time is counted up to `until`, so counting again after a crash adds nothing twice. */
  played: v.exactOptional(v.object({ day: v.string(), ms: v.number(), until: v.number() })),
  /** Set while they play in somebody else's session. */
  playsAlongSince: v.exactOptional(v.number()),
  recent: names,
  /** Those of `recent` whose saves were replaced or taken away since they were played. */
  savesChanged: v.exactOptional(names),
  favourites: v.exactOptional(names),
  /** The party link. It ends with `device`. */
  party: v.exactOptional(v.object({ id: v.string(), hash, device: v.string(), until: v.number() })),
  /** See unused-accounts.ts. */
  unusedSince: v.exactOptional(v.number()),
})

const testLink = v.object({
  id: v.string(),
  hash,
  name: v.exactOptional(v.string()),
  /** Kept while a link with a name is open, because asking for that name again returns it. */
  secret: v.exactOptional(v.string()),
  game: v.string(),
  title: v.string(),
  creators,
  until: v.number(),
  limits: v.object({ visitors: v.number(), minutes: v.number(), sessions: v.number() }),
  /** Once set, it stays, even if the clock is set back. */
  ended: v.exactOptional(v.picklist(['expired', 'revoked'])),
  /** Those who have pressed Play. */
  visitors: v.number(),
  /** By handle: their number from 1, their playing time, and how their last session ended. Emptied after the end. */
  testers: v.record(
    v.string(),
    v.object({ number: v.number(), ms: v.number(), how: v.exactOptional(v.picklist(TEST_ENDS)) }),
  ),
  builds: v.array(v.object({ name: v.string(), visits: v.number(), ms: v.number(), crashes: v.number() })),
})

/** See testers/tokens.ts. */
const testToken = v.object({ id: v.string(), hash, name: v.string(), createdAt: v.number(), creators: names })

export const accountsDocument = v.object({
  version: v.literal(1),
  people: v.pipe(
    v.array(person),
    v.check((people) => new Set(people.map((one) => one.handle)).size === people.length, 'a handle appears twice'),
  ),
  /** Handles of removed people. Their homes still exist. */
  retired: names,
  /** See home-owners.ts. An empty `person` is nobody. */
  homeOwners: v.exactOptional(v.array(v.object({ home: v.string(), person: v.string() }))),
  limits: v.pipe(
    libraryLimits,
    v.check(({ timeZone }) => timeZone === '' || isTimeZone(timeZone), 'the time zone is unknown'),
  ),
  /** Missing until a host sets it. */
  video: v.exactOptional(videoRules),
  /** Missing until a host sets it. */
  graphics: v.exactOptional(graphicsChoice),
  /** Missing until a host sets them. */
  savesLimits: v.exactOptional(savesLimits),
  /** Set while a host has closed the library. Sessions end at `endsAt`. */
  closed: v.exactOptional(v.object({ message: v.string(), endsAt: v.number() })),
  /** Groups by the id of a discovered game. */
  shared: v.record(v.string(), names),
  /** The groups that restricted games had when they were hidden. */
  hidden: v.exactOptional(v.record(v.string(), names)),
  /** The shared games whose groups the host has chosen in place of those from an earlier name or an original. */
  regrouped: v.exactOptional(names),
  /** `cover` is the version of an uploaded one. */
  edits: v.exactOptional(
    v.array(v.object({ game: v.string(), ...gameEdit.entries, cover: v.exactOptional(v.string()) })),
  ),
  /** The proxy's user header at the time when a host confirmed the default groups header. */
  groupsTrustedWith: v.exactOptional(v.string()),
  /** The oldest first. */
  testLinks: v.exactOptional(v.array(testLink)),
  testTokens: v.exactOptional(v.array(testToken)),
  /** See restore/losses.ts. It is complete from `sinceMs` on, and 0 stands for the library's first start. */
  losses: v.exactOptional(v.object({ sinceMs: v.number(), keys: names })),
})

/** From 0: the last number in the room, or the one to ask for in a new room. */
const player = v.exactOptional(v.number())

const visitor = v.object({
  /** In their passes. */
  id: v.string(),
  /** A friend has a handle, and a guest link a hash. */
  person: v.exactOptional(handle),
  hash: v.exactOptional(hash),
  /** The id of the owner's device that made this guest link or admitted this phone. They end with it. */
  device: v.exactOptional(v.string()),
  role: v.picklist(['player', 'spectator']),
  request: v.exactOptional(v.picklist(['asked', 'declined'])),
  isRemoved: v.exactOptional(v.boolean()),
  /** Its hash is apart from a link's, so that an earlier release gives it no video. `isOwn`: it is `device` itself. */
  phone: v.exactOptional(v.object({ hash, isOwn: v.boolean() })),
  /** They came by the party link with the id `link`. Its hash is apart too, so that an earlier release does not know it. */
  guest: v.exactOptional(v.object({ hash, link: v.string(), name: v.string() })),
  /** Set until they join. */
  isInvited: v.exactOptional(v.literal(true)),
  /** They came along from the owner's last game. */
  hasFollowed: v.exactOptional(v.literal(true)),
  player,
  codecs: v.exactOptional(codecList),
})

const session = v.object({
  ...wish.entries,
  /** Of the device that shows the game. */
  playerScreen: v.exactOptional(playerScreen),
  title: v.string(),
  usesHostHome: v.boolean(),
  /** In the owner's passes. */
  pass: v.string(),
  askedAt: v.number(),
  startedAt: v.exactOptional(v.number()),
  readyAt: v.exactOptional(v.number()),
  /** Set while the game is paused, or no video reaches its tester. */
  pausedAt: v.exactOptional(v.number()),
  /** The end of the last pause, and the length of all that have ended. */
  resumedAt: v.exactOptional(v.number()),
  pausedMs: v.exactOptional(v.number()),
  /** For its record. The room may be gone by then. */
  gpu: v.exactOptional(v.string()),
  isOpen: v.boolean(),
  visitors: v.array(visitor),
  /** Those of the group whom this game's rules keep out. They have no access, and follow into the next game. */
  excluded: v.exactOptional(v.array(visitor)),
  player,
  /** `device` has made it, and it ends with that device. */
  phoneCode: v.exactOptional(v.object({ id: v.string(), hash, device: v.string() })),
  screen: v.exactOptional(v.object({ device: v.string(), isOnly: v.boolean() })),
  /** Since when somebody waits for its place. Set only if it has visitors. */
  wantedAt: v.exactOptional(v.number()),
  /** Set for a tester, whose `person` has no account. `earlierMs` is what they played before this session. */
  test: v.exactOptional(
    v.object({
      link: v.string(),
      number: v.number(),
      earlierMs: v.number(),
      /** Since when their page tries to get its first video. */
      waitingSince: v.exactOptional(v.number()),
      /** What the link's statistics have of this session. */
      counted: v.exactOptional(v.object({ build: v.string(), crashes: v.number() })),
    }),
  ),
})

export const sessionsDocument = v.object({
  version: v.literal(1),
  sessions: v.array(session),
  queue: v.array(session),
  /** Ended sessions whose game may still be saving. They keep their place and their home. */
  closing: v.array(v.pick(session, ['person', 'room', 'usesHostHome', 'test'])),
  /** The id of the last unattended installer that was started, which is not started again. */
  startedInstaller: v.exactOptional(v.string()),
  /** Why visitors are out, the oldest first. `who` is a member's handle, or the hash of a guest's secret. */
  departures: v.exactOptional(v.array(v.object({ who: v.string(), room: v.string(), reason: v.picklist(DEPARTURES) }))),
  ended: v.array(
    v.object({
      person: handle,
      title: v.string(),
      reason: v.picklist(END_REASONS),
      detail: v.exactOptional(v.string()),
    }),
  ),
})

export type Device = v.InferOutput<typeof device>
export type Person = v.InferOutput<typeof person>
export type TestLink = v.InferOutput<typeof testLink>
export type TestToken = v.InferOutput<typeof testToken>
export type Visitor = v.InferOutput<typeof visitor>
export type Session = v.InferOutput<typeof session>
export type Accounts = v.InferOutput<typeof accountsDocument>
export type Play = v.InferOutput<typeof sessionsDocument>

export interface State {
  accounts: Accounts
  play: Play
}

export const EMPTY: State = {
  accounts: {
    version: 1,
    people: [],
    retired: [],
    limits: { sessions: 0, minutesPerSession: 0, minutesPerDay: 0, timeZone: '' },
    shared: {},
  },
  play: { version: 1, sessions: [], queue: [], closing: [], ended: [] },
}

/** @throws {NestriError} ERR_PORTAL_DOCUMENT */
export function parseDocument<T>(schema: v.GenericSchema<unknown, T>, text: string, name: string): T {
  const result = v.safeParse(v.pipe(v.string(), v.trim(), v.parseJson(undefined, 'it is not JSON'), schema), text)
  if (result.success) return result.output
  const [issue] = result.issues
  const path = v.getDotPath(issue)
  const isNewer = path === 'version' && Number(issue.input) > 1
  const detail = isNewer ? 'a newer release has written it' : `${path === null ? '' : `${path}: `}${issue.message}`
  throw new NestriError('ERR_PORTAL_DOCUMENT', { name, detail: detail.slice(0, 200) })
}

export function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone !== ''
  } catch {
    return false
  }
}
