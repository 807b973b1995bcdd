// SPDX-License-Identifier: Apache-2.0
// Writes a download. It needs no space in the home, so saves can be taken off a full volume.

import { createHash } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGzip } from 'node:zlib'
import { Header, Pax } from 'tar'
import { TAR_BLOCK_BYTES } from '../files/opaque.ts'
import { filesOf } from '../files/snapshot.ts'
import type { Snapshot } from '../files/snapshot.ts'
import type { Tree } from '../files/tree.ts'
import { keepingReserve } from '../space.ts'
import { GAME_IN_PATH, LIST_FILE, portableName } from './format.ts'
import type { ArchiveList, Titles } from './format.ts'

/** Packs the scanned files into `file`, and fills in their hashes. */
export async function pack(tree: Tree, snapshot: Snapshot, titles: Titles, file: string): Promise<void> {
  // The fastest level, because people may be playing.
  await pipeline(
    blocks(tree, snapshot, titles),
    createGzip({ level: 1 }),
    (chunks: AsyncIterable<Buffer>) => keepingReserve(chunks, dirname(file), tree.places.freeDisk),
    createWriteStream(file, { mode: 0o600 }),
  )
}

async function* blocks(tree: Tree, snapshot: Snapshot, titles: Titles): AsyncGenerator<Buffer> {
  for (const file of filesOf(snapshot.entries)) {
    const digest = createHash('sha256')
    yield headerOf(portableName(file.path), file.bytes, file.mtimeMs)
    for await (const chunk of tree.read(file)) {
      digest.update(chunk)
      yield chunk
    }
    yield paddingOf(file.bytes)
    Object.assign(file, { hash: digest.digest('hex'), stamp: '' })
  }
  const games = new Set([...snapshot.entries, ...snapshot.leftOut].map(({ path }) => GAME_IN_PATH.exec(path)?.[0]))
  const list: ArchiveList = { version: 1, titles: titles.filter(([id]) => games.has(id)), snapshot }
  const bytes = Buffer.from(JSON.stringify(list))
  yield* [
    headerOf(LIST_FILE, bytes.length, Date.now()),
    bytes,
    paddingOf(bytes.length),
    Buffer.alloc(2 * TAR_BLOCK_BYTES),
  ]
}

function headerOf(path: string, size: number, mtimeMs: number): Buffer {
  const block = Buffer.alloc(TAR_BLOCK_BYTES)
  const mtime = new Date(Math.min(mtimeMs, Date.now()))
  const needsPax = new Header({ path, size, mtime, type: 'File', mode: 0o600, uid: 0, gid: 0 }).encode(block)
  return needsPax ? Buffer.concat([new Pax({ path }).encode(), block]) : block
}

function paddingOf(bytes: number): Buffer {
  return Buffer.alloc((TAR_BLOCK_BYTES - (bytes % TAR_BLOCK_BYTES)) % TAR_BLOCK_BYTES)
}
