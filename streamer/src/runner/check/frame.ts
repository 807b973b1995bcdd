// SPDX-License-Identifier: Apache-2.0
// One decoded frame: whether it shows anything, and its PNG. Pure.

import { crc32, deflateSync } from 'node:zlib'

export interface Frame {
  widthPx: number
  heightPx: number
  /** Rows of 8-bit RGB, without padding. */
  rgb: Buffer
}

/** Compression leaves black a few levels above 0. */
const MAX_BLACK_LEVEL = 20
/** The runner has no optimizing compiler, so it reads one pixel in nine. */
const SAMPLE_STEP_PX = 3
/** The desktop's pointer is in the video, and grows with a window that is scaled up. */
const POINTER = { minPx: 48, shareOfHeight: 1 / 8 }
const PNG_SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex')

/** Reads a binary PPM with 8 bits. Undefined if it is anything else. */
export function parseFrame(ppm: Buffer): Frame | undefined {
  const [header, width, height] = /^P6\s([1-9]\d*)\s([1-9]\d*)\s255\s/.exec(ppm.toString('latin1', 0, 32)) ?? []
  const frame = { widthPx: Number(width), heightPx: Number(height), rgb: ppm.subarray(header?.length) }
  return frame.rgb.length === 3 * frame.widthPx * frame.heightPx ? frame : undefined
}

/** Whether the frame has more than black and a pointer. One line of text on black counts. */
export function showsPicture({ widthPx, heightPx, rgb }: Frame): boolean {
  const pointerPx = Math.max(POINTER.minPx, heightPx * POINTER.shareOfHeight)
  let [left, right, top] = [Infinity, -Infinity, Infinity]
  for (let y = 0; y < heightPx; y += SAMPLE_STEP_PX) {
    for (let x = 0; x < widthPx; x += SAMPLE_STEP_PX) {
      const at = 3 * (y * widthPx + x)
      if (Math.max(rgb[at] ?? 0, rgb[at + 1] ?? 0, rgb[at + 2] ?? 0) <= MAX_BLACK_LEVEL) continue
      left = Math.min(left, x)
      right = Math.max(right, x)
      top = Math.min(top, y)
      if (right - left > pointerPx || y - top > pointerPx) return true
    }
  }
  return false
}

/** The frame as a PNG file (ISO/IEC 15948), without filters. */
export function pngOf({ widthPx, heightPx, rgb }: Frame): Buffer {
  const rowBytes = 3 * widthPx
  // Each row begins with its filter's type, 0.
  const rows = Buffer.alloc((rowBytes + 1) * heightPx)
  for (let y = 0; y < heightPx; y++) rgb.copy(rows, y * (rowBytes + 1) + 1, y * rowBytes, (y + 1) * rowBytes)
  const eightBitRgb = Buffer.from([8, 2, 0, 0, 0])
  return Buffer.concat([
    PNG_SIGNATURE,
    chunk('IHDR', Buffer.concat([uint32(widthPx), uint32(heightPx), eightBitRgb])),
    chunk('IDAT', deflateSync(rows)),
    chunk('IEND', Buffer.alloc(0)),
  ])
}

function chunk(type: string, data: Buffer): Buffer {
  const body = Buffer.concat([Buffer.from(type), data])
  return Buffer.concat([uint32(data.length), body, uint32(crc32(body))])
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
