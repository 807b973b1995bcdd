// SPDX-License-Identifier: Apache-2.0
// Decodes a clip's last frame, and measures how two frames differ.

import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** I420 without padding, which GStreamer writes for widths that are multiples of 8. */
export interface YuvFrame {
  widthPx: number
  heightPx: number
  /** As GStreamer reads it from the stream's header, e.g. `bt709`. */
  colorimetry: string
  samples: Buffer
}

export type Yuv = readonly [y: number, cb: number, cr: number]

export function decodeLastFrame(h264: Buffer): YuvFrame {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-clip-'))
  writeFileSync(join(folder.path, 'clip'), h264)
  const pipeline = 'filesrc location=clip ! h264parse ! avdec_h264 ! multifilesink name=last location=frame'
  const output = execFileSync('gst-launch-1.0', ['-v', ...pipeline.split(' ')], { cwd: folder.path, encoding: 'utf8' })
  const caps = output.split('\n').findLast((line) => line.includes(':last.GstPad:sink: caps')) ?? ''
  const field = (name: string): string => new RegExp(` ${name}=\\(\\w+\\)([^,]+)`).exec(caps)?.[1] ?? ''
  return {
    widthPx: Number(field('width')),
    heightPx: Number(field('height')),
    colorimetry: field('colorimetry'),
    samples: readFileSync(join(folder.path, 'frame')),
  }
}

export function pixelAt({ widthPx, heightPx, samples }: YuvFrame, x: number, y: number): Yuv {
  const area = widthPx * heightPx
  const cb = area + (y >> 1) * (widthPx / 2) + (x >> 1)
  return [samples.readUInt8(y * widthPx + x), samples.readUInt8(cb), samples.readUInt8(cb + area / 4)]
}

/** The pixels of a square, as far as it lies in the frame. */
export function pixelsAround(frame: YuvFrame, x: number, y: number, radiusPx: number): Yuv[] {
  const near = (at: number, lengthPx: number): number[] =>
    Array.from({ length: 2 * radiusPx + 1 }, (_, i) => at - radiusPx + i).filter((px) => px >= 0 && px < lengthPx)
  return near(y, frame.heightPx).flatMap((row) => near(x, frame.widthPx).map((px) => pixelAt(frame, px, row)))
}

/** By how many levels a component of `frame` at most leaves the range that `reference` has within `shiftPx` of it. */
export function largestDifference(frame: YuvFrame, reference: YuvFrame, component: 0 | 1 | 2, shiftPx: number): number {
  let largest = 0
  for (let y = 0; y < frame.heightPx; y++) {
    for (let x = 0; x < frame.widthPx; x++) {
      const level = pixelAt(frame, x, y)[component]
      if (Math.abs(level - pixelAt(reference, x, y)[component]) <= largest) continue
      const near = pixelsAround(reference, x, y, shiftPx).map((pixel) => pixel[component])
      largest = Math.max(largest, Math.min(...near) - level, level - Math.max(...near))
    }
  }
  return largest
}
