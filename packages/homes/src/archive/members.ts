// SPDX-License-Identifier: Apache-2.0
// Reads an uploaded .tar.gz, .tar or .zip into the store. Contents are stored by hash, so no name in it reaches the disk.

import { createReadStream } from 'node:fs'
import { buffer, text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { NestriError } from '@nestri/protocol'
import { maxArchiveBytes } from '@nestri/protocol/library'
import type { SavesLimits } from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import { Parser } from 'tar/parse'
import type { ReadEntry } from 'tar/read-entry'
import type { Content, Draft, Store } from '../copies/store.ts'
import { refusal } from '../files/problems.ts'
import { checkLimits } from '../files/snapshot.ts'
import type { Tree } from '../files/tree.ts'
import { plainName } from './format.ts'
import { Tally } from './tally.ts'
import { openZip } from './zip.ts'

const GZIP_MAGIC = '\x1f\x8b'
const TAR_MAGIC = { text: 'ustar', at: 257 }

/** `raw` is its name's bytes, if those are in an unknown code page. */
export type Member = (Content | { target: string }) & { raw?: Buffer | undefined }
/** By name. */
export type Members = Map<string, Member>

/**
 * Returns the archive's files and links.
 * @throws {NestriError} if it is no archive, damaged or too large, or if a name leads outside
 */
export async function readMembers(file: string, tree: Tree, store: Store): Promise<Members> {
  const format = await formatOf(file)
  try {
    if (format === 'zip') return await readZip(file, tree, store)
    if (format === 'tar') return await readTar(createReadStream(file), tree, store)
    const unzipped = createGunzip()
    // Its errors also end the reading, whose own error says more.
    pipeline(createReadStream(file), unzipped).catch(() => undefined)
    return await readTar(unzipped, tree, store)
  } catch (error) {
    await tree.pause()
    throw explained(error)
  }
}

/** @throws {NestriError} if the file is no archive, or a zip whose directory is damaged or over a limit */
export async function checkDirectory(file: string, limits: SavesLimits): Promise<void> {
  if ((await formatOf(file)) !== 'zip') return
  try {
    using _zip = await openZip(file, new Tally(limits))
  } catch (error) {
    throw explained(error)
  }
}

async function formatOf(file: string): Promise<'gzip' | 'tar' | 'zip'> {
  const head = (await buffer(createReadStream(file, { end: TAR_MAGIC.at + TAR_MAGIC.text.length }))).toString('latin1')
  if (head.startsWith(GZIP_MAGIC)) return 'gzip'
  if (head.startsWith(TAR_MAGIC.text, TAR_MAGIC.at)) return 'tar'
  if (head.startsWith('PK')) return 'zip'
  throw refusal('the file is not a .tar.gz or .zip archive')
}

function explained(error: unknown): unknown {
  const { syscall, code } = error as NodeJS.ErrnoException
  if (error instanceof NestriError || syscall !== undefined || code === 'ENOSPC') return error
  return refusal(`the archive is damaged or incomplete (${messageOf(error)})`)
}

/** The parser calls its listeners within `write`, so what they throw ends the loop. */
async function readTar(chunks: AsyncIterable<Buffer>, tree: Tree, store: Store): Promise<Members> {
  const members: Members = new Map()
  const tally = new Tally(tree.limits)
  using drafts = new DisposableStack()
  const ended: [ReadEntry, Draft?][] = []
  const onEntry = (entry: ReadEntry): void => {
    tally.add(entry.path, entry.size, entry.linkpath)
    if (entry.type === 'File' || entry.type === 'OldFile') {
      store.requireSpace(entry.size)
      const draft = drafts.use(store.draft())
      entry.on('end', () => ended.push([entry, draft])).on('data', draft.write)
    } else if (entry.type !== 'Directory') ended.push([entry])
    entry.resume()
  }
  let isComplete = false
  let bytes = 0
  // The ratio refuses a second compression inside, whose output we could not count.
  const parser = new Parser({ strict: true, zstd: false, maxDecompressionRatio: 0, onReadEntry: onEntry })
  parser.on('ignoredEntry', onEntry).on('eof', () => (isComplete = true))
  for await (const chunk of chunks) {
    if ((bytes += chunk.length) > maxArchiveBytes(tree.limits)) checkLimits(0, bytes, tree.limits)
    // The rest is still read, for gzip's checksum.
    if (!isComplete) parser.write(chunk)
    for (const [entry, draft] of ended.splice(0))
      members.set(plainName(entry.path), (await draft?.finish()) ?? linked(entry, members))
    await tree.pause()
  }
  if (!isComplete) throw new Error('its end is missing')
  return members
}

function linked({ path, type, linkpath = '' }: ReadEntry, members: Members): Member {
  const member = type === 'SymbolicLink' ? { target: linkpath } : members.get(plainName(linkpath))
  if (member === undefined) throw refusal(`${path} is a special file, or leads outside the saved games`)
  return member
}

async function readZip(file: string, tree: Tree, store: Store): Promise<Members> {
  const members: Members = new Map()
  const tally = new Tally(tree.limits)
  using zip = await openZip(file, tally)
  store.requireSpace(tally.diskBytes)
  for (const { path, raw, isLink, read } of zip.members) {
    const member = isLink ? { target: await text(read()) } : await store.add(read())
    members.set(plainName(path), { ...member, raw })
    await tree.pause()
  }
  return members
}
