// SPDX-License-Identifier: Apache-2.0
// Shrinks a scraped image or a program's icon to a cover that etcd can hold 5,000 times.

import { MAX_PROBLEMS, readIcon, readSmall } from '@nestri/collections'
import type { VolumeScan } from '@nestri/collections'
import { MAX_STORED_COVER_BYTES } from '../api/collection.ts'
import { isOldCpu } from './cpu-level.ts'

const MAX_IMAGE_BYTES = 32 * 2 ** 20
/** Keeps four decoders within the scanner's memory. */
const MAX_PIXELS = 25_000_000
/** Width and JPEG quality, tried in turn. JPEG, because some Moonlight apps read no WebP. */
const ATTEMPTS = [
  [240, 70],
  [240, 45],
  [180, 45],
  [120, 30],
] as const
const TILE_HEIGHT_PER_WIDTH = 3 / 2
const OLD_CPU =
  'games have no covers, because the CPU that reads the volume lacks x86-64-v2. In a virtual machine, choose the CPU type host or x86-64-v2'

/** Merely loading it on an old CPU ends the process with SIGILL. */
const sharp = isOldCpu() ? undefined : (await import('sharp')).default
sharp?.cache(false)
// The content chooses the decoder, and that for SVG opens other files.
sharp?.block({ operation: ['VipsForeignLoad'] })
sharp?.unblock({ operation: ['Jpeg', 'Png', 'Webp'].map((format) => `VipsForeignLoad${format}Buffer`) })

/** The scan as it is, or without covers and with a problem that says why, if this CPU cannot shrink them. */
export function withUsableCovers(scan: VolumeScan): VolumeScan {
  if (sharp !== undefined || scan.covers.size === 0) return scan
  const roms = scan.listing.roms.map((rom) => ({ ...rom, coverVersion: undefined }))
  const problems = [OLD_CPU, ...scan.listing.problems].slice(0, MAX_PROBLEMS)
  return { ...scan, covers: new Map(), listing: { ...scan.listing, roms, problems } }
}

/**
 * A JPEG of at most MAX_STORED_COVER_BYTES. Undefined if the file is no usable image.
 * @throws if the volume fails, so that the caller can retry
 */
export async function smallCover(file: string): Promise<Buffer | undefined> {
  try {
    const image = /\.(exe|ico)$/i.test(file) ? await readIcon(file) : await readSmall(file, MAX_IMAGE_BYTES)
    return image && (await shrink(image))
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException
    if (syscall !== undefined && code !== 'EACCES') throw error
    return undefined
  }
}

async function shrink(image: Buffer): Promise<Buffer | undefined> {
  if (sharp === undefined) return undefined
  const within = (width: number) =>
    ({ width, height: width * TILE_HEIGHT_PER_WIDTH, fit: 'inside', withoutEnlargement: true }) as const
  const { data, info } = await sharp(image, { limitInputPixels: MAX_PIXELS, autoOrient: true, failOn: 'error' })
    .resize(within(ATTEMPTS[0][0]))
    .flatten()
    .raw()
    .toBuffer({ resolveWithObject: true })
  for (const [width, quality] of ATTEMPTS) {
    const cover = await sharp(data, { raw: info }).resize(within(width)).jpeg({ quality }).toBuffer()
    if (cover.length <= MAX_STORED_COVER_BYTES) return cover
  }
  return undefined
}
