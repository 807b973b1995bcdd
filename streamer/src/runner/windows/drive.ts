// SPDX-License-Identifier: Apache-2.0
// Puts Windows and the installed game around a player's saves on drive C:, as links, and takes them out again (ADR 48).
// It runs with the game's own rights, so it need not distrust the home.

import fs from 'node:fs'
import { join } from 'node:path'

/** Larger files of an installer are data, not settings. */
const MAX_COPY_BYTES = 2 ** 20
/** Saves go there, so these folders are always the player's own. */
const OWN_FOLDERS = ['users', 'programdata']
/** Below `OWN_FOLDERS`: where an installer that needs no administrator may put a game. */
const PER_USER_PLACE = /^(programdata|users\/[^/]+\/(appdata\/[^/]+|documents|desktop))\/./
const PER_USER_PROGRAMS = /^users\/[^/]+\/appdata\/local\/programs\/./
const TEMPORARY = /^(windows|users\/[^/]+(\/appdata\/local)?)\/temp$/
/** The libraries of Windows that Visual C++, DirectX, OpenAL and the like replace. Copying all would take 1.4 GiB. */
const OF_RUNTIMES =
  /^windows\/sys(tem32|wow64)\/(msv|vc|ucrtbase|concrt|atl|mfc|d3dx|d3dcompiler|x3daudio|xact|xapo|xaudio|xinput|openal|msxml|ole(aut|pro)|stdole|asycfilt|comcat|gdiplus|riched|mscoree|fusion)[^/]*$/
/** Copies keep times only to this precision. */
const SAME_TIME_MS = 2

/** Each is a `drive_c`. */
export interface DriveSources {
  template: string
  /** What the game's installers have written. It lies in the game's folder, whose changes each player keeps. */
  setup: string | undefined
  /** Wine cannot overwrite a link's read-only target, so an installer gets copies of `OF_RUNTIMES`. */
  isInstalling: boolean
}

interface Source {
  name: string
  path: string
  isFolder: boolean
  isSetup: boolean
  /** It is, or lies in, the folder of a program that was installed for one user. */
  isOfProgram?: boolean
}

/** Adds what `drive` lacks. It replaces only Windows' own programs, and follows no link in `drive`. */
export function fillDrive(drive: string, sources: DriveSources): void {
  fs.mkdirSync(drive, { recursive: true })
  fillFolder(drive, '', topsOf(sources), sources.isInstalling)
}

/** Leaves only what the game has written. It can be interrupted, and the sources may have changed since `fillDrive`. */
export function clearDrive(drive: string, sources: DriveSources): void {
  clearFolder(drive, '', topsOf(sources))
}

function topsOf({ template, setup }: DriveSources): Source[] {
  const top = (path: string, isSetup: boolean): Source => ({ name: '', path, isFolder: true, isSetup })
  return [...(setup === undefined ? [] : [top(setup, true)]), top(template, false)]
}

/** @param place the folder's path on the drive, in lower case and with a final slash */
function fillFolder(folder: string, place: string, parents: readonly Source[], isInstalling: boolean): void {
  const own = new Map(list(folder).map((entry) => [entry.name.toLowerCase(), entry]))
  const isInProgram = parents.some(({ isOfProgram }) => isOfProgram)
  for (const [id, found] of childrenOf(parents)) {
    const [present, path] = [own.get(id), place + id]
    const sources = found.map((one) => ({ ...one, isOfProgram: isInProgram || isPerUserProgram(one, path) }))
    const [first] = sources
    if (first === undefined) continue
    const target = join(folder, present?.name ?? first.name)
    if (!first.isFolder) {
      if (makeRoom(present, target, path)) addFile(first, target, path, isInstalling)
    } else if (present === undefined && isWholeFolder(sources, path)) fs.symlinkSync(first.path, target)
    else if (present?.isDirectory() !== false) {
      if (present === undefined) fs.mkdirSync(target)
      fillFolder(target, `${path}/`, sources, isInstalling)
    }
  }
}

/** Returns whether the name is free. An earlier Wine or Proton may have left its own version of a library. */
function makeRoom(present: fs.Dirent | undefined, target: string, path: string): boolean {
  const isOutdated = present?.isFile() === true && isWindowsProgram(path)
  if (isOutdated) fs.unlinkSync(target)
  return present === undefined || isOutdated
}

/** One link stands for a game of any size. */
function isWholeFolder(sources: readonly Source[], path: string): boolean {
  return sources.every(({ isSetup, isOfProgram }) => isSetup && (isOfProgram || !isOwn(path)))
}

function isPerUserProgram({ isSetup, isFolder, path: folder }: Source, path: string): boolean {
  if (!isSetup || !isFolder || !PER_USER_PLACE.test(path)) return false
  return PER_USER_PROGRAMS.test(path) || list(folder).some(({ name }) => /\.exe$/i.test(name))
}

function addFile(source: Source, target: string, path: string, isInstalling: boolean): void {
  const mayChange = (isOwn(path) && !source.isOfProgram) || path.endsWith('.ini')
  const isSettings = mayChange && fs.statSync(source.path).size <= MAX_COPY_BYTES
  if (!isSettings && !(isInstalling && !source.isSetup && OF_RUNTIMES.test(path)))
    return fs.symlinkSync(source.path, target)
  // A torn copy would count as the player's.
  const draft = join(target, '..', '.nestri-draft')
  fs.rmSync(draft, { force: true })
  fs.copyFileSync(source.path, draft, fs.constants.COPYFILE_FICLONE)
  fs.chmodSync(draft, 0o644)
  const { atimeMs, mtimeMs } = fs.statSync(source.path)
  fs.utimesSync(draft, atimeMs / 1_000, mtimeMs / 1_000)
  fs.renameSync(draft, target)
}

function clearFolder(folder: string, place: string, parents: readonly Source[]): void {
  const children = childrenOf(parents)
  for (const entry of list(folder)) {
    const id = entry.name.toLowerCase()
    const [target, path, sources = []] = [join(folder, entry.name), place + id, children.get(id)]
    try {
      if (TEMPORARY.test(path)) fs.rmSync(target, { recursive: true })
      else if (entry.isDirectory()) {
        clearFolder(target, `${path}/`, sources)
        if (sources.length > 0) fs.rmdirSync(target)
      } else if (isOurs(entry, target, path, sources[0])) fs.unlinkSync(target)
    } catch {
      // It holds saves, or the game has made it unreadable.
    }
  }
}

/** Windows programs make no links. Proton's own are relative. */
function isOurs(entry: fs.Dirent, target: string, path: string, source: Source | undefined): boolean {
  if (entry.isSymbolicLink()) return fs.readlinkSync(target).startsWith('/')
  if (entry.name === '.nestri-draft') return true
  if (!entry.isFile() || source?.isFolder !== false) return false
  const [own, original] = [fs.statSync(target), fs.statSync(source.path)]
  if (own.size !== original.size || Math.abs(own.mtimeMs - original.mtimeMs) > SAME_TIME_MS) return false
  return isWindowsProgram(path) || fs.readFileSync(target).equals(fs.readFileSync(source.path))
}

function isOwn(path: string): boolean {
  return OWN_FOLDERS.includes(path.split('/')[0] ?? '')
}

function isWindowsProgram(path: string): boolean {
  return /^windows\/.*\.(dll|exe|sys|drv|acm|ocx|cpl|tlb)$/.test(path)
}

/** By the name in lower case, as Windows compares names. An installer's entry comes first, and hides one of another type. */
function childrenOf(parents: readonly Source[]): Map<string, Source[]> {
  const children = new Map<string, Source[]>()
  for (const { path: folder, isSetup } of parents.filter(({ isFolder }) => isFolder)) {
    for (const entry of list(folder)) {
      const [id, path] = [entry.name.toLowerCase(), join(folder, entry.name)]
      // A pod's mirror has links to folders too. Names that are not UTF-8 cannot be found again.
      const stats = isSetup ? fs.statSync(path, { throwIfNoEntry: false }) : entry
      if (stats === undefined) continue
      children.set(id, [
        ...(children.get(id) ?? []),
        { name: entry.name, path, isFolder: stats.isDirectory(), isSetup },
      ])
    }
  }
  return children
}

function list(folder: string): fs.Dirent[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true })
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return []
    throw error
  }
}
