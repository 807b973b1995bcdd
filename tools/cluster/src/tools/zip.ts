// SPDX-License-Identifier: Apache-2.0
// Reads the zip files of Go's module proxy, and computes the checksum that Go's database has of them. A fresh machine has
// no unzip.

import { createHash } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import yauzl from 'yauzl'

/** One file of an archive. */
export interface ZipEntry {
  /** With `/` between folders. */
  name: string
  content: Buffer
}

/**
 * The files of an archive in the order of its directory.
 * @throws Error if it is not a zip file, or if a name leads out of the archive
 */
export async function* readZip(archive: Buffer): AsyncGenerator<ZipEntry> {
  const zip = await yauzl.fromBufferPromise(archive)
  for await (const entry of zip.eachEntry()) {
    const name = entry.fileName
    if (!name.endsWith('/')) yield { name, content: await buffer(await zip.openReadStreamPromise(entry)) }
  }
}

/** Go's `h1:` checksum of a set of files: over the sorted list of their checksums. */
export async function hashFiles(files: AsyncIterable<ZipEntry>): Promise<string> {
  const lines: string[] = []
  for await (const { name, content } of files) {
    lines.push(`${name}\0${createHash('sha256').update(content).digest('hex')}  ${name}\n`)
  }
  const list = lines.sort().map((line) => line.slice(line.indexOf('\0') + 1))
  return `h1:${createHash('sha256').update(list.join('')).digest('base64')}`
}
