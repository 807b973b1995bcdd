// SPDX-License-Identifier: Apache-2.0
// Turns the RTP payloads of one video frame into the bytes that WebCodecs decodes. Pure. The payloads come from a
// runner or a WHIP publisher, so a malformed one may throw a RangeError, and can do nothing else.

import type { DecoderName } from '@nestri/protocol'

export interface Frame {
  /** Whether a decoder can begin with it, which includes the parameter sets of H.264 and H.265. */
  isKey: boolean
  data: Buffer
}

/** How a codec packs NAL units into RTP. */
interface NalFormat {
  headerBytes: number
  typeOf: (unit: Buffer) => number
  aggregate: number
  fragment: number
  /** The header of the unit that a fragment belongs to. */
  headerOf: (fragment: Buffer) => number[]
  parameterSet: number
  keyTypes: readonly number[]
}

/** RFC 6184, packetization mode 1. */
const H264: NalFormat = {
  headerBytes: 1,
  typeOf: (unit) => unit.readUInt8(0) & 0x1f,
  aggregate: 24,
  fragment: 28,
  headerOf: (fragment) => [(fragment.readUInt8(0) & 0xe0) | (fragment.readUInt8(1) & 0x1f)],
  parameterSet: 7,
  keyTypes: [5],
}
/** RFC 7798, without decoding order numbers. */
const H265: NalFormat = {
  headerBytes: 2,
  typeOf: (unit) => (unit.readUInt8(0) >> 1) & 0x3f,
  aggregate: 48,
  fragment: 49,
  headerOf: (fragment) => [
    (fragment.readUInt8(0) & 0x81) | ((fragment.readUInt8(2) & 0x3f) << 1),
    fragment.readUInt8(1),
  ],
  parameterSet: 33,
  keyTypes: [16, 17, 18, 19, 20, 21],
}
/** NAL units or OBUs of one frame. Encoders make a few dozen, and each costs time. */
export const MAX_UNITS = 256
const START_CODE = Buffer.from([0, 0, 0, 1])
const FRAGMENT_START = 0x80

/** The first byte of an AV1 payload. */
const AV1 = { continuesObu: 0x80, countMask: 0x30, newSequence: 0x08 } as const
const OBU = { hasExtension: 0x04, hasSize: 0x02 } as const
/** RTP leaves this OBU out. */
const TEMPORAL_DELIMITER = Buffer.from([0x12, 0])

/** @throws {RangeError} if a payload is malformed */
export function depacketize(decoder: DecoderName, payloads: readonly Buffer[]): Frame {
  if (decoder === 'vp8') return vp8Frame(payloads)
  if (decoder === 'av1') return av1Frame(payloads)
  return annexBFrame(decoder.startsWith('h264') ? H264 : H265, payloads)
}

function annexBFrame(format: NalFormat, payloads: readonly Buffer[]): Frame {
  const parts: Buffer[] = []
  const types = new Set<number>()
  let count = 0
  const begin = (unit: Buffer): void => {
    assertFew(++count)
    types.add(format.typeOf(unit))
    parts.push(START_CODE, unit)
  }
  for (const payload of payloads) {
    const type = format.typeOf(payload)
    if (type === format.fragment) {
      if (payload.readUInt8(format.headerBytes) & FRAGMENT_START) begin(Buffer.from(format.headerOf(payload)))
      parts.push(payload.subarray(format.headerBytes + 1))
    } else if (type === format.aggregate) {
      for (let at = format.headerBytes; at < payload.length; at += 2 + payload.readUInt16BE(at)) {
        begin(payload.subarray(at + 2, at + 2 + payload.readUInt16BE(at)))
      }
    } else begin(payload)
  }
  const isKey = types.has(format.parameterSet) && format.keyTypes.some((type) => types.has(type))
  return { isKey, data: Buffer.concat(parts) }
}

function assertFew(units: number): void {
  if (units > MAX_UNITS) throw new RangeError('a frame has too many units')
}

function vp8Frame(payloads: readonly Buffer[]): Frame {
  const data = Buffer.concat(payloads.map((payload) => payload.subarray(vp8DescriptorBytes(payload))))
  return { isKey: (data.readUInt8(0) & 1) === 0, data }
}

/** RFC 7741 §4.2: an extension byte announces a picture id of one or two bytes, and two bytes about layers. */
function vp8DescriptorBytes(payload: Buffer): number {
  if ((payload.readUInt8(0) & 0x80) === 0) return 1
  const extension = payload.readUInt8(1)
  const pictureIdBytes = extension & 0x80 ? 1 + (payload.readUInt8(2) >> 7) : 0
  return 2 + pictureIdBytes + (extension & 0x40 ? 1 : 0) + (extension & 0x30 ? 1 : 0)
}

/** https://aomediacodec.github.io/av1-rtp-spec/ §4.4 */
function av1Frame(payloads: readonly Buffer[]): Frame {
  const obus: Buffer[][] = []
  for (const payload of payloads) {
    const header = payload.readUInt8(0)
    // If the header counts the elements, the last one has no length.
    const count = (header & AV1.countMask) >> 4
    for (let at = 1, index = 1; at < payload.length; index++) {
      const { value, end } = index === count ? { value: payload.length - at, end: at } : readLeb128(payload, at)
      at = end + value
      if (index === 1 && header & AV1.continuesObu) obus.at(-1)?.push(payload.subarray(end, at))
      else assertFew(obus.push([payload.subarray(end, at)]))
    }
  }
  const data = Buffer.concat([TEMPORAL_DELIMITER, ...obus.flatMap((parts) => withSize(Buffer.concat(parts)))])
  return { isKey: ((payloads[0]?.[0] ?? 0) & AV1.newSequence) !== 0, data }
}

function withSize(obu: Buffer): Buffer[] {
  const first = obu.readUInt8(0)
  if (first & OBU.hasSize) return [obu]
  const headerBytes = first & OBU.hasExtension ? 2 : 1
  const body = obu.subarray(headerBytes)
  return [Buffer.from([first | OBU.hasSize, ...obu.subarray(1, headerBytes), ...leb128(body.length)]), body]
}

function readLeb128(bytes: Buffer, start: number): { value: number; end: number } {
  let value = 0
  for (let at = start; at < start + 4; at++) {
    const byte = bytes.readUInt8(at)
    value |= (byte & 0x7f) << (7 * (at - start))
    if (byte < 0x80) return { value, end: at + 1 }
  }
  throw new RangeError('an OBU element is longer than any packet')
}

function leb128(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...leb128(value >> 7)]
}
