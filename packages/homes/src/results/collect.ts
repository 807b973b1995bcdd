// SPDX-License-Identifier: Apache-2.0
// Reads the files that a game names in `spec.collect`, after it has stopped (ADR 73). The game has made all of them.

import fs from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { cleanFileName, formatBytes, RESULT_FILE_LIMITS, withCleanNames } from '@nestri/protocol/library'
import type { ResultOffer } from '@nestri/protocol/library'
import { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'
import { BESIDE_FOLDER } from '../files/rules.ts'
import { WINDOWS_GAMES_FOLDER } from '../windows/names.ts'
import { decode, encode, findFiles } from './find.ts'
import type { Found, Glob } from './find.ts'

/** A file without a zero byte in this much of its beginning and its end counts as text. */
const SAMPLE_BYTES = 4_096
const MAX_OPENED = 200
const MAX_NAMED = 2

type Limits = Record<'files' | 'sessionBytes' | 'textBytes', number>

export interface CollectOptions {
  /** As in `spec.collect`. The earlier ones come first at a limit, and of one path's files the newest. */
  paths: readonly string[]
  home: string
  /** What the game has written in its own folder is at `path` below the trusted `root`. Missing = it has only its home. */
  own?: { root: string; path: string } | undefined
  isWindows: boolean
  limits?: Limits
}

export interface Collected extends ResultOffer {
  content: Buffer
}

type Gap = 'link' | 'special' | 'unreadable' | 'large' | 'cut' | 'many' | 'unsearched'

interface Candidate extends Found {
  top: Folder
  name: string
}

/** Never rejects for what is in the folders, and holds at most the limit of a session in memory. */
export async function collectFiles(options: CollectOptions): Promise<Collected> {
  const { limits = RESULT_FILE_LIMITS } = options
  using stack = new DisposableStack()
  const gaps: { gap: Gap; name: string }[] = []
  const taken: { name: string; content: Buffer }[] = []
  let leftBytes = limits.sessionBytes
  let opened = 0
  for (const candidate of await findAll(options, stack, (name) => gaps.push({ gap: 'unsearched', name }))) {
    const { name, stats } = candidate
    const gap = gapOf(stats) ?? (taken.length >= limits.files || ++opened > MAX_OPENED ? 'many' : undefined)
    const read = gap ? { gap } : (attempt(() => readFile(candidate, leftBytes, limits)) ?? { gap: 'unreadable' })
    const isSized = read.gap === 'large' || read.gap === 'cut'
    if (read.gap) gaps.push({ gap: read.gap, name: isSized ? `${name} (${formatBytes(stats.size)})` : name })
    if (read.content === undefined) continue
    taken.push({ name, content: read.content })
    leftBytes -= read.content.length
    await setImmediate()
  }
  const note = noteOf(gaps, limits) || (taken.length === 0 ? 'The game wrote none of the files to collect.' : '')
  return {
    files: withCleanNames(taken).map(({ name, content }) => ({ name, bytes: content.length })),
    note: note.slice(0, RESULT_FILE_LIMITS.noteChars),
    content: Buffer.concat(taken.map(({ content }) => content)),
  }
}

/** Whether a path of `spec.collect` begins in the game's own folder. */
export function isInOwnFolder(path: string): boolean {
  return !/^(~|C:)\//i.test(path)
}

async function findAll(
  { paths, home, own, isWindows }: CollectOptions,
  stack: DisposableStack,
  onIncomplete: (path: string) => void,
): Promise<Candidate[]> {
  const homeTop = stack.use(attempt(() => Folder.at(home)))
  const ownRoot = stack.use(own && attempt(() => Folder.at(own.root)))
  const ownPath = encode(own?.path ?? '').split('/')
  const ownTop = stack.use(attempt(() => ownRoot?.open(...ownPath.filter(Boolean))))
  const candidates = new Map<string, Candidate>()
  for (const path of paths) {
    const isInOwn = own !== undefined && isInOwnFolder(path)
    const top = isInOwn ? ownTop : homeTop
    if (top === undefined) continue
    const glob = { parts: partsOf(path), ignoresCase: isWindows, ...(!isInOwn && { isHidden: isOurs }) }
    const { found, isComplete } = await findFiles(top, glob)
    if (!isComplete) onIncomplete(path)
    for (const one of found.sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs)) {
      const key = `${isInOwn} ${one.path.join('/')}`
      const name = cleanFileName(decode(one.path.at(-1) ?? ''))
      if (!candidates.has(key)) candidates.set(key, { ...one, top, name })
    }
  }
  return [...candidates.values()]
}

/** A tester's home has only one prefix. */
function partsOf(path: string): Glob['parts'] {
  const [first = '', ...rest] = path.split('/')
  if (isInOwnFolder(path)) return [first, ...rest]
  return first === '~' ? rest : [WINDOWS_GAMES_FOLDER, '*', 'drive_c', ...rest]
}

function isOurs(name: string): boolean {
  return name === BESIDE_FOLDER || name.startsWith('.nestri')
}

/** A second name may be that of somebody else's file. */
function gapOf(stats: fs.Stats): Gap | undefined {
  if (stats.isSymbolicLink() || (stats.isFile() && stats.nlink > 1)) return 'link'
  return stats.isFile() ? undefined : 'special'
}

/** Judges the open file again, because it may have been swapped or have grown since it was found. */
function readFile({ top, path }: Candidate, leftBytes: number, limits: Limits): { content?: Buffer; gap?: Gap } {
  using folder = top.open(...path.slice(0, -1))
  using file = folder.openFile(path.at(-1) ?? '')
  const { descriptor, stats } = file
  const gap = gapOf(stats)
  if (gap !== undefined) return { gap }
  const read = (bytes: number, start = Math.max(0, stats.size - bytes)): Buffer => {
    const buffer = Buffer.alloc(Math.min(bytes, stats.size))
    return buffer.subarray(0, fs.readSync(descriptor, buffer, 0, buffer.length, start))
  }
  const isText = !read(SAMPLE_BYTES, 0).includes(0) && !read(SAMPLE_BYTES).includes(0)
  const mostBytes = isText ? Math.min(leftBytes, limits.textBytes) : leftBytes
  if (stats.size <= mostBytes) return { content: read(stats.size) }
  return isText && mostBytes > 0 ? { content: read(mostBytes), gap: 'cut' } : { gap: 'large' }
}

function noteOf(gaps: readonly { gap: Gap; name: string }[], { files, sessionBytes }: Limits): string {
  const openings: Record<Gap, string> = {
    large: `Left out, because a session keeps at most ${formatBytes(sessionBytes)}`,
    many: `Left out, because a session keeps at most ${files} files`,
    cut: 'Only the end is kept of',
    link: 'Left out, because links are not followed',
    special: 'Left out, because only regular files are read',
    unreadable: 'Could not be read',
    unsearched: 'There were too many files or folders to search all of',
  }
  const sentences = Object.entries(openings).flatMap(([gap, opening]) => {
    const names = gaps.filter((one) => one.gap === gap).map(({ name }) => name)
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : ''
    return names.length === 0 ? [] : `${opening}: ${names.slice(0, MAX_NAMED).join(', ')}${more}.`
  })
  return sentences.join(' ')
}
