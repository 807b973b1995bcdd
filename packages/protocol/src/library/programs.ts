// SPDX-License-Identifier: Apache-2.0
// Downloaded games that a host adds, installs or sets up on the page, on one machine.

import * as v from 'valibot'

const MAX_PROGRAM_CHARS = 1_000
export const MAX_GAME_NAME_CHARS = 80

const line = v.pipe(
  v.string(),
  v.trim(),
  v.maxLength(MAX_PROGRAM_CHARS, `has more than ${MAX_PROGRAM_CHARS} characters`),
  v.regex(/^\P{Cc}*$/u, 'must be text without control characters'),
)
const path = v.pipe(line, v.nonEmpty('is empty'))

/** A missing optional field stays as it is, and an empty one goes back to its default. */
export const program = v.object({
  /** A Linux program or script, an AppImage or an `.exe`. */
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
  /** A zip, GOG's `.sh`, an `.exe` or an `.msi`. */
  path,
  /** Of a new game. */
  title: v.exactOptional(
    v.pipe(path, v.maxLength(MAX_GAME_NAME_CHARS, `has more than ${MAX_GAME_NAME_CHARS} characters`)),
  ),
  /** Instead of `title`: the game that gets this patch or runtime. */
  game: v.exactOptional(v.pipe(v.string(), v.maxLength(63))),
  /** Runs an Inno Setup file instead of unpacking it. */
  prefersStream: v.exactOptional(v.boolean()),
  /** For an installer that is run. */
  hasInternet: v.exactOptional(v.boolean()),
})
export type InstallRequest = v.InferOutput<typeof installRequest>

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
  /** `waiting`: for the sessions of the patched game to end. */
  step: 'unpacking' | 'ready' | 'running' | 'waiting' | 'storing' | 'done' | 'failed'
  /** Of unpacking, once its size is known. */
  percent?: number
  /** Why it has failed, or in the step `ready`, why it was not unpacked. */
  problem?: string
  /** What the installer's sandbox gets. */
  sandbox?: { folders: string[]; hasInternet: boolean }
  /** The id of the resulting game. */
  game?: string
}
