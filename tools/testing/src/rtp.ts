// SPDX-License-Identifier: Apache-2.0
// Builds and reads unencrypted RTP packets (RFC 3550, header extensions RFC 8285). Pure.

const VERSION_AND_EXTENSION = 0x90
const ONE_BYTE_PROFILE = 0xbede

export interface RtpOptions {
  payloadType: number
  sequence: number
  timestamp: number
  ssrc: number
  marker: boolean
  /** One-byte header extensions (RFC 8285): id and value. */
  extensions: readonly { id: number; value: Uint8Array }[]
  payload: Uint8Array
}

export function buildRtp(options: RtpOptions): Buffer {
  const { payloadType, sequence, timestamp, ssrc, marker, extensions, payload } = options
  const parts = extensions.map(({ id, value }) => Buffer.from([(id << 4) | (value.length - 1), ...value]))
  const length = parts.reduce((sum, part) => sum + part.length, 0)
  const padded = Math.ceil(length / 4) * 4
  const header = Buffer.alloc(16 + padded)
  header[0] = VERSION_AND_EXTENSION
  header[1] = (marker ? 0x80 : 0) | payloadType
  header.writeUInt16BE(sequence & 0xffff, 2)
  header.writeUInt32BE(timestamp >>> 0, 4)
  header.writeUInt32BE(ssrc, 8)
  header.writeUInt16BE(ONE_BYTE_PROFILE, 12)
  header.writeUInt16BE(padded / 4, 14)
  let at = 16
  for (const part of parts) {
    part.copy(header, at)
    at += part.length
  }
  return Buffer.concat([header, payload])
}

/** What a test asks of a packet. */
export interface RtpPacket {
  payloadType: number
  marker: boolean
  sequence: number
  timestamp: number
  ssrc: number
  /** Header extensions by id. */
  extensions: ReadonlyMap<number, Uint8Array>
  payload: Uint8Array
}

/** Parses a packet, or returns undefined where it is RTCP (RFC 5761 §4) or not RTP at all. */
export function parseRtp(bytes: Uint8Array): RtpPacket | undefined {
  if (bytes.length < 12 || (bytes[0] ?? 0) >> 6 !== 2) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const second = view.getUint8(1)
  if (second >= 192 && second <= 223) return undefined
  let offset = 12 + 4 * (view.getUint8(0) & 0x0f)
  const extensions = new Map<number, Uint8Array>()
  if ((view.getUint8(0) & 0x10) !== 0) {
    const profile = view.getUint16(offset)
    const length = 4 * view.getUint16(offset + 2)
    readExtensions(bytes.subarray(offset + 4, offset + 4 + length), profile, extensions)
    offset += 4 + length
  }
  return {
    payloadType: second & 0x7f,
    marker: (second & 0x80) !== 0,
    sequence: view.getUint16(2),
    timestamp: view.getUint32(4),
    ssrc: view.getUint32(8),
    extensions,
    payload: bytes.subarray(offset),
  }
}

function readExtensions(block: Uint8Array, profile: number, into: Map<number, Uint8Array>): void {
  const twoByte = (profile & 0xfff0) === 0x1000
  if (profile !== ONE_BYTE_PROFILE && !twoByte) return
  for (let i = 0; i < block.length;) {
    const first = block[i] ?? 0
    if (first === 0) {
      i++
      continue
    }
    const id = twoByte ? first : first >> 4
    const length = twoByte ? (block[i + 1] ?? 0) : (first & 0x0f) + 1
    const start = i + (twoByte ? 2 : 1)
    into.set(id, block.subarray(start, start + length))
    i = start + length
  }
}

/** Whether a payload begins or continues a key frame: an H.264 IDR or SPS (RFC 6184) or the start of a VP8 key frame (RFC 7741). */
export function beginsKeyFrame(codec: 'h264' | 'vp8', payload: Uint8Array): boolean {
  return codec === 'h264' ? h264Types(payload).some((type) => type === 5 || type === 7) : isVp8KeyFrame(payload)
}

function h264Types(payload: Uint8Array): number[] {
  const type = (payload[0] ?? 0) & 0x1f
  if (type === 28) return ((payload[1] ?? 0) & 0x80) === 0 ? [] : [(payload[1] ?? 0) & 0x1f]
  if (type !== 24) return [type]
  const types: number[] = []
  for (let i = 1; i + 2 < payload.length;) {
    const size = ((payload[i] ?? 0) << 8) | (payload[i + 1] ?? 0)
    types.push((payload[i + 2] ?? 0) & 0x1f)
    i += 2 + size
  }
  return types
}

function isVp8KeyFrame(payload: Uint8Array): boolean {
  const first = payload[0] ?? 0
  if ((first & 0x10) === 0 || (first & 0x07) !== 0) return false
  let header = 1
  if ((first & 0x80) !== 0) {
    const extension = payload[1] ?? 0
    header++
    if ((extension & 0x80) !== 0) header += ((payload[header] ?? 0) & 0x80) !== 0 ? 2 : 1
    if ((extension & 0x40) !== 0) header++
    if ((extension & 0x30) !== 0) header++
  }
  return ((payload[header] ?? 1) & 1) === 0
}

/** The first packet of a VP8 frame, or a later one. Only the headers mean something. */
export function vp8Payload({ first, key, bytes }: { first: boolean; key: boolean; bytes: number }): Buffer {
  const payload = Buffer.alloc(Math.max(12, bytes))
  payload[0] = first ? 0x10 : 0x00
  if (first) payload[1] = key ? 0x10 : 0x11
  if (first && key) Buffer.from([0x9d, 0x01, 0x2a, 0x00, 0x05, 0xd0, 0x02]).copy(payload, 4)
  return payload
}

/** Number of PLI and FIR messages in an RTCP compound packet (RFC 4585 §6.3.1, RFC 5104 §4.3.1). */
export function countKeyFrameRequests(bytes: Buffer): number {
  let count = 0
  for (let at = 0; at + 4 <= bytes.length; at += 4 + 4 * bytes.readUInt16BE(at + 2)) {
    const format = (bytes[at] ?? 0) & 0x1f
    if (bytes[at + 1] === 206 && (format === 1 || format === 4)) count++
  }
  return count
}
