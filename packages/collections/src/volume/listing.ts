// SPDX-License-Identifier: Apache-2.0
// What a volume's scanner is asked, and what it answers. The scanner reads files that anybody may have written, so its
// answer holds only text, names of cores and paths inside the volume.

import * as v from 'valibot'
import { collectPaths, EMULATORS } from '../pc/manifests.ts'
import type { PcLaunch } from '../pc/pc-game.ts'
import type { PcChoice } from '../pc/pc-room.ts'
import { PROGRAM_KINDS } from '../pc/program.ts'
import { USUAL_SEATS } from '../roms/rom.ts'
import type { Content } from '../roms/samples.ts'

/** Twice a library's limit, so that the games which it offers can stay while others are added. */
export const MAX_LISTED = 10_000
/** The operator stores about 25 bytes for each of these games, in 1 MiB for a whole volume. */
export const MAX_INVENTORY = 25_000
/** The system of a PC game, whose path is its folder. */
export const PC_SYSTEM = 'PC'
/** Each costs a container in the pod that checks them. */
export const MAX_CLOSED_GROUPS = 4
export const MAX_PROBLEMS = 50
export const MAX_PROBLEM_CHARS = 500
/** A room takes 512 paths of 1,024 characters, with the mount point and a core. */
const [MAX_FILES, MAX_PATH_CHARS] = [500, 1_000]

/** What a game's rules depend on. All paths are relative to the volume's root. */
export interface GameFiles {
  path: string
  /** Further paths of the same file, through links. */
  aliases: string[]
  /** Such as `Game Boy`. */
  system: string
  /** All that the game reads: its folder if it needs that, ROM, discs, tracks, patches and BIOS files. */
  files: string[]
  /** By the name under which the core looks for it. */
  bios: Record<string, string>
  /** Further paths of its folder, discs and tracks, through links, and those that its lists name in vain. */
  targets?: string[] | undefined
  /** Other games that name one of its discs or tracks. */
  lists?: string[] | undefined
}

export type InventoryGame = GameFiles & Content

export interface VolumeRom extends GameFiles {
  title: string
  /** libretro's name of the system. */
  database: string
  /** Empty if none fits. */
  core: string
  /** The core comes from `coresPath`. */
  isExtraCore: boolean
  seats: number
  /** `seats` is only its system's default. */
  hasUnknownPlayers?: true | undefined
  needsKeyboard: boolean
  description?: string | undefined
  problem?: string | undefined
  /** Changes with the cover's file. */
  coverVersion?: string | undefined
  /** Set for a PC game. Without `launch` it cannot start, and `candidate` may be a program to choose. */
  pc?: { launch?: PcLaunch | undefined; candidate?: string | undefined; collect?: string[] | undefined } | undefined
}

/** Folders with the same owner, group and mode, which other users may not pass. */
export interface ClosedFolders {
  /** Owner, group and mode, for comparing. */
  rights: string
  /** The highest first. The volume's root is empty. */
  folders: string[]
  /** An entry of the first folder. */
  sample: string
  /** The paths of the games that mount something through one of them. */
  games: string[]
}

export interface VolumeListing {
  /** Without hidden ones. Playable ones come first. */
  roms: VolumeRom[]
  hiddenCount: number
  /** Those beyond MAX_LISTED. */
  unlistedCount: number
  /** Folders that may hold further ROMs. */
  unreadable: string[]
  /** The path of an override that hides or restricts something that is gone. It may be back under another name. */
  lostPath?: string | undefined
  /** The paths of such overrides that are there. */
  confirmedPaths: string[]
  /** Set if the request has `watched`. `games` includes hidden ones, and `missing` is a part of `watched`. */
  inventory?: { games: InventoryGame[]; missing: string[] } | undefined
  /** Set if the request has `programsPath`: the paths that must not be mounted, because they lead through a link. */
  linked?: string[] | undefined
  closed: ClosedFolders[]
  /** False if the volume changed during the scan, which may then have missed files. */
  isSettled: boolean
  problems: string[]
}

/** An administrator's choice for a game or a folder. `wine` and `proton` count from the volume's root. */
export interface Override extends Omit<PcChoice, 'umuRun'> {
  path: string
  hidden?: boolean | undefined
  title?: string | undefined
  seats?: number | undefined
  groups?: string[] | undefined
}

export interface ScanRequest {
  /** The collection's folder; empty = the whole volume. */
  path: string
  /** Empty = none. */
  coresPath: string
  /** The folder of PC games, inside `path`. Empty = none. */
  programsPath?: string | undefined
  /** The folders of PC games of the collections inside this one. */
  innerProgramsPaths?: string[] | undefined
  overrides: Override[]
  /** Asks for an inventory, and whether these paths still exist. */
  watched?: string[] | undefined
}

const text = (maxChars: number): v.GenericSchema<string> => v.pipe(v.string(), v.maxLength(maxChars))
const count = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(10 ** 9))
const path = v.pipe(
  v.string(),
  v.maxLength(MAX_PATH_CHARS, `a path has more than ${MAX_PATH_CHARS} characters`),
  v.regex(/^[^\p{Cc}\ufffd]*$/u, 'a file name has a control character, or is not UTF-8'),
  v.check((one) => one.split('/').every((name) => !['', '.', '..'].includes(name)), 'it needs more than its own files'),
)

/** A path from the volume's root that a pod can mount. */
export const mountablePath: v.GenericSchema<string> = path

/** These are only compared, and never mounted. */
const names = v.array(v.string())
const inventoryGame = v.object({
  path: v.string(),
  aliases: names,
  system: v.string(),
  files: names,
  bios: v.record(v.string(), v.string()),
  targets: v.optional(names),
  lists: v.optional(names),
  samples: v.array(text(16)),
  folderDigest: v.optional(text(16)),
  inode: v.optional(text(16)),
  inodes: v.optional(v.pipe(v.array(text(16)), v.maxLength(16))),
})

const pcLaunch = v.object({
  program: path,
  kind: v.picklist(PROGRAM_KINDS),
  bits: v.optional(v.picklist([32, 64])),
  arguments: v.pipe(v.array(text(1_024)), v.maxLength(32)),
  startFolder: v.union([v.literal(''), path]),
  unexecutable: v.pipe(v.array(path), v.maxLength(32)),
  language: v.optional(text(16)),
  emulator: v.optional(v.picklist(EMULATORS)),
})

export const volumeRom: v.GenericSchema<unknown, VolumeRom> = v.object({
  path,
  aliases: v.array(path),
  targets: v.optional(names),
  lists: v.optional(names),
  title: text(120),
  system: text(40),
  database: text(200),
  core: v.pipe(v.string(), v.regex(/^(\w[\w-]{0,63})?$/, "its core's file has an unusual name")),
  isExtraCore: v.boolean(),
  files: v.pipe(v.array(path), v.minLength(1), v.maxLength(MAX_FILES, `it has more than ${MAX_FILES} files`)),
  bios: v.record(path, path),
  seats: v.pipe(count, v.minValue(1), v.maxValue(USUAL_SEATS)),
  hasUnknownPlayers: v.optional(v.literal(true)),
  needsKeyboard: v.boolean(),
  description: v.optional(text(400)),
  problem: v.optional(text(MAX_PROBLEM_CHARS)),
  coverVersion: v.optional(text(16)),
  pc: v.optional(
    v.object({ launch: v.optional(pcLaunch), candidate: v.optional(path), collect: v.optional(collectPaths) }),
  ),
})

export const volumeListing: v.GenericSchema<unknown, VolumeListing> = v.object({
  roms: v.pipe(v.array(volumeRom), v.maxLength(MAX_LISTED)),
  hiddenCount: count,
  unlistedCount: count,
  unreadable: v.array(v.string()),
  lostPath: v.optional(v.string()),
  confirmedPaths: names,
  inventory: v.optional(
    v.object({ games: v.pipe(v.array(inventoryGame), v.maxLength(MAX_INVENTORY)), missing: names }),
  ),
  linked: v.optional(names),
  closed: v.pipe(
    v.array(v.object({ rights: text(40), folders: names, sample: path, games: names })),
    v.maxLength(MAX_CLOSED_GROUPS),
  ),
  isSettled: v.boolean(),
  problems: v.pipe(v.array(text(MAX_PROBLEM_CHARS)), v.maxLength(MAX_PROBLEMS)),
})

const optionalText = v.optional(v.string())

export const scanRequest: v.GenericSchema<unknown, ScanRequest> = v.object({
  path: v.string(),
  coresPath: v.string(),
  programsPath: optionalText,
  innerProgramsPaths: v.optional(names),
  overrides: v.array(
    v.object({
      path: v.string(),
      hidden: v.optional(v.boolean()),
      groups: v.optional(names),
      program: optionalText,
      startFolder: optionalText,
      arguments: v.optional(names),
      wine: optionalText,
      proton: optionalText,
    }),
  ),
  watched: v.optional(names),
})
