// SPDX-License-Identifier: Apache-2.0
// Turns the icon of a Windows program, or an `.ico` file, into a PNG. Both are untrusted.

import type { FileHandle } from 'node:fs/promises'
import { crc32, deflateSync } from 'node:zlib'
import { openFile, readAt, readPe, readResource, RESOURCE_TYPE } from './pe.ts'

const MAX_IMAGE_BYTES = 2 * 2 ** 20
const MAX_SIDE_PIXELS = 1_024
const MAX_IMAGES = 64
const MAX_TRIED = 4
const PNG_SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex')
const BITMAP_HEADER_BYTES = 40

/** One size of an icon. */
interface IconImage {
  rank: number
  read: () => Promise<Buffer | undefined>
}

/**
 * The largest image of an `.exe`, `.ico` or `.png`, as a PNG of at most 1,024 pixels a side. Undefined if it has none.
 * @throws if the file cannot be read
 */
export async function readIcon(path: string): Promise<Buffer | undefined> {
  await using file = await openFile(path)
  for (const { read } of (await imagesIn(file)).sort((a, b) => b.rank - a.rank).slice(0, MAX_TRIED)) {
    const image = await read()
    const png = image && (isPng(image) ? checkedPng(image) : bitmapAsPng(image))
    if (png !== undefined) return png
  }
  return undefined
}

/** Whether `readIcon` has anything to try. It decodes nothing. */
export async function hasIcon(path: string): Promise<boolean> {
  await using file = await openFile(path)
  return (await imagesIn(file)).length > 0
}

async function imagesIn(file: FileHandle): Promise<IconImage[]> {
  const start = await readAt(file, 0, 6 + 16 * MAX_IMAGES)
  const part = async (offset: number, bytes: number): Promise<Buffer | undefined> =>
    bytes > MAX_IMAGE_BYTES ? undefined : await readAt(file, offset, bytes)
  if (isPng(start)) return [{ rank: 0, read: async () => await part(0, (await file.stat()).size) }]
  const pe = await readPe(file)
  if (pe === undefined)
    return directory(start, 16, async (one) => await part(one.readUInt32LE(12), one.readUInt32LE(8)))
  const group = await readResource(pe, { type: RESOURCE_TYPE.iconGroup }, start.length)
  const resource = async (one: Buffer): Promise<Buffer | undefined> =>
    await readResource(pe, { type: RESOURCE_TYPE.icon, id: one.readUInt16LE(12) }, MAX_IMAGE_BYTES)
  return group === undefined ? [] : directory(group, 14, resource)
}

/** A file's entries end in an offset, and a program's in a resource's number. */
function directory(
  bytes: Buffer,
  entryBytes: number,
  read: (entry: Buffer) => Promise<Buffer | undefined>,
): IconImage[] {
  if (bytes.length < 6 || bytes.readUInt32BE(0) !== 0x100) return []
  const length = Math.min(bytes.readUInt16LE(4), Math.floor((bytes.length - 6) / entryBytes))
  return Array.from({ length }, (_, index) => {
    const entry = bytes.subarray(6 + index * entryBytes)
    // A width of 0 means 256. The colour depth decides among equal sizes.
    return { rank: (entry.readUInt8(0) || 256) * 2 ** 16 + entry.readUInt16LE(6), read: async () => await read(entry) }
  })
}

function isPng(image: Buffer): boolean {
  return image.subarray(0, PNG_SIGNATURE.length).equals(PNG_SIGNATURE)
}

function checkedPng(image: Buffer): Buffer | undefined {
  return image.length > 24 && [16, 20].every((at) => isSide(image.readUInt32BE(at))) ? image : undefined
}

function isSide(pixels: number): boolean {
  return Number.isInteger(pixels) && pixels > 0 && pixels <= MAX_SIDE_PIXELS
}

/** An uncompressed bitmap has its rows from the bottom up, and then a mask of one bit per pixel, which doubles its height. */
function bitmapAsPng(bitmap: Buffer): Buffer | undefined {
  if (bitmap.length < BITMAP_HEADER_BYTES || bitmap.readUInt32LE(16) !== 0) return undefined
  const [width, height, depth] = [bitmap.readInt32LE(4), bitmap.readInt32LE(8) / 2, bitmap.readUInt16LE(14)]
  if (!isSide(width) || !isSide(height) || ![1, 4, 8, 24, 32].includes(depth)) return undefined
  return decodeBitmap(bitmap, width, height, depth)
}

function decodeBitmap(bitmap: Buffer, width: number, height: number, depth: number): Buffer | undefined {
  const strideOf = (bits: number): number => Math.ceil((width * bits) / 32) * 4
  const palette = bitmap.readUInt32LE(0)
  const colours = palette + (depth > 8 ? 0 : 4 * (bitmap.readUInt32LE(32) || 2 ** depth))
  const mask = colours + strideOf(depth) * height
  if (mask > bitmap.length) return undefined
  const packed = (row: number, x: number, bits: number): number =>
    ((bitmap[row + ((x * bits) >> 3)] ?? 0) >> (8 - bits - ((x * bits) % 8))) & (2 ** bits - 1)
  // Old icons of 32 bits leave the fourth byte empty.
  const hasAlpha = depth === 32 && bitmap.subarray(colours, mask).some((byte, at) => at % 4 === 3 && byte !== 0)
  const rows = Buffer.alloc(height * (1 + width * 4))
  for (let y = 0; y < height; y++)
    for (let x = 0; x < width; x++) {
      const row = colours + y * strideOf(depth)
      const at = depth > 8 ? row + (x * depth) / 8 : palette + 4 * packed(row, x, depth)
      const [blue = 0, green = 0, red = 0, alpha = 0] = bitmap.subarray(at, at + 4)
      const opacity = hasAlpha ? alpha : 255 * (1 - packed(mask + y * strideOf(1), x, 1))
      rows.set([red, green, blue, opacity], (height - 1 - y) * (1 + width * 4) + 1 + x * 4)
    }
  return rgbaPng(width, height, rows)
}

/** @param rows each begins with its filter's byte */
function rgbaPng(width: number, height: number, rows: Buffer): Buffer {
  const number = (value: number): Buffer => Buffer.from(value.toString(16).padStart(8, '0'), 'hex')
  const chunk = (type: string, ...data: Buffer[]): Buffer => {
    const body = Buffer.concat([Buffer.from(type), ...data])
    return Buffer.concat([number(body.length - type.length), body, number(crc32(body))])
  }
  const eightBitRgba = Buffer.from([8, 6, 0, 0, 0])
  return Buffer.concat([
    PNG_SIGNATURE,
    chunk('IHDR', number(width), number(height), eightBitRgba),
    chunk('IDAT', deflateSync(rows)),
    chunk('IEND'),
  ])
}
