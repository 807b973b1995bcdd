// SPDX-License-Identifier: Apache-2.0
// The one check of a backup, used after writing it, before replacing it and before restoring it. It reads every byte,
// and compares each home with the count of its source. Backups of 0.2.0 and earlier have no counts.

import { pipeline } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { createGunzip } from 'node:zlib'
import * as v from 'valibot'
import { addMember, parseCount, parseUnread, parseUse, partName, requireCounts, shownPart } from './counts.ts'
import type { Counts, HomeUse } from './counts.ts'
import { checkHeader } from './header.ts'
import type { BackupHeader } from './header.ts'
import { damaged, gzipProblem, membersOf, shownPath } from './members.ts'
import type { Member } from './members.ts'

/** Large chunks need fewer turns of zlib's thread. */
export const CHUNK_BYTES: number = 128 * 1024
/** The last member of a cluster's backup. */
export const MANIFEST_FILE = 'backup.json'
/** Several times what an API server stores. */
const MAX_DOCUMENT_BYTES = 16 * 1024 ** 2
const DOCUMENT = /^(backup\.json|objects\/.*\.json|library\/(people|found|results)\.json|moonlight\/[^/]+)$/
/** Linux's PATH_MAX. tar can read a longer path folder by folder, but it cannot create one. */
export const PATH_MAX_BYTES = 4096
const LEADS_OUT = /^\/|(^|\/)\.\.(\/|$)/

const names = v.array(v.string())
const manifestSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ unread: names, inUse: v.optional(names, []), parts: v.optional(names, []) }),
)

export interface Inventory extends BackupHeader {
  /** What the archive has of each part. */
  parts: Counts
  /** The parts that 0.2.0 has cut short, each with the file at which it ends. They cannot be restored. */
  cut: Map<string, string>
  /** The parts that have files which `isTooDeep` to restore. */
  tooDeep: Set<string>
  /** By part: how many of its files and folders the backup could not read. */
  unreadFiles: Map<string, number>
  /** The claims that the backup could not read. */
  unread: string[]
  /** The claims that a game had open during the backup. */
  inUse: string[]
  /** The same for the homes of one machine. Releases before 0.5.0 did not record them. */
  uses: HomeUse[]
  /** Objects, accounts and keys, by their paths. Undefined for one that is a link, or too large. */
  documents: Map<string, Buffer | undefined>
}

export interface InspectOptions {
  /** Called before any member is read. It may throw. */
  admit?: (header: BackupHeader) => void
  /** Called for each member. It may throw. */
  visit?: (member: Member) => void
  /** Gets the uncompressed bytes once the header is admitted, and passes them on. */
  through?: (chunks: AsyncIterable<Buffer>) => AsyncIterable<Buffer>
}

/** The reader of the result gets the errors. */
export function gunzipped(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  return pipeline(chunks, createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined)
}

/**
 * Reads a whole backup, and returns what it has.
 * @throws with the reason if it is damaged, newer or no backup
 */
export async function inspectBackup(chunks: AsyncIterable<Buffer>, options: InspectOptions = {}): Promise<Inventory> {
  const { admit, visit, through = (same) => same } = options
  const inventory: Inventory = {
    sizes: new Map(),
    isCluster: false,
    isCounted: false,
    parts: new Map(),
    cut: new Map(),
    tooDeep: new Set(),
    unreadFiles: new Map(),
    unread: [],
    inUse: [],
    uses: [],
    documents: new Map(),
  }
  const counted: Counts = new Map()
  const checked = checkHeader((header) => {
    admit?.(header)
    Object.assign(inventory, header)
  })
  const members = membersOf(through(checked(gunzipped(chunks))), {
    mayBeCut: () => inventory.isCluster && !inventory.isCounted,
    onComment: (comment) => {
      const found = parseCount(comment)
      if (found !== undefined) counted.set(found.part, found.count)
      const lacking = parseUnread(comment)
      if (lacking !== undefined) inventory.unreadFiles.set(lacking.part, lacking.unread)
      const use = parseUse(comment)
      if (use !== undefined) inventory.uses.push(use)
    },
  })
  try {
    for await (const member of members) {
      note(inventory, member)
      visit?.(member)
      if (DOCUMENT.test(member.path) && member.type !== 'Directory')
        inventory.documents.set(member.path, await contentOf(member))
    }
  } catch (error) {
    throw gzipProblem(error) ?? error
  }
  if (inventory.isCluster) readManifest(inventory)
  if (inventory.isCounted) requireCounts(inventory.parts, counted)
  return inventory
}

function note({ parts, cut, tooDeep, isCluster }: Inventory, member: Member): void {
  const { path, original = path, type } = member
  if (LEADS_OUT.test(path) || LEADS_OUT.test(original))
    throw new Error(`its ${shownPath(path)} leads out of its folder, which nestri backup never writes`)
  const name = partName(path)
  // A stray file beside the homes is no home.
  const part = name === path && type !== 'Directory' ? '' : name
  // A cluster's objects are written by us, so no tar has counted them.
  if (part !== '' || !isCluster) addMember(parts, part, member.lengthBytes)
  if (member.isCut) cut.set(part, path)
  if (isTooDeep(member)) tooDeep.add(part)
}

/** Whether a restore has to leave the member out. */
export function isTooDeep({ path, original = path }: Member): boolean {
  return Math.max(path.length, original.length) + '/.'.length >= PATH_MAX_BYTES
}

async function contentOf({ type, sizeBytes, body }: Member): Promise<Buffer | undefined> {
  return type === 'File' && sizeBytes <= MAX_DOCUMENT_BYTES ? (await buffer(body)).subarray(0, sizeBytes) : undefined
}

/** A volume's count follows its files, so only the manifest shows that both are missing. */
function readManifest(inventory: Inventory): void {
  const manifest = v.safeParse(manifestSchema, inventory.documents.get(MANIFEST_FILE)?.toString())
  if (!manifest.success) throw new Error(`its ${MANIFEST_FILE} is damaged`)
  const missing = manifest.output.parts.filter((part) => !inventory.parts.has(part))
  if (missing.length > 0) throw damaged(`it lacks ${missing.join(', ')}`)
  inventory.unread = manifest.output.unread
  inventory.inUse = manifest.output.inUse
}

/** A warning for each home that cannot be restored whole. */
export function lossWarnings({ cut, tooDeep }: Pick<Inventory, 'cut' | 'tooDeep'>): string[] {
  return [
    ...[...cut].map(
      ([part, path]) =>
        `${part} is damaged in this backup and cannot be restored: version 0.2.0 left out everything from ${shownPath(path)} on.`,
    ),
    ...[...tooDeep].map(
      (part) => `${shownPath(part)} has paths of ${PATH_MAX_BYTES} bytes or more, which a restore leaves out.`,
    ),
  ]
}

/** A warning for each home that had unreadable files. They leave a restore's exit status as it was in 0.2.0. */
export function unreadWarnings({ unreadFiles }: Pick<Inventory, 'unreadFiles'>): string[] {
  return [...unreadFiles].map(
    ([part, unread]) =>
      `${shownPart(part)} is incomplete. Files and folders that the backup could not read: ${unread}.`,
  )
}
