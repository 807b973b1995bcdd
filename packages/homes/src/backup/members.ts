// SPDX-License-Identifier: Apache-2.0
// Splits a pax archive into members without re-encoding them. The parser of the npm package `tar` would lose sparse
// files and names that are not UTF-8, and lets a line break in a name forge a pax record.

import { Header } from 'tar/header'
import { Pax } from 'tar/pax'
import { TAR_BLOCK_BYTES } from '../files/opaque.ts'

const MAX_PAX_BYTES = 1024 ** 2
export const END_OF_ARCHIVE: Buffer = Buffer.alloc(2 * TAR_BLOCK_BYTES)

export interface Member {
  /** One character for each byte, without `/.` and a final slash. */
  path: string
  /** Of a hard link: the earlier member that has its content. */
  original: string | undefined
  type: Header['type']
  sizeBytes: number
  /** Its headers as they are stored. */
  head: Buffer
  /** Its content and padding. What is not read before the next member is skipped. */
  body: AsyncIterable<Buffer>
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
      if (this.#rest.length === 0) {
        const next = await this.#source.next()
        if (next.done) throw damaged('it ends early')
        this.#rest = next.value
      }
      const chunk = this.#rest.subarray(0, end - this.position)
      this.#rest = this.#rest.subarray(chunk.length)
      this.position += chunk.length
      yield chunk
    }
  }

  async take(bytes: number): Promise<Buffer> {
    const chunks = []
    for await (const chunk of this.upTo(this.position + bytes)) chunks.push(chunk)
    return Buffer.concat(chunks)
  }
}

/**
 * The members of an uncompressed archive. It reads to the end of `chunks`, so that a checksum behind them counts.
 * @param onEnd called at the archive's end marker
 * @throws if the archive is damaged or has no such marker
 */
export async function* membersOf(chunks: AsyncIterable<Buffer>, onEnd?: () => void): AsyncGenerator<Member> {
  const source = chunks[Symbol.asyncIterator]()
  const reader = new ByteReader(source)
  try {
    for (let member = await readHead(reader); member !== undefined; member = await readHead(reader)) {
      const end = reader.position + padded(member.sizeBytes)
      yield { ...member, body: reader.upTo(end) }
      for await (const _ of reader.upTo(end));
    }
    onEnd?.()
    for await (const _ of { [Symbol.asyncIterator]: () => source });
  } finally {
    await source.return?.()
  }
}

async function readHead(reader: ByteReader): Promise<Omit<Member, 'body'> | undefined> {
  let extension: Buffer[] = []
  for (;;) {
    const block = await reader.take(TAR_BLOCK_BYTES)
    const header = new Header(block)
    const { type, size = 0 } = header
    if (header.nullBlock) return undefined
    if (!header.cksumValid) throw damaged('a header is invalid')
    if (!type.endsWith('ExtendedHeader'))
      return { ...describe(header, paxRecords(extension[1])), head: Buffer.concat([...extension, block]) }
    if (size > MAX_PAX_BYTES) throw damaged('a header is too long')
    const records = await reader.take(padded(size))
    if (type === 'ExtendedHeader') extension = [block, records]
  }
}

function describe({ type, size, path, linkpath }: Header, pax: Map<string, string>): Omit<Member, 'body' | 'head'> {
  const plain = (name = ''): string => name.replaceAll(/\/\.?(?=\/|$)/g, '')
  const sizeBytes = Number(pax.get('size') ?? size)
  if (!Number.isSafeInteger(sizeBytes) || sizeBytes < 0) throw damaged('a size is invalid')
  return {
    path: plain(pax.get('GNU.sparse.name') ?? pax.get('path') ?? path),
    original: type === 'Link' ? plain(pax.get('linkpath') ?? linkpath) : undefined,
    type,
    sizeBytes,
  }
}

/** Each record is `LENGTH KEY=VALUE\n`. */
function paxRecords(bytes: Buffer | undefined): Map<string, string> {
  const records = new Map<string, string>()
  let text = bytes?.toString('latin1') ?? ''
  for (;;) {
    const [start, length, key = ''] = /^([1-9]\d*) ([^=]+)=/.exec(text) ?? []
    if (start === undefined) return records
    records.set(key, text.slice(start.length, Number(length) - 1))
    text = text.slice(Number(length))
  }
}

/** A whole member for a private file. */
export function fileMember(path: string, text: string): Buffer {
  return Buffer.concat([new Pax({ path }).encode(), encode(path, 'File', text)])
}

/** The header that GNU tar writes for `--label`. The label has at most 78 characters. */
export function labelHeader(label: string): Buffer {
  const record = ` GNU.volume.label=${label}\n`
  return encode('label', 'GlobalExtendedHeader', `${record.length + 2}${record}`)
}

function encode(path: string, type: 'File' | 'GlobalExtendedHeader', text: string): Buffer {
  const size = Buffer.byteLength(text)
  const bytes = Buffer.alloc(TAR_BLOCK_BYTES + padded(size))
  new Header({ path, type, size, mode: 0o600, uid: 0, gid: 0, mtime: new Date() }).encode(bytes)
  bytes.write(text, TAR_BLOCK_BYTES)
  return bytes
}

function padded(bytes: number): number {
  return Math.ceil(bytes / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES
}

function damaged(detail: string): Error {
  return new Error(`it is damaged or incomplete (${detail})`)
}

/** Words a failure of gunzip for a person. Undefined for any other error. */
export function gzipProblem(error: unknown): Error | undefined {
  const { code, message } = error as NodeJS.ErrnoException
  if (message === 'incorrect header check') return new Error('it is not a .tar.gz')
  return String(code).startsWith('Z_') ? damaged(message) : undefined
}
