// SPDX-License-Identifier: Apache-2.0
// Opens a zip, and checks its whole directory before any content is read.

import { isUtf8 } from 'node:buffer'
import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import yauzl from 'yauzl'
import { refusal } from '../files/problems.ts'
import { MAX_PATH_BYTES } from '../files/snapshot.ts'
import type { Tally } from './tally.ts'

/** The upper four bits of an entry's attributes are the Unix file type. */
const LINK = { shift: 28, type: 0xa }
/** Info-ZIP's extra field with the name in UTF-8. */
const UNICODE_PATH = 0x7075
/** A header in the directory: its length, its signature, and the offsets of its size and of its three fields' lengths. */
const HEADER = { bytes: 46, signature: 0x02014b50, size: 24, name: 28, extra: 30, comment: 32 }
/** The real size is in an extra field. */
const ZIP64_SIZE = 0xffffffff
const BLOCK_BYTES = 64 * 1024
/** Pages get a turn after this many entries. */
const ENTRIES_PER_TURN = 2_000

export interface ZipMember {
  path: string
  /** Set if the name is in a code page, which a zip does not name. `path` then assumes 437. */
  raw: Buffer | undefined
  isLink: boolean
  read: () => AsyncGenerator<Buffer>
}

/** yauzl's own reader makes two asynchronous reads for each entry, which take seconds for a large directory. */
class BlockReader extends yauzl.RandomAccessReader implements Disposable {
  readonly descriptor: number
  readonly #file: string
  #block = { start: 0, bytes: Buffer.alloc(0) }

  constructor(file: string) {
    super()
    this.#file = file
    this.descriptor = openSync(file, 'r')
  }

  override createReadStream({ start, end }: { start: number; end: number }): Readable {
    return start === end
      ? super.createReadStream({ start, end })
      : createReadStream(this.#file, { start, end: end - 1 })
  }

  override read(...[buffer, offset, length, position, done]: Parameters<yauzl.RandomAccessReader['read']>): void {
    try {
      this.#at(position, length).copy(buffer, offset)
      process.nextTick(done, null)
    } catch (error) {
      process.nextTick(done, error)
    }
  }

  /** The directory's names and sizes, several times faster than through yauzl. It leaves anything odd to yauzl. */
  *sizes(start: number, count: number): Generator<[string, number]> {
    for (let [at, left] = [start, count]; left > 0; left--) {
      const header = this.#at(at, HEADER.bytes)
      const [size, nameBytes] = [header.readUInt32LE(HEADER.size), header.readUInt16LE(HEADER.name)]
      if (header.readUInt32LE() !== HEADER.signature || nameBytes > MAX_PATH_BYTES) return
      yield [this.#at(at + HEADER.bytes, nameBytes).toString(), size === ZIP64_SIZE ? 0 : size]
      at += HEADER.bytes + nameBytes + header.readUInt16LE(HEADER.extra) + header.readUInt16LE(HEADER.comment)
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.descriptor)
  }

  #at(position: number, length: number): Buffer {
    if (position < this.#block.start || position + length > this.#block.start + this.#block.bytes.length) {
      const bytes = Buffer.allocUnsafe(Math.max(length, BLOCK_BYTES))
      this.#block = { start: position, bytes: bytes.subarray(0, readSync(this.descriptor, bytes, { position })) }
      if (this.#block.bytes.length < length) throw new Error('its end is missing')
    }
    return this.#block.bytes.subarray(position - this.#block.start, position - this.#block.start + length)
  }
}

/**
 * Returns the files and links, which can be read until the result is disposed of.
 * @throws {NestriError} what `tally` refuses; yauzl's errors
 */
export async function openZip(file: string, tally: Tally): Promise<Disposable & { members: ZipMember[] }> {
  using stack = new DisposableStack()
  const reader = stack.use(new BlockReader(file))
  const { size } = fstatSync(reader.descriptor)
  const zip = await yauzl.fromRandomAccessReaderPromise(reader, size, { decodeStrings: false, autoClose: false })
  tally.checkCount(zip.entryCount)
  tally.estimate(reader.sizes(Number(zip.readEntryCursor), zip.entryCount))
  const members: ZipMember[] = []
  for await (const entry of zip.eachEntry()) {
    const { path, raw } = nameOf(entry)
    const bytes = entry.uncompressedSize
    tally.add(path, bytes)
    if (entry.isEncrypted()) throw refusal('the archive has a password')
    const isLink = entry.externalFileAttributes >>> LINK.shift === LINK.type && bytes <= MAX_PATH_BYTES
    if (bytes > 0 || !/[/\\]$/.test(path)) members.push({ path, raw, isLink, read: () => checked(zip, entry) })
    if (zip.entriesRead % ENTRIES_PER_TURN === 0) await setImmediate()
  }
  return Object.assign(stack.move(), { members })
}

function nameOf({
  fileNameRaw: raw,
  generalPurposeBitFlag,
  extraFields,
}: yauzl.Entry): Pick<ZipMember, 'path' | 'raw'> {
  const hasUnicode = extraFields.some(({ id }) => id === UNICODE_PATH)
  // Linux and macOS write UTF-8 without saying so.
  if (!hasUnicode && isUtf8(raw)) return { path: raw.toString(), raw: undefined }
  const path = yauzl.getFileNameLowLevel(generalPurposeBitFlag, raw, extraFields, false)
  return { path, raw: hasUnicode ? undefined : raw }
}

/** yauzl checks only the size. */
async function* checked(zip: yauzl.ZipFile, entry: yauzl.Entry): AsyncGenerator<Buffer> {
  let sum = 0
  for await (const chunk of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Buffer>) {
    sum = crc32(chunk, sum)
    yield chunk
  }
  if (sum !== entry.crc32) throw new Error('wrong checksum')
}
