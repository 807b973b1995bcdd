// SPDX-License-Identifier: Apache-2.0
// The file `folders` of a layer's store, which says where the game was at its last start. It has a line for each folder,
// and lines `NAME PATH`, which earlier releases ignore.

import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { isWithin, replaceFile } from '@nestri/runtime'
import type { GameLocation } from './layer-moves.ts'

/** Stands for a folder of the host while saves move, because a folder cannot be renamed into itself. */
export const PARKING = '/.nestri-moving'
const FIELDS = ['program', 'guessedFrom', 'parkedFor'] as const

export interface LayerRecord extends GameLocation {
  /** The folder to which the files in `PARKING` belong. */
  parkedFor?: string | undefined
}

/** Leaves out invalid lines. A new store has no folders. */
export async function readLayerRecord(store: string): Promise<LayerRecord> {
  const lines = (await textOf(store)).split('\n')
  const record: LayerRecord = { folders: lines.filter(isPlainPath) }
  for (const name of FIELDS)
    record[name] = lines
      .flatMap((line) => (line.startsWith(`${name} `) ? line.slice(name.length + 1) : []))
      .find(isPlainPath)
  return record
}

/** Writes only if the record has changed. */
export async function writeLayerRecord(store: string, record: LayerRecord): Promise<void> {
  const fields = FIELDS.flatMap((name) => (record[name] === undefined ? [] : `${name} ${record[name]}`))
  const text = [...record.folders, ...fields].join('\n')
  if (text !== (await textOf(store))) await replaceFile(join(store, 'folders'), text)
}

async function textOf(store: string): Promise<string> {
  const file = join(store, 'folders')
  return existsSync(file) ? await readFile(file, 'utf8') : ''
}

/** The record may come from an upload, and `..` in it would move a folder of the host into the layer. */
function isPlainPath(path: string): boolean {
  return path === resolve(path) && path !== '/' && !path.includes('\0') && !isWithin(PARKING, path)
}
