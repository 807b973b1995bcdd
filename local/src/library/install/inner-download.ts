// SPDX-License-Identifier: Apache-2.0
// Finds out whether an unpacked archive or disc is a game, or only holds its installer or another archive.

import { readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { installerKind, listPcPrograms } from '@nestri/collections'
import { isInstaller, kindOf } from './download-kind.ts'
import type { DownloadKind } from './download-kind.ts'
import { ARCHIVE_NAME, partsOf } from './downloads.ts'
import type { Download } from './downloads.ts'

const MAX_WRAPPERS = 4
const MAX_OPENED_FILES = 64
/** What comes with any download. */
const EXTRAS =
  /^(\..*|__MACOSX|\[BOOT\]|read.?me|licen[cs]e)$|\.(txt|nfo|diz|md|pdf|rtf|html?|url|ico|jpe?g|png|md5|sha\d*|sfv)$/i
const RUNTIME = /redist|^dx(web)?setup|^(dotnetfx|ndp\d|oalinst|physx|xnafx|instmsi|unins)/i
const SETUP_NAME = /setup|installer|redist|(^|[\W_])(install|autorun|patch|update)([\W_\d]|$)/i
/** Of several installers, the first pattern that matches exactly one chooses it. */
const PREFERENCES = [/^setup\.exe$/i, /^install\.exe$/i, /^(?!autorun|.*(patch|update|dlc))/i, /./]

export interface InnerOptions {
  isDisc: boolean
  /** A patch's files may be anything, so only an installer that is alone with its parts counts. */
  isPatch: boolean
}

/**
 * Undefined if the folder's files are the game or the patch itself.
 * @param root has no links that lead out
 * @throws with a sentence for the host if it has several installers
 */
export async function innerDownload(root: string, options: InnerOptions): Promise<Download | undefined> {
  const { folder, names, files } = await topOf(root)
  const found: { path: string; kind: DownloadKind }[] = []
  const mayCount = (name: string): boolean => /\.(exe|msi|sh)$/i.test(name) || ARCHIVE_NAME.test(name)
  for (const name of files.filter(mayCount).slice(0, MAX_OPENED_FILES)) {
    const path = join(folder, name)
    const kind = await innerKind(path, options)
    if (kind === undefined || kind === 'program') continue
    const parts = await partsOf(path, kind)
    const isAlone = names.length === 1 + parts.length
    // A patch may replace a game's own data.zip.
    if (isAlone && (!options.isPatch || isInstaller(kind) || kind === 'disc' || kind === 'gog'))
      return { kind, files: isInstaller(kind) ? [path, root] : [path, ...parts] }
    if (isInstaller(kind) && !RUNTIME.test(name)) found.push({ path, kind })
  }
  if (found.length === 0 || !(await needsInstaller(folder, found, options))) return undefined
  return chooseInstaller(found, root)
}

/** Games also ask for an administrator's rights. So in an archive, only a signature or a name marks an installer. */
async function innerKind(path: string, { isDisc }: InnerOptions): Promise<DownloadKind | undefined> {
  const kind = await kindOf(path)
  if (kind !== 'installer' || isDisc || SETUP_NAME.test(basename(path))) return kind
  return (await installerKind(path)) === 'installshield' ? kind : 'program'
}

function chooseInstaller(found: readonly { path: string; kind: DownloadKind }[], root: string): Download {
  const matches = PREFERENCES.map((pattern) => found.filter(({ path }) => pattern.test(basename(path))))
  const chosen = matches.find(({ length }) => length === 1)?.[0]
  if (chosen !== undefined) return { kind: chosen.kind, files: [chosen.path, root] }
  const list = found.map(({ path }) => basename(path)).join(', ')
  throw new Error(`it holds several installers; unpack it, and install them one after the other: ${list}`)
}

/** Many old games have a `setup.exe` that only changes their settings. */
async function needsInstaller(
  folder: string,
  installers: readonly { kind: DownloadKind }[],
  options: InnerOptions,
): Promise<boolean> {
  const { isDisc, isPatch } = options
  const isOfInstaller = (name: string): boolean => /^(autorun\.inf|data1\.(cab|hdr)|setup\.(ins|inx))$/i.test(name)
  const hasInstallerFiles = (await readdir(folder)).some(isOfInstaller)
  if (isPatch) return isDisc || hasInstallerFiles
  if (isDisc && (hasInstallerFiles || installers.some(({ kind }) => kind !== 'installer'))) return true
  for (const program of await listPcPrograms(folder))
    if (!isInstaller(await innerKind(join(folder, program), options))) return false
  return true
}

/** The first folder that has more than one other folder, and its entries without `EXTRAS`. */
async function topOf(folder: string, depth = 0): Promise<{ folder: string; names: string[]; files: string[] }> {
  const entries = (await readdir(folder, { withFileTypes: true })).filter(({ name }) => !EXTRAS.test(name))
  const [only] = entries
  if (entries.length === 1 && only?.isDirectory() && !only.name.includes('\uFFFD') && depth < MAX_WRAPPERS)
    return await topOf(join(folder, only.name), depth + 1)
  const files = entries.filter((entry) => entry.isFile() && !entry.name.includes('\uFFFD')).map(({ name }) => name)
  return { folder, names: entries.map(({ name }) => name), files: files.sort() }
}
