// SPDX-License-Identifier: Apache-2.0
// Turns an uploaded archive into the saves that a home should have. It may have been edited and repacked, and may come from
// another library.

import { basename, parse } from 'node:path'
import { HIGHEST_SAVES_LIMITS, isRomSave } from '@nestri/protocol/library'
import type { Store } from '../copies/store.ts'
import { refusal } from '../files/problems.ts'
import { asLayerPath, isRecord } from '../files/rules.ts'
import { checkLimits, checkSnapshot, filesOf, MAX_DEPTH, shown, totalBytes, withParents } from '../files/snapshot.ts'
import type { Entry, FileEntry, Omitted, Snapshot } from '../files/snapshot.ts'
import type { Tree } from '../files/tree.ts'
import { nameList, sentence } from '../saves/summary.ts'
import { CLUTTER, GAME_IN_PATH, LIST_FILE, listSchema } from './format.ts'
import type { ArchiveList, Titles } from './format.ts'
import { readMembers } from './members.ts'
import type { Member, Members } from './members.ts'
import { decoded, pathsOf } from './names.ts'

const MAX_NOTES = 10
const MAX_TITLE_CHARS = 200

/**
 * Adds the archive's contents to the store, and leaves the home as it is.
 * @param titles of this library's games
 * @throws {NestriError} with what is wrong with the archive
 */
export async function unpack(
  file: string,
  tree: Tree,
  store: Store,
  titles: Titles,
): Promise<{ snapshot: Snapshot; notes: string[] }> {
  const members = await readMembers(file, tree, store)
  const stored = members.get(listNameIn(members))
  if (stored === undefined || !('hash' in stored))
    throw refusal(`the archive has no ${LIST_FILE}, so it is not a download of saved games`)
  const list = store.load(stored.hash, listSchema)
  if (list === undefined) throw refusal(`${LIST_FILE} is damaged, or from a newer release`)
  checkLimits(list.snapshot.entries.length, 0, HIGHEST_SAVES_LIMITS)
  checkSnapshot(list.snapshot)
  const inside = unwrapped(decoded(members, list.snapshot))
  const { paths, guessed } = pathsOf(inside, list.snapshot)
  const entries = withParents(entriesOf(inside, paths, list.snapshot))
  checkLimits(entries.length, totalBytes(entries), tree.limits)
  const absent = absentFiles(new Set(paths.values()), list.snapshot)
  const ids = matchGames(list, titles)
  // A stamp says nothing about the files of another home.
  const moved = <T extends { path: string }>(items: T[]): T[] =>
    items.map((item) => ({ ...item, stamp: '', path: item.path.replace(GAME_IN_PATH, (id) => ids.get(id) ?? id) }))
  const layered = new Set(
    filesOf(entries)
      .filter(({ path }) => !isRecord(path))
      .flatMap(({ path }) => /^layers\/([^/]+)\/files\//.exec(asLayerPath(path))?.[1] ?? []),
  )
  const notes = [...layered]
    .filter((id) => !ids.has(id))
    .slice(0, MAX_NOTES)
    .map((id) => (list.titles.find(([other]) => other === id)?.[1] ?? id).slice(0, MAX_TITLE_CHARS))
    .map((title) => `What ${title} saved beside its own files is not used: you have no game of that title here.`)
  notes.push(
    ...absent.notes,
    ...sentence('Found under another name, and given its old one', nameList(guessed.map(shown))),
  )
  return {
    snapshot: { ...list.snapshot, entries: moved(entries), leftOut: moved([...list.snapshot.leftOut, ...absent.gaps]) },
    notes,
  }
}

function listNameIn(members: Members): string {
  return [...members.keys()].filter((name) => basename(name) === LIST_FILE).sort((a, b) => a.length - b.length)[0] ?? ''
}

/** The members by their names from the list's folder on. */
function unwrapped(members: Members): Members {
  const listName = listNameIn(members)
  const wrapper = listName.slice(0, -LIST_FILE.length)
  const inside: Members = new Map()
  for (const [whole, member] of members) {
    const name = whole.startsWith(wrapper) ? whole.slice(wrapper.length) : ''
    if (name.split('/').length > MAX_DEPTH) throw refusal('the folders in the archive are nested too deeply')
    if (/^(home|layers)\//.test(name)) inside.set(name, member)
    else if (whole !== listName && !CLUTTER.test(whole))
      throw refusal(`${whole} is outside the archive's folders home and layers`)
  }
  return inside
}

/** A listed file that is absent was deleted on purpose, unless all hidden ones are: `home/*` does not match them. */
function absentFiles(paths: ReadonlySet<string>, listed: Snapshot): { gaps: Omitted[]; notes: string[] } {
  const isHidden = (path: string): boolean => path.startsWith('home/.') && !CLUTTER.test(path)
  const absent = filesOf(listed.entries)
    .map(({ path }) => path)
    .filter((path) => !paths.has(path))
  const hidden = [...paths].some(isHidden) ? [] : absent.filter(isHidden)
  const notes = sentence('The archive lacks files that its download had', nameList(absent.map(shown)))
  if (hidden.length > 0) notes.push('Pack the folder home itself, so that its hidden folders are included.')
  return { gaps: hidden.map((path) => ({ path, reason: 'unreadable', isFolder: false, isMissing: true })), notes }
}

function entriesOf(members: Members, paths: ReadonlyMap<string, string>, listed: Snapshot): Entry[] {
  const known = new Map(filesOf(listed.entries).map((file) => [file.path, file]))
  const found = new Map<string, Entry>(
    listed.entries.filter(({ type }) => type !== 'file').map((entry) => [entry.path, entry]),
  )
  /** They hold the battery saves from before somebody edited the archive. */
  const staleStates = new Set<string>()
  for (const [name, member] of members) {
    const path = paths.get(name)
    const original = known.get(path ?? '')
    if (original === undefined && CLUTTER.test(name)) continue
    if (path === undefined) throw refusal(`the archive has ${name} twice, in different spellings`)
    const entry = entryOf(path, member, original)
    found.set(entry.path, entry)
    if (entry !== original && isRomSave(name))
      staleStates.add(`${romFolderOf(entry.path)}/${parse(entry.path).name}.state.auto`)
  }
  const entries = [...found.values()].filter(({ path }) => !staleStates.has(`${romFolderOf(path)}/${basename(path)}`))
  if (filesOf(entries).every(({ path }) => isRecord(path))) throw refusal('the archive has no saved games')
  return entries
}

/** Tells two systems' ROMs of one name apart. Empty if RetroArch does not sort its saves in the usual place. */
function romFolderOf(path: string): string {
  return /\/retroarch\/(?:saves|states)\/([^/]+)\//.exec(path)?.[1] ?? ''
}

/** Returns `original` itself if the file is unchanged. */
function entryOf(path: string, member: Member, original: FileEntry | undefined): Entry {
  if ('target' in member) return { type: 'link', path, target: Buffer.from(member.target).toString('latin1') }
  if (original?.hash === member.hash) return original
  return {
    type: 'file',
    path,
    hash: member.hash,
    bytes: member.bytes,
    mode: original?.mode ?? 0o600,
    mtimeMs: Date.now(),
    stamp: '',
  }
}

/** This library's ids by the archive's: the same id, or else the only game of the same title. */
function matchGames({ titles: theirs, snapshot }: ArchiveList, ours: Titles): Map<string, string> {
  const ids = new Map(ours.map(([id]) => [id, id]))
  const taken = new Set([...snapshot.entries, ...snapshot.leftOut].map(({ path }) => GAME_IN_PATH.exec(path)?.[0]))
  const byTitle = Map.groupBy(ours, ([, title]) => title.toLowerCase())
  for (const [id, title] of theirs) {
    const [match, second] = byTitle.get(title.toLowerCase()) ?? []
    if (ids.has(id) || match === undefined || second !== undefined || taken.has(match[0])) continue
    ids.set(id, match[0])
    taken.add(match[0])
  }
  return ids
}
