// SPDX-License-Identifier: Apache-2.0
// What the portal needs from its surroundings. The launcher provides it on one machine, and operator/src/portal on a cluster.

import type {
  ChangedFile,
  ContentRange,
  CoversRun,
  EndReason,
  GameDetails,
  GraphicsView,
  HomeJob,
  HomeJobResult,
  InstallConfirmation,
  InstallerList,
  InstallRequest,
  InstallView,
  Network,
  Program,
  ProgramFacts,
  ProgramList,
  SandboxView,
  Step,
  Wish,
} from '@nestri/protocol/library'
import type { RelayClientOptions, Sign } from '@nestri/room'

export interface Game {
  /** A DNS label that stays the same over restarts. */
  id: string
  /** Ids of games that are now part of this one, such as its discs. */
  formerIds?: readonly string[] | undefined
  title: string
  /** Who sees it, as `admits` reads it. For a found game, it narrows the groups with which it is shared. */
  groups: readonly string[]
  /** Only hosts see it, because it may have content that they have not shared. */
  isHeldBack?: boolean | undefined
  /** An installer: only the host with this handle can start or watch it, and no list of games has it. */
  onlyFor?: string | undefined
  /** An installer that needs nobody. The portal starts it once, when its host has no other session. It must be the last game. */
  isUnattended?: boolean | undefined
  /** `name` selects a second home, and has at most 14 characters. */
  home: { of: 'person' | 'none' | 'host'; name?: string | undefined }
  seats: number
  /** `seats` is only its system's default. */
  hasUnknownPlayers?: boolean | undefined
  /** How long it waits while paused. Undefined = it never pauses. */
  pauseSeconds?: number | undefined
  /** A short name, such as `Game Boy`. */
  system?: string | undefined
  description?: string | undefined
  needsKeyboard?: boolean | undefined
  /** False if its keyboard layout follows the players' devices. */
  hasFixedLayout?: boolean | undefined
  /** It continues from an automatic state, unless the wish is `fresh`. */
  isEmulated?: boolean | undefined
  /** It has the flavor `windows`, and so saves in a Wine prefix of its own. */
  hasPrefix?: boolean | undefined
  /** A PC game that may be a version of one that has gone: the name of that one's folder. */
  mayBe?: string | undefined
  /** It runs RetroArch in any way, also as a Flatpak or without a ROM. */
  hasEmulatorMenu?: boolean | undefined
  gamepadPreset?: Wish['gamepadPreset'] | undefined
  /** The largest video for a Moonlight app. For a found game, the host's rules count instead. */
  maxSize?: Wish['maxSize'] | undefined
  /** Changes with the cover; undefined = there is none. */
  cover?: string | undefined
  /** Set if it was discovered, e.g. `Steam`. It is hidden until the host shares it. */
  source?: string | undefined
  /** Why it cannot be played. */
  problem?: string | undefined
  /** Set if it runs in the sandbox of one machine. Only hosts see it. */
  sandbox?: SandboxView | undefined
  /** On a cluster, such a pod counts as a sandbox. */
  hasRestrictedPod?: boolean | undefined
  /** The files that a tester's session hands to the host. */
  collects?: readonly string[] | undefined
  /** Why a link for testers must not start it, although it is sandboxed. */
  testProblem?: string | undefined
  /** The same, but a tester who already plays goes on. */
  newTestProblem?: string | undefined
}

/** What a host decides about the sandboxes of one machine. Each call resolves when `Backend.games` shows its result. */
export interface SandboxControls {
  changedFiles: () => readonly ChangedFile[]
  confirm: (file: string) => Promise<void>
  /** Undefined goes back to each game's own network. */
  setNetwork: (games: readonly string[], network: Network | undefined) => Promise<void>
  /** Gives a game with `mayBe` the id of that earlier game, and so its sharing, network and saves. */
  confirmSameGame: (game: string) => Promise<void>
  /** Found games are no longer shared. */
  onHidden: (games: readonly string[]) => Promise<void>
  /** Found games are shared, with the content that they have now. */
  onShared: () => Promise<void>
}

/** The folders with collections that a host has added. */
export interface FolderControls {
  list: () => readonly string[]
  /** Resolves when they are stored, and may scan later. Rejects with the reason if one cannot be used. */
  set: (paths: readonly string[]) => Promise<void>
}

/** What added games and PC games run. A change resolves when `Backend.games` shows it, or rejects with the reason. */
export interface ProgramControls {
  search: (game?: string) => Promise<ProgramList>
  examine: (path: string, game?: string) => Promise<ProgramFacts>
  get: (game: string) => GameDetails['program']
  /** Without `game` it adds one. Returns the game's id. */
  set: (program: Program, game?: string) => Promise<string>
  remove: (game: string) => Promise<void>
}

/** Installs games from the host's downloads, one at a time. */
export interface InstallControls {
  search: () => Promise<InstallerList>
  view: () => InstallView | undefined
  /** Resolves with its id when it has begun, or rejects with the reason. */
  start: (request: InstallRequest, person: string) => Promise<string>
  /** Rejects with the reason if the installation has not asked for this. */
  confirm: (confirmation: InstallConfirmation) => Promise<void>
  /** Resolves when nothing of an unfinished one is left. */
  end: (id: string) => Promise<void>
}

/** Fetches covers for ROMs, in one run at a time. */
export interface CoverFetchControls {
  /** The name of the server's host. */
  server: string
  /** The ids of the ROMs for which the search has found no cover. */
  withoutCover: () => string[]
  /** The present or last one. */
  run: () => CoversRun | undefined
  /** Does nothing during a run. */
  start: (games: readonly string[]) => void
  stop: () => void
}

/** The covers that a host has uploaded, by game. */
export interface CoverStore {
  read: (game: string) => Promise<Uint8Array | undefined>
  /** Undefined removes it. */
  write: (game: string, image: Uint8Array | undefined) => Promise<void>
}

/** What a waiting room lacks on one node, or in the quota. All amounts of a resource have the same unit. */
export interface Shortage {
  lacks: Readonly<Record<string, number>>
  /** What the end of a session would free there, by its room. */
  holders: Readonly<Record<string, Readonly<Record<string, number>>>>
}

/** `build` names the version of the game's files that a room runs, and `crashes` counts those of its game. */
export type RoomStatus = RoomProgress & { build?: string; crashes?: number; crashOutput?: readonly string[] }

/** `output` has a failed game's last lines. Only hosts see it, `hint` and `graphics`. */
type RoomProgress =
  | {
      step: Exclude<Step, 'queue'>
      heading?: string
      detail?: string
      hint?: string
      position?: number
      latestUnixMs?: number
      /** Curing any one of them lets the room start. */
      shortages?: readonly Shortage[]
      graphics?: GraphicsView
      /** What a cluster has reserved for it, such as `nvidia.com/gpu`. */
      gpuResource?: string
      /** The game is paused and has no runner. It starts again when a player connects. */
      isEvicted?: true
    }
  | { step: 'ended'; reason: EndReason; detail?: string; hint?: string; output?: string[] }

export interface HomeJobRun {
  home: string
  /** A game that uses the home. It decides the size and place of a volume that an upload needs. */
  game?: string
  job: HomeJob
  /** Holds an upload, or gets a download. */
  file: string
  signal: AbortSignal
}

/** Work on the library's homes, in turn with their rooms. A refusal is a NestriError for the person who asked. */
export interface HomeJobs {
  /** The portal keeps uploads and downloads there. It is empty at the start. */
  transferFolder: string
  /** What may still be written there without using the disk's reserve. */
  spareBytes?: () => number
  /** Whether `read` and `measure` work while a game has the home. */
  looksDuringPlay: boolean
  list: () => Promise<string[]>
  run: (run: HomeJobRun) => Promise<HomeJobResult>
  /** Deletes a home with its layers and copies. */
  remove: (home: string, signal: AbortSignal) => Promise<void>
}

/** Keeps the collected files of each tester's session as one piece. The portal never overlaps `put` and `retain`. */
export interface ResultStore {
  /** Replaces a session's content, and resolves when it is on the disk. It may open `content` more than once. */
  put: (session: string, content: () => AsyncIterable<Buffer>) => Promise<void>
  /** Resolves with false, without a call of `use`, if it does not have this content. */
  read: (range: ContentRange, use: (chunks: AsyncIterable<Buffer>) => Promise<void>) => Promise<boolean>
  /** Removes all other sessions, and returns those of `sessions` that it has. */
  retain: (sessions: readonly string[]) => Promise<string[]>
}

/** One JSON document. The portal never overlaps its calls, and reads again after a failed write. */
export interface DocumentStore {
  /** For messages: a path, or `Secret games/relay-portal-people`. */
  name: string
  /** Undefined only if it was never written. */
  read: () => Promise<string | undefined>
  /** Replaces it atomically. Rejects if somebody else has written it since our last read or write. */
  write: (text: string) => Promise<void>
}

/** Something that the host has to act on. */
export interface Warning {
  message: string
  hint: string
}

export interface DiskWarning extends Warning {
  /** Saves fail now, so players are warned too. */
  isFull?: boolean
}

export type RelayAddress = Omit<RelayClientOptions, 'sign' | 'clock'>

/** The synchronous functions are called often, and must be cheap and complete from the start. */
export interface Backend {
  /** All of them, also more than `MAX_GAMES`. Returns the same array until a game changes. */
  games: () => readonly Game[]
  /** Sentences for the host about games that could not be read. */
  problems: () => readonly string[]
  /** Set while the disk of the saved games is nearly full. */
  diskWarning?: () => DiskWarning | undefined
  /** The portal checks the content. */
  cover: (game: string) => Promise<Uint8Array | undefined>
  /** The names of all homes that exist, also those of rooms outside the library. */
  homes: () => Promise<string[]>
  homeJobs?: HomeJobs
  sandbox?: SandboxControls
  folders?: FolderControls
  programs?: ProgramControls
  installs?: InstallControls
  uploadedCovers?: CoverStore
  coverFetches?: CoverFetchControls
  people: DocumentStore
  /** A `wishList` with further fields. Writing it starts and ends rooms. */
  sessions: DocumentStore
  /** The records of testers' sessions. */
  results: DocumentStore
  resultStore?: ResultStore
  /** The token of a session's collector. Without it, files come only through `Portal.resultFiles`. */
  filesToken?: (session: string) => Promise<string>
  /** By the wish's `room`. A room is listed, also as `ended`, until its wish is gone and it has shut down. */
  rooms: () => ReadonlyMap<string, RoomStatus>
  /** Sessions at once: the default, and the most that the host may set. */
  capacity: () => { usual: number; most: number }
  /** The portal connects to each one, to watch its rooms and to receive its `/portal/` requests. It opens no port itself. */
  relays: () => readonly RelayAddress[]
  /** The address for friends, if the host's own browser may use another. */
  publicUrl?: () => string
  /** What people type into a Moonlight app, as a part of a sentence. */
  gatewayAddress?: () => string | undefined
  /** What stands before a room's name at the relays: `NAMESPACE.`, `HOME.` or nothing. */
  roomPrefix: string
  sign: Sign
  /** False while another portal may have taken over. Without it, this is the only one. */
  isLeader?: () => boolean
  /** Registers the portal's listener for changes of games, rooms, capacity and relays. */
  onChange: (listener: () => void) => void
}
