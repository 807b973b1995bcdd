// SPDX-License-Identifier: Apache-2.0
// Reads the zip files of Go's module proxy, and computes the checksum that Go's database has of them. A fresh machine has
// no unzip.

import { createHash } from 'node:crypto'
import { inflateRawSync } from 'node:zlib'

/** One file of an archive. */
export interface ZipEntry {
  /** With `/` between folders. */
  name: string
  content: Buffer
}

const END_OF_DIRECTORY = 0x06054b50
const DIRECTORY_ENTRY = 0x02014b50
const STORED = 0
const DEFLATED = 8

/**
 * The files of an archive in the order of its directory. Zip64, encryption and other methods than deflate are refused.
 * @throws Error for what is not such an archive
 */
export function* readZip(archive: Buffer): Generator<ZipEntry> {
  const end = archive.lastIndexOf(Buffer.from('504b0506', 'hex'))
  if (end < 0 || end + 22 > archive.length || archive.readUInt32LE(end) !== END_OF_DIRECTORY) {
    throw new Error('this is not a zip file')
  }
  let offset = archive.readUInt32LE(end + 16)
  for (let left = archive.readUInt16LE(end + 10); left > 0; left -= 1) {
    if (archive.readUInt32LE(offset) !== DIRECTORY_ENTRY) throw new Error('the directory of the zip file is damaged')
    const nameLength = archive.readUInt16LE(offset + 28)
    const name = archive.toString('utf8', offset + 46, offset + 46 + nameLength)
    if (!name.endsWith('/')) yield { name, content: contentOf(archive, offset) }
    offset += 46 + nameLength + archive.readUInt16LE(offset + 30) + archive.readUInt16LE(offset + 32)
  }
}

function contentOf(archive: Buffer, entry: number): Buffer {
  const method = archive.readUInt16LE(entry + 10)
  const length = archive.readUInt32LE(entry + 20)
  const header = archive.readUInt32LE(entry + 42)
  const start = header + 30 + archive.readUInt16LE(header + 26) + archive.readUInt16LE(header + 28)
  const bytes = archive.subarray(start, start + length)
  if (method === STORED) return bytes
  if (method === DEFLATED) return inflateRawSync(bytes)
  throw new Error(`the zip file uses method ${method}, which is not known here`)
}

/** Go's `h1:` checksum of a set of files: over the sorted list of their checksums. */
export function hashFiles(files: Iterable<ZipEntry>): string {
  const lines: string[] = []
  for (const { name, content } of files) {
    lines.push(`${name}\0${createHash('sha256').update(content).digest('hex')}  ${name}\n`)
  }
  const list = lines.sort().map((line) => line.slice(line.indexOf('\0') + 1))
  return `h1:${createHash('sha256').update(list.join('')).digest('base64')}`
}
