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
import { Parser } from 'tar'
import type { EntryData, ParseEvent } from 'tar'
import type { Content, Draft, Store } from '../copies/store.ts'
import { TAR_BLOCK_BYTES } from '../files/opaque.ts'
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

async function readTar(chunks: AsyncIterable<Buffer>, tree: Tree, store: Store): Promise<Members> {
  const members: Members = new Map()
  const tally = new Tally(tree.limits)
  using drafts = new DisposableStack()
  let file: { name: string; draft: Draft } | undefined
  for await (const event of tarEvents(chunks, tree)) {
    if (event.type === 'entry') {
      const { entry } = event
      tally.add(entry.path, entry.size, entry.linkpath)
      if (entry.type === 'File' || entry.type === 'OldFile') {
        store.requireSpace(entry.size)
        file = { name: plainName(entry.path), draft: drafts.use(store.draft()) }
      } else if (entry.type !== 'Directory') members.set(plainName(entry.path), linked(entry, members))
    } else if (event.type === 'body') file?.draft.write(event.data)
    else if (file !== undefined) {
      members.set(file.name, await file.draft.finish())
      file = undefined
    }
  }
  return members
}

/** @throws if the archive is damaged or too long, or does not end with two blocks of zeros */
async function* tarEvents(chunks: AsyncIterable<Buffer>, tree: Tree): AsyncGenerator<ParseEvent> {
  const parser = new Parser({ strict: true })
  let hasEnded = false
  let bytes = 0
  // What follows the end is still read, for gzip's checksum.
  for await (const chunk of chunks) {
    const start = bytes
    if ((bytes += chunk.length) > maxArchiveBytes(tree.limits)) checkLimits(0, bytes, tree.limits)
    parser.push(chunk)
    for (let event = parser.next(); event !== undefined; event = parser.next()) {
      if (event.type === 'end') hasEnded = true
      else yield event
    }
    // The parser stops at the first block of zeros, which may also be a header that was wiped.
    const [from, to] = [0, TAR_BLOCK_BYTES].map((more) => Math.max(0, parser.offset + more - start))
    if (hasEnded && chunk.subarray(from, to).some((byte) => byte !== 0)) throw new Error('a header is empty')
    await tree.pause()
  }
  if (!hasEnded || bytes < parser.offset + TAR_BLOCK_BYTES) throw new Error('its end is missing')
}

function linked({ path, type, linkpath = '' }: EntryData, members: Members): Member {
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
