// SPDX-License-Identifier: Apache-2.0
// Judges the decoded video of the game that the doctor and the trial of direct frames play (native/frame-trial/window.h).

import { readFile } from 'node:fs/promises'
import { DECODED_SIDE_PX } from '../encoder/decoders.ts'

type Colour = readonly [number, number, number]

/** The doctor's game changes its picture once a second, so this takes some seconds. */
const NEEDED_CHANGES = 4
const FRAME_BYTES = 3 * DECODED_SIDE_PX ** 2
/** In 8-bit levels. Far more than an encoder blurs, and less than any other of the colours. */
const MAX_ERROR = 48
const BLACK: Colour = [0, 0, 0]
const FIXED_QUARTERS: readonly Colour[] = [
  [255, 0, 0],
  [0, 255, 0],
  [0, 0, 255],
]
const PICTURES: Readonly<Record<string, readonly Colour[]>> = {
  white: [...FIXED_QUARTERS, [255, 255, 255]],
  magenta: [...FIXED_QUARTERS, [255, 0, 255]],
  black: [BLACK, BLACK, BLACK, BLACK],
}
/** Without the edges, where a driver's alignment may add bars, and without the middle, where the pointer is. */
const SAMPLED = [1, 3, 6, 9, 12, 14]

export interface JudgedVideo {
  /** The right frames in a row at its end. */
  frames: number
  /** Empty if those show the game in motion. */
  problem: string
  /** Whether any frame was black or wrong. */
  hasWrongFrame: boolean
}

/** Judges the frames that `withDecodedCopy` has written to `file` so far, without the first `skipped` ones. */
export async function judgeVideoFile(file: string, skipped = 0): Promise<JudgedVideo> {
  const video = await readFile(file).catch(() => new Uint8Array())
  return judgeVideo(video.subarray(skipped * FRAME_BYTES))
}

/** Pure. */
export function judgeVideo(video: Uint8Array): JudgedVideo {
  const pictures = Array.from({ length: Math.floor(video.length / FRAME_BYTES) }, (_, index) =>
    pictureOf(video.subarray(index * FRAME_BYTES)),
  )
  const right = pictures.slice(pictures.findLastIndex((name) => name === 'black' || name === 'wrong') + 1)
  const changes = right.filter((name, index) => index > 0 && name !== right[index - 1]).length
  const seen = { frames: right.length, hasWrongFrame: right.length < pictures.length }
  if (changes >= NEEDED_CHANGES) return { ...seen, problem: '' }
  const last = pictures.at(-1)
  const problem = right.length > 0 ? 'the video stands still' : last ? `the video is ${last}` : 'no frame was decoded'
  return { ...seen, problem }
}

function pictureOf(frame: Uint8Array): string {
  const shows = (quarters: readonly Colour[]): boolean =>
    SAMPLED.every((y) =>
      SAMPLED.every((x) => {
        const quarter = quarters[2 * Number(2 * y >= DECODED_SIDE_PX) + Number(2 * x >= DECODED_SIDE_PX)] ?? BLACK
        const at = 3 * (y * DECODED_SIDE_PX + x)
        return quarter.every((level, channel) => Math.abs((frame[at + channel] ?? 0) - level) <= MAX_ERROR)
      }),
    )
  return Object.entries(PICTURES).find(([, quarters]) => shows(quarters))?.[0] ?? 'wrong'
}
