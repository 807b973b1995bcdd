// SPDX-License-Identifier: Apache-2.0
// Finds the host's archives and installers, and decides which files belong to one.

import { existsSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { InstallRequest, ProgramList } from '@nestri/protocol/library'
import { isWithin } from '@nestri/runtime'
import type { LaunchConfig } from '../../config.ts'
import { findPrograms } from '../../discovery/programs.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import { objection } from '../../sandbox/shares.ts'
import { typedPath } from '../games/added-folders.ts'
import { folderProblem } from '../games/program-settings.ts'
import type { ProgramPlaces } from '../games/program-settings.ts'
import { formatProblem, isInstaller, kindOf } from './download-kind.ts'
import type { DownloadKind } from './download-kind.ts'

/** Games have data files in these formats too, so a search goes by the name first. */
export const ARCHIVE_NAME: RegExp = /\.((zip|7z)(\.001)?|rar|iso|tar|t[gx]z|tbz2?|tar\.(gz|bz2|xz|zst))$/i
const PROGRAM_NAME = /\.(sh|exe|msi|appimage|x86(_64)?)$/i
/** Uninstallers, and the further volumes of a RAR archive. */
const NO_DOWNLOAD = /^unins|\.part(?!0*1\.)\d+\.rar$/i
/** Of a download's name: the extension, with the number of its first volume. */
const EXTENSION = /(\.part0*1\.rar|(\.\w+)?\.001|\.\w+)$/i
/** What follows the common stem in the name of a further part. Godot's programs have a .pck. */
const PART = /^(([-.]\d+[a-z]?)?\.(bin|cab)|(\.\w+)?\.\d{3}|\.part\d+\.rar|\.[rz]\d\d|\.pck)$/
/** A disc's installer reads any file of its folder. */
const OF_DISC = /^(setup|install|autorun)\.exe$/i

export interface Download {
  kind: DownloadKind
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
export async function findDownloads(folders: string[], { trust, gameFolders }: ProgramPlaces): Promise<ProgramList> {
  // Programs elsewhere belong to the files around them.
  const liesAlone = (path: string): boolean =>
    /\/pc$/i.test(dirname(path)) || (folders.includes(dirname(path)) && !gameFolders.includes(dirname(path)))
  return await findPrograms(
    folders,
    (folder) => /\/roms$/i.test(folder) || trust.trace(folder).writable !== undefined,
    {
      hasName: (name) => (ARCHIVE_NAME.test(name) || PROGRAM_NAME.test(name)) && !NO_DOWNLOAD.test(name),
      hasContent: async (path) => {
        const kind = await kindOf(path)
        return kind === 'program' ? liesAlone(path) : kind !== undefined
      },
    },
  )
}

/** @throws with a sentence for the host */
export async function readDownload(
  request: InstallRequest,
  folders: string[],
  places: ProgramPlaces,
): Promise<Download> {
  const { real: path, writable } = places.trust.trace(typedPath(request.path, places))
  if (writable !== undefined) throw new Error(`a game can write ${writable}, so its files are not trusted`)
  if (!folders.some((folder) => isWithin(folder, path)))
    throw new Error(`${path} is not in ${folders.join(', ')}; move it there, or add its folder under Folders`)
  const reason = objection(path, places)
  if (reason !== undefined) throw new Error(`${path} cannot be used: ${reason}`)
  if (!(await stat(path)).isFile()) throw new Error(`${path} is not a file; a game's folder belongs in the folder pc`)
  const kind = await kindFor(path, request)
  const folder = dirname(path)
  const holdsOthers = /\/pc$/i.test(folder) || folders.some((one) => isWithin(folder, one))
  if (isInstaller(kind) && OF_DISC.test(basename(path)) && !holdsOthers && !folderProblem(folder, places))
    return { kind, files: [path, folder] }
  const parts = await partsOf(path, kind)
  const isWholeGame = kind === 'program' && (request.title !== undefined || request.replaces === true)
  if (isWholeGame && !holdsOthers && (await readdir(folder)).length > 1 + parts.length)
    throw new Error(`${path} may need the files beside it; move its whole folder into the folder pc`)
  return { kind, files: [path, ...parts] }
}

/** The paths of the files beside a download that belong to it. */
export async function partsOf(path: string, kind: DownloadKind): Promise<string[]> {
  const stem = basename(path).replace(EXTENSION, '').toLowerCase()
  const isPart = (name: string): boolean =>
    (name.startsWith(stem) && PART.test(name.slice(stem.length))) || (kind === 'msi' && name.endsWith('.cab'))
  const entries = await readdir(dirname(path), { withFileTypes: true })
  return entries
    .filter((entry) => entry.isFile() && entry.name !== basename(path) && isPart(entry.name.toLowerCase()))
    .map(({ name }) => join(dirname(path), name))
    .sort()
}

async function kindFor(path: string, { prefersStream }: InstallRequest): Promise<DownloadKind> {
  const kind = await kindOf(path)
  if (kind === undefined) throw new Error(await formatProblem(path))
  return kind === 'program' && prefersStream === true && /\.exe$/i.test(path) ? 'installer' : kind
}
