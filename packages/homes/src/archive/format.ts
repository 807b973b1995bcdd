// SPDX-License-Identifier: Apache-2.0
// A download is a .tar.gz with the regular files below `home/` and `layers/`, and a list. The list has what repacking would
// lose: links, overlayfs's markers, modes, times and odd names. Pure.

import { isUtf8 } from 'node:buffer'
import * as v from 'valibot'
import { BESIDE_FOLDER, UPLOADS_FOLDER } from '../files/rules.ts'
import { snapshotSchema } from '../files/snapshot.ts'
import type { Snapshot } from '../files/snapshot.ts'

export const LIST_FILE = 'nestri-saved-games.json'
/** What file managers add. */
export const CLUTTER: RegExp = /(^|\/)(__MACOSX(\/|$)|(\._[^/]*|\.DS_Store|Thumbs\.db|desktop\.ini)$)/
/** Finds the game's id in a path that has one. */
export const GAME_IN_PATH: RegExp = new RegExp(
  `(?<=^layers/|^home/\\${BESIDE_FOLDER}/|^home/\\${UPLOADS_FOLDER}/)[^/]+`,
)

export type Titles = [id: string, title: string][]

export interface ArchiveList {
  version: 1
  titles: Titles
  snapshot: Snapshot
}

export const listSchema: v.GenericSchema<unknown, ArchiveList> = v.object({
  version: v.literal(1),
  titles: v.array(v.tuple([v.string(), v.string()])),
  snapshot: snapshotSchema,
})

/** A file's name in the archive. Bytes that are not UTF-8, or that Windows refuses, become `%XX`. */
export function portableName(path: string): string {
  const odd = isUtf8(Buffer.from(path, 'latin1')) ? /[^ -\xff]|[%\\:*?"<>|]/g : /[^ -~]|[%\\:*?"<>|]/g
  return withEscapedEnds(Buffer.from(path.replace(odd, escapeByte), 'latin1').toString())
}

/** Windows drops the dots and spaces that end a name. Earlier releases did not escape them. */
export function withEscapedEnds(name: string): string {
  return name.replace(/[. ](?=\/|$)/g, escapeByte)
}

function escapeByte(byte: string): string {
  return `%${Buffer.from(byte, 'latin1').toString('hex')}`
}

/** A member's name without empty steps. Some Windows programs separate them by backslashes. */
export function plainName(path: string): string {
  return path
    .split(/[/\\]/)
    .filter((name) => name !== '' && name !== '.')
    .join('/')
}
