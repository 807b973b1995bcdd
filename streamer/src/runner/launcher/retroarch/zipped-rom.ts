// SPDX-License-Identifier: Apache-2.0
// Reads the beginning of the ROM in a .zip, without unpacking the rest. The offsets are those of PKWARE's APPNOTE, 4.3.

import { closeSync, constants, openSync, readSync } from 'node:fs'
import { inflateRawSync, constants as zlib } from 'node:zlib'

/** Holds the directory of any archive of one game. */
const TAIL_BYTES = 256 * 1024
const END = { magic: 'PK\x05\x06', directoryAt: 16 }
const ENTRY = {
  magic: 0x02014b50,
  method: 10,
  crc: 16,
  packedSize: 20,
  size: 24,
  lengths: [28, 30, 32],
  offset: 42,
  name: 46,
}
const LOCAL = { nameLength: 26, extraLength: 28, name: 30 }
const METHODS = { stored: 0, deflated: 8 }
const NO_ROM = /^__MACOSX\/|\/$|\.(txt|nfo|diz|pdf|jpe?g|html?|url|DS_Store)$|readme/i

/** The beginning of a file, and its whole size. */
export interface Head {
  bytes: Buffer
  size: number
}

interface Member {
  name: string
  entry: Buffer
}

/**
 * The first `maxBytes` of the member `name`, or of the only ROM if that is empty, with the CRC-32 of all of it.
 * Undefined if there is no such member.
 * @throws if the archive is damaged, or uses ZIP64
 */
export function zippedHead(
  file: string,
  fileBytes: number,
  name: string,
  maxBytes: number,
): (Head & { crc: number }) | undefined {
  using stack = new DisposableStack()
  const descriptor = stack.adopt(openSync(file, constants.O_NOFOLLOW | constants.O_NONBLOCK), closeSync)
  const read = (position: number, length: number): Buffer => {
    const bytes = Buffer.alloc(length)
    return bytes.subarray(0, readSync(descriptor, bytes, { position }))
  }
  const tail = read(Math.max(0, fileBytes - TAIL_BYTES), TAIL_BYTES)
  const directory = read(tail.readUInt32LE(tail.lastIndexOf(END.magic) + END.directoryAt), TAIL_BYTES)
  const [member, another] = membersOf(directory).filter((one) => (name ? one.name === name : !NO_ROM.test(one.name)))
  if (member === undefined || another !== undefined) return undefined
  const { entry } = member
  const [offset, size] = [entry.readUInt32LE(ENTRY.offset), entry.readUInt32LE(ENTRY.size)]
  const local = read(offset, LOCAL.name)
  const start = offset + LOCAL.name + local.readUInt16LE(LOCAL.nameLength) + local.readUInt16LE(LOCAL.extraLength)
  const packed = read(start, Math.min(entry.readUInt32LE(ENTRY.packedSize), 2 * maxBytes))
  const method = entry.readUInt16LE(ENTRY.method)
  const crc = entry.readUInt32LE(ENTRY.crc)
  if (method === METHODS.stored) return { bytes: packed.subarray(0, maxBytes), size, crc }
  const bytes = method === METHODS.deflated ? inflateHead(packed, Math.min(size, maxBytes)) : undefined
  return bytes && { bytes, size, crc }
}

function membersOf(directory: Buffer): Member[] {
  const members: Member[] = []
  for (let at = 0; directory.readUInt32LE(at) === ENTRY.magic;) {
    const entry = directory.subarray(at)
    const [name = 0, extra = 0, comment = 0] = ENTRY.lengths.map((field) => entry.readUInt16LE(field))
    members.push({ name: entry.toString('utf8', ENTRY.name, ENTRY.name + name), entry })
    at += ENTRY.name + name + extra + comment
  }
  return members
}

/** Node cannot stop inflating at a length, and padding inflates a thousandfold. So this bisects the length of the input. */
function inflateHead(packed: Buffer, length: number): Buffer | undefined {
  const options = { finishFlush: zlib.Z_SYNC_FLUSH, maxOutputLength: 2 * length }
  let [low, high] = [0, packed.length]
  for (let end = high; low < high; end = Math.ceil((low + high) / 2)) {
    try {
      const bytes = inflateRawSync(packed.subarray(0, end), options)
      if (bytes.length >= length) return bytes.subarray(0, length)
      low = end
    } catch {
      high = end - 1
    }
  }
  return undefined
}
