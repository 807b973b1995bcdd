// SPDX-License-Identifier: Apache-2.0
// Tells pressure-vessel, the sandbox of Steam and umu, which folders of the room its games need. It has its own /run and
// shares only a few well-known folders, so gamepads, their preload library and the game library would be missing.

import { readdirSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'

type Variables = Readonly<Record<string, string>>

const WRITABLE = 'PRESSURE_VESSEL_FILESYSTEMS_RW'
const READ_ONLY = 'PRESSURE_VESSEL_FILESYSTEMS_RO'

export interface SharedFolders {
  writable: readonly string[]
  readOnly: readonly string[]
}

/**
 * The folders to share. They keep their paths in the sandbox, because the preload library knows gamepads by path.
 * @param gamepads the variables that show the room's gamepads to a game
 * @param others further folders to share; empty ones are left out. A read-only mount stays read-only
 */
export function sharedFolders(gamepads: Variables, others: readonly string[]): SharedFolders {
  const { NESTRI_PADS: pads = '', LD_PRELOAD: preload } = gamepads
  // The preload library is in the gamepads' folder, but only as links if that is mounted with noexec.
  const links = preload?.split('/$LIB')[0]
  return {
    writable: [pads, ...others].filter((folder) => folder !== ''),
    readOnly: links === undefined ? [] : [...linkedFolders(links)],
  }
}

/** `game` with the folders added to those that the room's owner shares. Pure. */
export function withSharedFolders(game: Variables, { writable, readOnly }: SharedFolders): Record<string, string> {
  const variable = (name: string, folders: readonly string[]): Variables => {
    const all = new Set([...(game[name]?.split(':') ?? []), ...folders].filter((folder) => folder !== ''))
    return all.size === 0 ? {} : { [name]: [...all].join(':') }
  }
  return { ...game, ...variable(WRITABLE, writable), ...variable(READ_ONLY, readOnly) }
}

/** The folders into which the symbolic links below `folder` point. */
function linkedFolders(folder: string): Set<string> {
  const links = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isSymbolicLink())
  return new Set(links.map(({ parentPath, name }) => dirname(realpathSync(join(parentPath, name)))))
}
