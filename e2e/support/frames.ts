// SPDX-License-Identifier: Apache-2.0
// Reads the frame clock out of the page's video, frame by frame, as the browser presents it.

import { CELLS, CELL_PX, CLOCK_ROW, clockAgeMs, decodeRow } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { BrowserContext, Page } from 'playwright-core'

/** One presented frame: when the page got it, and the brightness of the cells of its first rows. */
export interface Frame {
  /** Unix ms at the requestVideoFrameCallback call. */
  atUnixMs: number
  rtpTimestamp: number | undefined
  rows: (number | undefined)[]
}

const ROWS = 4

/** Starts recording in the page; `readFrames` fetches what has been seen since. */
export async function recordFrames(page: Page): Promise<void> {
  await page.evaluate(
    ({ cells, cellPx, rows }) => {
      const video = document.querySelector('video')
      if (video === null) throw new Error('the page has no video element')
      const canvas = new OffscreenCanvas(cells, rows)
      const context = canvas.getContext('2d', { willReadFrequently: true })
      if (context === null) throw new Error('no 2d context')
      const seen: { at: number; rtp: number | undefined; levels: number[] }[] = []
      ;(window as unknown as { seenFrames: typeof seen }).seenFrames = seen
      const onFrame = (_: number, metadata: VideoFrameCallbackMetadata): void => {
        const at = performance.timeOrigin + performance.now()
        // The inner half of each cell only: the codec smears edges.
        for (let row = 0; row < rows; row++) {
          context.drawImage(video, 0, row * cellPx + cellPx / 4, cells * cellPx, cellPx / 2, 0, row, cells, 1)
        }
        const pixels = context.getImageData(0, 0, cells, rows).data
        const levels: number[] = []
        for (let i = 0; i < pixels.length; i += 4) levels.push(pixels[i + 1] ?? 0)
        seen.push({ at, rtp: metadata.rtpTimestamp, levels })
        if (seen.length > 20_000) seen.shift()
        video.requestVideoFrameCallback(onFrame)
      }
      video.requestVideoFrameCallback(onFrame)
    },
    { cells: CELLS, cellPx: CELL_PX, rows: ROWS },
  )
}

/** Frames that were presented since the last call. */
export async function readFrames(page: Page): Promise<Frame[]> {
  const seen = await page.evaluate(() => {
    const holder = window as unknown as { seenFrames: { at: number; rtp: number | undefined; levels: number[] }[] }
    return holder.seenFrames.splice(0)
  })
  return seen.map(({ at, rtp, levels }) => ({
    atUnixMs: at,
    rtpTimestamp: rtp,
    rows: decodeRows(levels),
  }))
}

/** Drawn-to-presented times in ms of the frames whose clock could be read. */
export function glassToGlassMs(frames: readonly Frame[]): number[] {
  return frames.flatMap(({ rows: [clock], atUnixMs }) => (clock === undefined ? [] : [clockAgeMs(clock, atUnixMs)]))
}

/** The first rows of the picture that the page shows right now; undefined while it shows none. */
export async function rowsNow(page: Page): Promise<Omit<Frame, 'rtpTimestamp'> | undefined> {
  const seen = await page.evaluate(
    ({ cells, cellPx, rows }) => {
      const video = document.querySelector('video')
      const context = new OffscreenCanvas(cells, rows).getContext('2d')
      if (video === null || video.readyState < 2 || context === null) return undefined
      for (let row = 0; row < rows; row++) {
        context.drawImage(video, 0, row * cellPx + cellPx / 4, cells * cellPx, cellPx / 2, 0, row, cells, 1)
      }
      const pixels = context.getImageData(0, 0, cells, rows).data
      const levels = Array.from({ length: cells * rows }, (_, i) => pixels[4 * i + 1] ?? 0)
      return { levels, at: performance.timeOrigin + performance.now() }
    },
    { cells: CELLS, cellPx: CELL_PX, rows: ROWS },
  )
  return seen === undefined ? undefined : { atUnixMs: seen.at, rows: decodeRows(seen.levels) }
}

function decodeRows(levels: readonly number[]): (number | undefined)[] {
  return Array.from({ length: ROWS }, (_, row) => decodeRow(levels.slice(row * CELLS, (row + 1) * CELLS)))
}

/** Age in ms of the picture that the page shows right now, by the clock drawn in it; undefined while it shows none. */
export async function frameAgeMs(page: Page): Promise<number | undefined> {
  const now = await rowsNow(page)
  const clock = now?.rows[CLOCK_ROW]
  return now === undefined || clock === undefined ? undefined : clockAgeMs(clock, now.atUnixMs)
}

/**
 * Waits until the page plays: twice in a row it shows a picture of this second that was drawn after the look before. A
 * picture that stands still never does, however young it is; one that a busy machine brings late does.
 */
export async function showsNewFrames(page: Page, what: string, deadlineMs: number): Promise<void> {
  for (let round = 0; round < 2; round++) {
    const sinceUnixMs = Date.now()
    const isNew = async (): Promise<boolean> => {
      const mostMs = Math.min(1_000, Date.now() - sinceUnixMs)
      return ((await frameAgeMs(page)) ?? Number.POSITIVE_INFINITY) < mostMs
    }
    await waitFor(isNew, { what, deadlineMs, everyMs: 100 })
  }
}

/** What has reached the X11 test program, which draws it into its picture. */
export interface ReceivedInput {
  /** evdev code of the last key or button that was pressed. */
  code: number
  /** Keys and buttons pressed so far; a notch of the wheel counts as none. */
  presses: number
  /** The pointer in the program's screen, pixels. */
  x: number
  y: number
  /** Notches of the wheel, down is positive. */
  wheelY: number
}

/** What the game has received by the picture that the page shows right now; undefined while it cannot be read. */
export async function receivedInput(page: Page): Promise<ReceivedInput | undefined> {
  const [, input, position, wheel] = (await rowsNow(page))?.rows ?? []
  if (input === undefined || position === undefined || wheel === undefined) return undefined
  // Two halves of 20 bits each; the wheel's are two's complements.
  const half = 2 ** 20
  const notches = wheel % half
  return {
    code: Math.floor(input / 2 ** 24),
    presses: input % 2 ** 24,
    x: Math.floor(position / half),
    y: position % half,
    wheelY: notches < half / 2 ? notches : notches - half,
  }
}

interface Watched {
  picture: { lastMs: number; longestMs: number }
}

/** Lets pages of a context measure for how long they show no new picture, over all the video elements that they use. */
export async function watchPauses(context: BrowserContext): Promise<void> {
  await context.addInitScript(() => {
    const picture = { lastMs: Number.NaN, longestMs: 0 }
    ;(window as unknown as Watched).picture = picture
    const { prototype } = HTMLVideoElement
    const request = Reflect.get(prototype, 'requestVideoFrameCallback') as (
      this: HTMLVideoElement,
      callback: VideoFrameRequestCallback,
    ) => number
    prototype.requestVideoFrameCallback = function (this: HTMLVideoElement, callback) {
      return request.call(this, (now, metadata) => {
        const stream = this.srcObject
        // The black frame that a closed connection leaves behind is no picture.
        if (stream instanceof MediaStream && stream.getVideoTracks().some(({ readyState }) => readyState === 'live')) {
          const atMs = performance.now()
          if (!Number.isNaN(picture.lastMs)) picture.longestMs = Math.max(picture.longestMs, atMs - picture.lastMs)
          picture.lastMs = atMs
        }
        callback(now, metadata)
      })
    }
  })
}

/** Longest time in ms without a new picture since the last call; the pause that lasts still counts. */
export async function longestPauseMs(page: Page): Promise<number> {
  return await page.evaluate(() => {
    const { picture } = window as unknown as Watched
    const longestMs = Math.max(picture.longestMs, performance.now() - picture.lastMs)
    picture.longestMs = 0
    return longestMs
  })
}
