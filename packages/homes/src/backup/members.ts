// SPDX-License-Identifier: Apache-2.0
// Splits a pax archive into members without re-encoding them. The npm package `tar` only writes our headers: its reader
// would lose sparse files and names that are not UTF-8.

import { Header, Pax } from 'tar'
import { TAR_BLOCK_BYTES } from '../files/opaque.ts'

const MAX_PAX_BYTES = 1024 ** 2
const ZERO_BLOCK = Buffer.alloc(TAR_BLOCK_BYTES)
export const END_OF_ARCHIVE: Buffer = Buffer.alloc(2 * TAR_BLOCK_BYTES)

/** The start and end of each field that we read from a ustar header (POSIX.1-2017, pax). */
const FIELDS = {
  name: [0, 100],
  size: [124, 136],
  mtime: [136, 148],
  checksum: [148, 156],
  type: [156, 157],
  link: [157, 257],
  magic: [257, 263],
  prefix: [345, 500],
} as const
/** By the header's type flag. A pax header describes the next member, and a global one the archive. */
const TYPES = {
  '': 'File',
  0: 'File',
  1: 'Link',
  2: 'SymbolicLink',
  3: 'CharacterDevice',
  4: 'BlockDevice',
  5: 'Directory',
  6: 'FIFO',
  V: 'Label',
  g: 'Global',
  x: 'Pax',
} as const
type MemberType = (typeof TYPES)[keyof typeof TYPES]

export interface Member {
  /** One character for each byte, without `/.` and a final slash. */
  path: string
  /** Of a hard link: the earlier member that has its content. */
  original: string | undefined
  type: MemberType
  /** What the archive stores of it. */
  sizeBytes: number
  /** The file's length, with its holes. */
  lengthBytes: bigint
  isSparse: boolean
  /** As it is stored. */
  mtime: string
  /** The archive lacks its content, and the rest of its volume. See `ReadOptions.mayBeCut`. */
  isCut: boolean
  /** Its headers as they are stored. */
  head: Buffer
  /** Its content and padding. What is not read before the next member is skipped. */
  body: AsyncIterable<Buffer>
}

export interface ReadOptions {
  /** Gets the comment of each global header. */
  onComment?: (comment: string) => void
  /**
   * Whether 0.2.0 may have written the archive from a cluster. It ended a volume after the header of a file whose path
   * has a slash as byte 100, if that file began with zeros.
   */
  mayBeCut?: () => boolean
}

class ByteReader {
  position = 0
  readonly #source: AsyncIterator<Buffer>
  #rest: Buffer = Buffer.alloc(0)

  constructor(source: AsyncIterator<Buffer>) {
    this.#source = source
  }

  async *upTo(end: number): AsyncGenerator<Buffer> {
    while (this.position < end) {
      await this.#require(1)
      yield this.#advance(end - this.position)
    }
  }

  async skipTo(end: number): Promise<void> {
    while (this.position < end) {
      if (this.#rest.length === 0) await this.#require(1)
      this.#advance(end - this.position)
    }
  }

  async take(bytes: number): Promise<Buffer> {
    if (this.#rest.length < bytes) await this.#require(bytes)
    return this.#advance(bytes)
  }

  /** The next block, which stays unread. It is shorter at the end of the input. */
  async peekBlock(): Promise<Buffer> {
    await this.#fill(TAR_BLOCK_BYTES)
    return this.#rest.subarray(0, TAR_BLOCK_BYTES)
  }

  #advance(mostBytes: number): Buffer {
    const chunk = this.#rest.subarray(0, mostBytes)
    this.#rest = this.#rest.subarray(chunk.length)
    this.position += chunk.length
    return chunk
  }

  async #require(bytes: number): Promise<void> {
    await this.#fill(bytes)
    if (this.#rest.length < bytes) throw damaged('it ends early')
  }

  async #fill(bytes: number): Promise<void> {
    while (this.#rest.length < bytes) {
      const next = await this.#source.next()
      if (next.done) return
      this.#rest = this.#rest.length === 0 ? next.value : Buffer.concat([this.#rest, next.value])
    }
  }
}

/**
 * The members of an uncompressed archive. It reads to the end of `chunks`, so that a checksum behind them counts.
 * @throws if the archive is damaged, has no end marker, or has more than zeros and global headers after that marker
 */
export async function* membersOf(chunks: AsyncIterable<Buffer>, options: ReadOptions = {}): AsyncGenerator<Member> {
  const source = chunks[Symbol.asyncIterator]()
  const reader = new ByteReader(source)
  try {
    for (let previous = ''; ;) {
      const member = await readMember(reader, previous, options)
      if (member === undefined) break
      const end = reader.position + padded(member.sizeBytes)
      yield member
      await reader.skipTo(end)
      previous = member.path
      if (member.isSparse && !(await skipExtraPadding(reader))) break
    }
    await readTrailer(reader, options)
  } finally {
    await source.return?.()
  }
}

/**
 * GNU tar writes too many zeros after a sparse file that shrinks while it is read. Returns false if the zeros were the end
 * marker instead.
 */
async function skipExtraPadding(reader: ByteReader): Promise<boolean> {
  const start = reader.position
  while ((await reader.peekBlock()).equals(ZERO_BLOCK)) await reader.take(TAR_BLOCK_BYTES)
  return reader.position === start || ![undefined, 'Global'].includes(typeOf(await reader.peekBlock()))
}

/** Returns undefined at the end marker. `previous` is the path of the member before, which tells a person the home. */
async function readMember(reader: ByteReader, previous: string, options: ReadOptions): Promise<Member | undefined> {
  let extension: Buffer[] = []
  for (;;) {
    const block = await reader.take(TAR_BLOCK_BYTES)
    if (extension.length === 0 && block.equals(ZERO_BLOCK)) return undefined
    const type = typeOf(block)
    if (type === undefined) throw damaged('a header is invalid')
    if (type === 'Global') await readGlobal(reader, block, options)
    else if (type === 'Pax') extension = [block, await readRecords(reader, block, previous)]
    else {
      const member = describe(block, type, paxRecords(...extension))
      const looksLikeFolder = member.sizeBytes > 0 && block.toString('latin1', 99, 100) === '/'
      const isCut = looksLikeFolder && options.mayBeCut?.() === true && typeOf(await reader.peekBlock()) === 'Pax'
      if (isCut) member.sizeBytes = 0
      const body = reader.upTo(reader.position + padded(member.sizeBytes))
      return Object.assign(member, { isCut, head: Buffer.concat([...extension, block]), body })
    }
  }
}

/** Anything else there means that a zeroed header or a file's content was taken for the end marker. */
async function readTrailer(reader: ByteReader, options: ReadOptions): Promise<void> {
  for (let block = await reader.peekBlock(); block.length > 0; block = await reader.peekBlock()) {
    await reader.take(block.length)
    if (block.equals(ZERO_BLOCK.subarray(0, block.length))) continue
    if (typeOf(block) !== 'Global') throw damaged('data follows its end')
    await readGlobal(reader, block, options)
  }
}

async function readGlobal(reader: ByteReader, block: Buffer, { onComment }: ReadOptions): Promise<void> {
  const records = paxRecords(block, await readRecords(reader, block))
  // tar would apply any other record to all later members.
  if ([...records.keys()].some((key) => key !== 'comment' && key !== 'GNU.volume.label'))
    throw damaged('a header is invalid')
  const comment = records.get('comment')
  if (comment !== undefined) onComment?.(comment)
}

async function readRecords(reader: ByteReader, block: Buffer, previous = ''): Promise<Buffer> {
  const bytes = octal(block, FIELDS.size)
  if (!(bytes <= MAX_PAX_BYTES)) throw damaged(`a header${previous && ` after ${shownPath(previous)}`} is too long`)
  return await reader.take(padded(bytes))
}

/** Undefined if the block is no header, or of a type that no backup has. */
function typeOf(block: Buffer): MemberType | undefined {
  if (block.length < TAR_BLOCK_BYTES) return undefined
  const [start, end] = FIELDS.checksum
  // The checksum's own field counts as spaces.
  let sum = (end - start) * 0x20
  for (let at = 0; at < TAR_BLOCK_BYTES; at++) if (at < start || at >= end) sum += block[at] ?? 0
  if (sum !== octal(block, FIELDS.checksum)) return undefined
  return (TYPES as Record<string, MemberType>)[field(block, FIELDS.type)]
}

function field(block: Buffer, [start, end]: readonly [number, number]): string {
  const zero = block.indexOf(0, start)
  return block.toString('latin1', start, zero < 0 ? end : Math.min(zero, end))
}

/** Zero if the field is empty, and NaN if it has anything but a number. */
function octal(block: Buffer, [start, end]: readonly [number, number]): number {
  return Number(`0o0${/^ *([0-7]*)[ \0]*$/.exec(block.toString('latin1', start, end))?.[1]}`)
}

function ustarPath(block: Buffer): string {
  const prefix = field(block, FIELDS.magic) === 'ustar' ? field(block, FIELDS.prefix) : ''
  return `${prefix}${prefix && '/'}${field(block, FIELDS.name)}`
}

/** It refuses what GNU tar never writes, if its extraction could then differ from our reading. */
function describe(block: Buffer, type: MemberType, pax: Map<string, string>): Omit<Member, 'isCut' | 'head' | 'body'> {
  const path = pax.get('GNU.sparse.name') ?? pax.get('path') ?? ustarPath(block)
  const original = type === 'Link' ? plain(pax.get('linkpath') ?? field(block, FIELDS.link)) : undefined
  const size = pax.get('size') ?? String(octal(block, FIELDS.size))
  const length = realSize(pax) ?? size
  const sizeBytes = Number(size)
  const mayHaveContent = type === 'File' && !path.endsWith('/')
  if (!/^\d{1,15} \d{1,19}$/.test(`${size} ${length}`) || (sizeBytes > 0 && !mayHaveContent))
    throw damaged('a size is invalid')
  const mtime = pax.get('mtime') ?? field(block, FIELDS.mtime)
  return {
    path: plain(path),
    original,
    type,
    sizeBytes,
    lengthBytes: BigInt(length),
    isSparse: pax.has('GNU.sparse.major'),
    mtime,
  }
}

function plain(path: string): string {
  if (path === '' || path.includes('\0')) throw damaged('a name is invalid')
  return path.replaceAll(/\/\.?(?=\/|$)/g, '')
}

/** The length of a sparse file, in GNU's format 1.0. */
function realSize(pax: Map<string, string>): string | undefined {
  const length = pax.get('GNU.sparse.realsize')
  const major = pax.get('GNU.sparse.major')
  if (major !== (length === undefined ? undefined : '1')) throw damaged('a sparse file is invalid')
  return length
}

/** Each record is `LENGTH KEY=VALUE\n`. */
function paxRecords(header?: Buffer, content?: Buffer): Map<string, string> {
  const records = new Map<string, string>()
  const text = header && content ? content.toString('latin1', 0, octal(header, FIELDS.size)) : ''
  const recordStart = /([1-9]\d*) ([^\s=][^=]*)=/y
  while (recordStart.lastIndex < text.length) {
    const start = recordStart.lastIndex
    const [, length, key = ''] = recordStart.exec(text) ?? []
    const end = start + Number(length)
    if (recordStart.lastIndex >= end || text[end - 1] !== '\n') throw damaged('a pax record is invalid')
    records.set(key, text.slice(recordStart.lastIndex, end - 1))
    recordStart.lastIndex = end
  }
  return records
}

/** A whole member for a private file. */
export function fileMember(path: string, text: string): Buffer {
  return Buffer.concat([new Pax({ path }).encode(), encode(path, 'File', Buffer.from(text))])
}

/** A global pax header. Its values have one character for each byte. */
export function globalHeader(records: Record<string, string>): Buffer {
  const lines = Object.entries(records).map(([key, value]) => {
    const rest = ` ${key}=${value}\n`
    // The length includes its own digits.
    const digits = String(rest.length + String(rest.length).length).length
    return `${rest.length + digits}${rest}`
  })
  return encode('label', 'GlobalExtendedHeader', Buffer.from(lines.join(''), 'latin1'))
}

function encode(path: string, type: 'File' | 'GlobalExtendedHeader', content: Buffer): Buffer {
  const bytes = Buffer.alloc(TAR_BLOCK_BYTES + padded(content.length))
  new Header({ path, type, size: content.length, mode: 0o600, uid: 0, gid: 0, mtime: new Date() }).encode(bytes)
  content.copy(bytes, TAR_BLOCK_BYTES)
  return bytes
}

function padded(bytes: number): number {
  return Math.ceil(bytes / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES
}

/** A member's path for a message. */
export function shownPath(path: string): string {
  return Buffer.from(path, 'latin1').toString()
}

export function damaged(detail: string): Error {
  return new Error(`it is damaged or incomplete (${detail})`)
}

export class NoGzipError extends Error {}

/** Words a failure of gunzip for a person. Undefined for any other error. */
export function gzipProblem(error: unknown): Error | undefined {
  const { code, message } = error as NodeJS.ErrnoException
  if (message === 'incorrect header check') return new NoGzipError('it is not a .tar.gz')
  return String(code).startsWith('Z_') ? damaged(message) : undefined
}
