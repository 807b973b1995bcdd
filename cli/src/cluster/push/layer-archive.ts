// SPDX-License-Identifier: Apache-2.0
// Streams a layer as a tar archive whose bytes depend only on names, contents and executable bits.

import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs'
import { dirname } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Header, Pax } from 'tar'
import type { HeaderData } from 'tar'
import { asChanged, changedError } from './build-folder.ts'
import type { Entry } from './build-folder.ts'

const BLOCK_BYTES = 512
const CHUNK_BYTES = 256 * 1024
const ZEROS = Buffer.alloc(2 * BLOCK_BYTES)
/** Some programs take the year 1970 for a missing date, and zip cannot store it. */
const MODIFIED = new Date(Date.UTC(2000, 0, 1))

/**
 * Everything belongs to root and is readable by all, because the game's user is not known.
 * @throws if a file cannot be read, or has changed since it was listed
 */
export async function* layerArchive(root: string, entries: readonly Entry[]): AsyncGenerator<Buffer> {
  let parts: Buffer[] = []
  let bytes = 0
  for (const part of partsOf(root, entries)) {
    parts.push(part)
    bytes += part.length
    if (bytes < CHUNK_BYTES) continue
    yield parts.length === 1 ? part : Buffer.concat(parts)
    parts = []
    bytes = 0
    // Uploads and signals get their turn.
    await nextTurn()
  }
  yield Buffer.concat([...parts, ZEROS])
}

/** It is synchronous, because four trips to the thread pool cost far more than reading a small file. */
function* partsOf(root: string, entries: readonly Entry[]): Generator<Buffer> {
  const folders = new Set(['.'])
  const folderHeaders = (path: string): Buffer[] => {
    if (folders.has(path)) return []
    folders.add(path)
    return [...folderHeaders(dirname(path)), headerOf({ type: 'Directory', path: `${path}/`, mode: 0o755 })]
  }
  for (const entry of entries) {
    const { type, path, bytes: size } = entry
    yield* folderHeaders(type === 'Directory' ? path : dirname(path))
    if (entry.type === 'SymbolicLink') yield headerOf({ type, path, mode: 0o777, linkpath: entry.target })
    if (entry.type !== 'File') continue
    yield headerOf({ type, path, size, mode: entry.isExecutable ? 0o755 : 0o644 })
    yield* contentOf(`${root}/${path}`, entry)
    if (size % BLOCK_BYTES !== 0) yield ZEROS.subarray(0, BLOCK_BYTES - (size % BLOCK_BYTES))
  }
}

function headerOf(fields: HeaderData): Buffer {
  const data = { uid: 0, gid: 0, size: 0, mtime: MODIFIED, ...fields }
  // Node's pool serves only allocUnsafe, and the constructor's filter takes as long as the encoding.
  const block = Buffer.allocUnsafe(BLOCK_BYTES).fill(0)
  const needsPax = Object.assign(new Header(), data).encode(block)
  return needsPax ? Buffer.concat([new Pax(data).encode(), block]) : block
}

function openListed(file: string): number {
  try {
    // A link or a pipe may have taken the place of the file, or of a folder above it.
    return openSync(file, constants.O_NOFOLLOW | constants.O_NONBLOCK)
  } catch (error) {
    throw asChanged(error)
  }
}

function* contentOf(file: string, listed: { bytes: number; inode: number }): Generator<Buffer> {
  const descriptor = openListed(file)
  try {
    const { size, ino } = fstatSync(descriptor)
    if (size !== listed.bytes || ino !== listed.inode) throw changedError(file)
    for (let left = size; left > 0;) {
      const buffer = Buffer.allocUnsafe(Math.min(left, CHUNK_BYTES))
      const bytesRead = readSync(descriptor, buffer)
      if (bytesRead === 0) throw changedError(file)
      left -= bytesRead
      yield buffer.subarray(0, bytesRead)
    }
  } finally {
    closeSync(descriptor)
  }
}
