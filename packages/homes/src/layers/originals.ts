// SPDX-License-Identifier: Apache-2.0
// The records in a layer's store about its copies of the host's files. Neither a game nor an upload can write them.

import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { replaceFileSync } from '@nestri/runtime'
import * as v from 'valibot'
import { attempt } from '../files/problems.ts'
import type { LayerPlaces } from './file-pairs.ts'

const ORIGINALS = 'originals.json'
/** Exists from the start of a session until the last copy that it has made is gone. */
const UNSETTLED = 'unsettled.json'

/** One version of a file of the host. */
export interface Original {
  stamp: string
  bytes: number
  mode: number
  /** Empty if no copy of the saves can have the file. */
  hash: string
  /** The stamp with which the layer's file last had this content. */
  equal?: string | undefined
  /** The stamp with which it last had another content of this size. */
  different?: string | undefined
}

export interface KnownFile {
  /** Newest first. */
  versions: Original[]
  /** Set if the game needs the file with this mode. Each start then makes a new copy. */
  mode?: number | undefined
}

/** By the key of the pair. */
export type Originals = Map<string, KnownFile>

const originalSchema = v.object({
  stamp: v.string(),
  bytes: v.number(),
  mode: v.number(),
  hash: v.string(),
  equal: v.optional(v.string()),
  different: v.optional(v.string()),
})
const originalsSchema = v.array(v.tuple([v.string(), v.array(originalSchema), v.nullish(v.number())]))
const placesSchema = v.object({ folders: v.array(v.string()), covered: v.array(v.string()) })

/** A missing or damaged record is an empty one. */
export function readOriginals(store: string): Originals {
  const rows = read(join(store, ORIGINALS), originalsSchema) ?? []
  return new Map(rows.map(([key, versions, mode]) => [key, { versions, mode: mode ?? undefined }]))
}

export function writeOriginals(store: string, originals: Originals): void {
  const rows = [...originals].map(([key, { versions, mode }]) => [key, versions, mode])
  replaceFileSync(join(store, ORIGINALS), JSON.stringify(rows))
}

/** The places of the last session, if the layer may still have copies from it. */
export function readUnsettled(store: string): LayerPlaces | undefined {
  const places = read(join(store, UNSETTLED), placesSchema)
  return places && { ...places, store }
}

export function markUnsettled({ store, folders, covered }: LayerPlaces): void {
  replaceFileSync(join(store, UNSETTLED), JSON.stringify({ folders, covered }))
}

export function markSettled(store: string): void {
  rmSync(join(store, UNSETTLED), { force: true })
}

function read<T>(file: string, schema: v.GenericSchema<unknown, T>): T | undefined {
  return attempt(() => v.parse(schema, JSON.parse(readFileSync(file, 'utf8'))))
}
