// SPDX-License-Identifier: Apache-2.0
// Tells a whole PNG image from a part of one, by the PNG specification (ISO/IEC 15948).

import { promisify } from 'node:util'
import { crc32, inflate } from 'node:zlib'

const SIGNATURE_AND_HEADER = '89504e470d0a1a0a0000000d49484452'
const SIGNATURE_BYTES = 8
/** A chunk's length, type and checksum. */
const FRAME_BYTES = 12
/** Each page and scanner decodes a cover, and a small file can claim any size. libretro's are 512 pixels wide. */
const MAX_SIDE_PIXELS = 4_096
const BIT_DEPTHS = [1, 2, 4, 8, 16]
/** By colour type. */
const CHANNELS = [1, undefined, 3, 1, 2, undefined, 4]

/** Why these bytes cannot be a cover, as a part of a sentence, or undefined if they can. */
export async function pngProblem(bytes: Buffer): Promise<string | undefined> {
  if (bytes.toString('hex', 0, SIGNATURE_AND_HEADER.length / 2) !== SIGNATURE_AND_HEADER) return 'no PNG image'
  const damaged = 'a damaged or incomplete image'
  const data = imageData(bytes)
  if (data === undefined) return damaged
  const [width, height] = [bytes.readUInt32BE(16), bytes.readUInt32BE(20)]
  if (Math.max(width, height) > MAX_SIDE_PIXELS) return `an image with a side of more than ${MAX_SIDE_PIXELS} pixels`
  const rowBytes = Math.ceil((width * bytes.readUInt8(24) * (CHANNELS[bytes.readUInt8(25)] ?? 0)) / 8)
  if (rowBytes * height === 0 || !BIT_DEPTHS.includes(bytes.readUInt8(24))) return damaged
  // Each row has a byte for its filter. Interlacing adds a few more, and padding.
  const pixels = await promisify(inflate)(data, { maxOutputLength: (rowBytes + 8) * (height + 8) }).catch(() => [])
  return pixels.length >= (rowBytes + 1) * height ? undefined : damaged
}

/** The compressed pixels, if all chunks up to the last one are intact. */
function imageData(bytes: Buffer): Buffer | undefined {
  const parts: Buffer[] = []
  for (let at = SIGNATURE_BYTES; at + FRAME_BYTES <= bytes.length;) {
    const next = at + FRAME_BYTES + bytes.readUInt32BE(at)
    if (next > bytes.length) return undefined
    const type = bytes.toString('latin1', at + 4, at + 8)
    // Decoders skip a damaged chunk whose type begins in lower case.
    if (!/^[a-z]/.test(type) && crc32(bytes.subarray(at + 4, next - 4)) !== bytes.readUInt32BE(next - 4))
      return undefined
    if (type === 'IEND') return Buffer.concat(parts)
    if (type === 'IDAT') parts.push(bytes.subarray(at + 8, next - 4))
    at = next
  }
  return undefined
}
