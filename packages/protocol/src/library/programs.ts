// SPDX-License-Identifier: Apache-2.0
// Downloaded games that a host adds, installs or sets up on the page, on one machine.

import * as v from 'valibot'
import { LANGUAGES } from './languages.ts'

const MAX_PROGRAM_CHARS = 1_000
export const MAX_GAME_NAME_CHARS = 80

const line = v.pipe(
  v.string(),
  v.trim(),
  v.maxLength(MAX_PROGRAM_CHARS, `has more than ${MAX_PROGRAM_CHARS} characters`),
  v.regex(/^\P{Cc}*$/u, 'must be text without control characters'),
)
const path = v.pipe(line, v.nonEmpty('is empty'))
const CODES = LANGUAGES.map(({ code }) => code)
/** The code of one of `LANGUAGES`. Empty chooses none. */
const language = v.picklist(['', ...CODES], `must be one of ${CODES.join(', ')}`)

/** A missing optional field stays as it is, and an empty one goes back to its default. */
export const program = v.object({
  /** A Linux program or script, an AppImage, an `.exe` or a `.bat`. */
  path,
  /** Spaces separate them, and quotes keep them together. No shell reads them. */
  arguments: line,
  /** All that an added game sees. Other games cannot change theirs. */
  folder: v.exactOptional(line),
  /** Inside the game's folder. By default, that of the program. */
  startFolder: v.exactOptional(line),
  /** `NAME=VALUE`, separated and quoted as arguments are. */
  variables: v.exactOptional(line),
  /** Whether the game is stopped while it has no players. */
  pauses: v.exactOptional(v.boolean()),
  /** The folder of the host's own Wine or Proton. */
  wine: v.exactOptional(line),
  language: v.exactOptional(language),
})
export type Program = v.InferOutput<typeof program>

export interface ProgramList {
  /** The library's folder, and those that the host has added. */
  folders: string[]
  paths: string[]
  /** False if the search has stopped at a limit. */
  isComplete: boolean
}

export interface ProgramFacts {
  /** What the game would see. Empty = only the program. */
  folder: string
  /** It is for `install`. */
  isInstaller: boolean
}

export const installRequest = v.object({
  /** An archive, a disc image, GOG's `.sh`, an installer for Windows, or a game that is one program. */
  path,
  /** Of a new game. */
  title: v.exactOptional(
    v.pipe(path, v.maxLength(MAX_GAME_NAME_CHARS, `has more than ${MAX_GAME_NAME_CHARS} characters`)),
  ),
  /** Instead of `title`: the game that gets this patch or runtime. */
  game: v.exactOptional(v.pipe(v.string(), v.maxLength(63))),
  /** With `game`: installs it again. The result replaces its folder after `confirm-install`. */
  replaces: v.exactOptional(v.boolean()),
  /** By default, that of `game`. */
  language: v.exactOptional(language),
  /** Shows the wizard of an Inno Setup file, and takes any other `.exe` for an installer. */
  prefersStream: v.exactOptional(v.boolean()),
  /** For an installer that is run. */
  hasInternet: v.exactOptional(v.boolean()),
})
export type InstallRequest = v.InferOutput<typeof installRequest>

/** Without `program`, it lets a new installation replace the game's folder. With one of `newPrograms`, the game starts that. */
export const installConfirmation = v.object({ id: v.pipe(v.string(), v.maxLength(63)), program: v.exactOptional(path) })
export type InstallConfirmation = v.InferOutput<typeof installConfirmation>

export interface InstallerList extends ProgramList {
  /** The games that can get a patch. */
  games: string[]
}

/** Starts the id of an installation. */
export const INSTALL_PREFIX = 'install-'

/** The library's one installation. It stays listed after its end, until `end-install` or the next one. */
export interface InstallView {
  /** In the step `ready`, its `person` starts the installer by playing the game with this id. */
  id: string
  person: string
  title: string
  path: string
  isPatch: boolean
  /** `confirming`: it is complete, and may replace the game. `waiting`: for the sessions of the changed game to end. */
  step: 'unpacking' | 'ready' | 'running' | 'confirming' | 'waiting' | 'storing' | 'done' | 'failed'
  /** Of unpacking, once its size is known. */
  percent?: number
  /** Why it has failed, or in the step `ready`, why it did not install by itself. */
  problem?: string
  /** In the steps `ready` and `running`: the installer needs nobody, and starts when its `person` has no session. */
  isUnattended?: boolean
  /** The installer has opened a window, so it may be waiting for an answer. */
  hasWindow?: boolean
  /** In the step `ready`: the folder of Windows in which the patched game lies. */
  windowsFolder?: string
  /** In the steps `confirming` and `done`: sentences about what the result may lack. */
  warnings?: string[]
  /** In the step `done`: the programs that a patch has added, while the game still starts its old one. */
  newPrograms?: string[]
  /** What the installer's sandbox gets. */
  sandbox?: { folders: string[]; hasInternet: boolean }
  /** The id of the resulting game. */
  game?: string
}
