// SPDX-License-Identifier: Apache-2.0
// Finds the host's archives and installers, and decides which files belong to one.

import { existsSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { basename, dirname, join, parse } from 'node:path'
import { installerKind, readProgram } from '@nestri/collections'
import type { ProgramList } from '@nestri/protocol/library'
import { isWithin } from '@nestri/runtime'
import type { LaunchConfig } from '../../config.ts'
import { findPrograms } from '../../discovery/programs.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import { objection } from '../../sandbox/shares.ts'
import { typedPath } from '../games/added-folders.ts'
import { folderProblem } from '../games/program-settings.ts'
import type { ProgramPlaces } from '../games/program-settings.ts'

const OTHER_ARCHIVE = /\.(7z|tar|tgz|tar\.(gz|bz2|xz|zst))$/i
const INSTALLER_NAME = /setup|install|patch|update|redist/i
/** A disc's installer reads any file of its folder. */
const OF_DISC = /^(setup|install|autorun)\.exe$/i

export interface Download {
  /** `gog` is a zip behind a script, and `program` any other installer for Windows. */
  kind: 'archive' | 'gog' | 'inno' | 'msi' | 'program'
  /** Real paths: the file itself, and then its parts or its disc's folder. */
  files: [string, ...string[]]
}

/** Real paths of Downloads, and of the folders of games. */
export async function downloadFolders({ homeFolder, env }: LaunchConfig, places: ProgramPlaces): Promise<string[]> {
  const file = join(env['XDG_CONFIG_HOME'] || join(homeFolder, '.config'), 'user-dirs.dirs')
  const named = /^XDG_DOWNLOAD_DIR="(.+)"/m.exec(await readFile(file, 'utf8').catch(() => ''))?.[1]
  const downloads = [named ?? [], '$HOME/Downloads']
    .flat()
    .map((folder) => realOrSame(folder.replace('$HOME', () => homeFolder)))
    .filter((folder) => existsSync(folder) && objection(folder, places) === undefined)
  return [...new Set([...downloads, ...places.gameFolders])]
}

/** Leaves out ROMs, and what a game may have written. */
export async function findDownloads(folders: string[], { trust }: ProgramPlaces): Promise<ProgramList> {
  return await findPrograms(
    folders,
    (folder) => /\/roms$/i.test(folder) || trust.trace(folder).writable !== undefined,
    {
      hasName: (name) => (/\.(zip|sh|exe|msi)$/i.test(name) || OTHER_ARCHIVE.test(name)) && !/^unins/i.test(name),
      hasContent: async (path) => {
        const kind = await kindOf(path)
        const isKnown = kind !== 'program' || INSTALLER_NAME.test(basename(path)) || (await installerKind(path))
        return kind !== undefined && Boolean(isKnown)
      },
    },
  )
}

/** @throws with a sentence for the host */
export async function readDownload(typed: string, folders: string[], places: ProgramPlaces): Promise<Download> {
  const { real: path, writable } = places.trust.trace(typedPath(typed, places))
  if (writable !== undefined) throw new Error(`a game can write ${writable}, so its files are not trusted`)
  if (!folders.some((folder) => isWithin(folder, path)))
    throw new Error(`${path} is not in ${folders.join(', ')}; move it there, or add its folder under Folders`)
  const reason = objection(path, places)
  if (reason !== undefined) throw new Error(`${path} cannot be used: ${reason}`)
  const kind = (await stat(path)).isFile() ? await kindOf(path) : undefined
  if (kind === undefined)
    throw new Error(`${path} is no zip, 7z or tar archive, no .sh from GOG, and no .exe or .msi for Windows`)
  if (kind === 'archive' || kind === 'gog') return { kind, files: [path] }
  const folder = dirname(path)
  const holdsOthers = /\/pc$/i.test(folder) || folders.some((one) => isWithin(folder, one))
  if (kind === 'program' && OF_DISC.test(basename(path)) && !holdsOthers && !folderProblem(folder, places))
    return { kind, files: [path, folder] }
  const stem = parse(path).name.toLowerCase()
  const isPart = (name: string): boolean =>
    (name.startsWith(stem) && /^([-.]\d+[a-z]?)?\.(bin|cab|\d{3})$/.test(name.slice(stem.length))) ||
    (kind === 'msi' && name.endsWith('.cab'))
  const entries = await readdir(folder, { withFileTypes: true })
  const parts = entries.filter((entry) => entry.isFile() && isPart(entry.name.toLowerCase()))
  return { kind, files: [path, ...parts.map(({ name }) => join(folder, name)).sort()] }
}

async function kindOf(path: string): Promise<Download['kind'] | undefined> {
  const kind = await installerKind(path)
  if (kind === 'zip' || OTHER_ARCHIVE.test(path)) return 'archive'
  if (kind === 'mojosetup') return 'gog'
  if (kind === 'inno' || (kind === 'msi' && /\.msi$/i.test(path))) return kind
  return (await readProgram(path))?.kind === 'windows' ? 'program' : undefined
}
