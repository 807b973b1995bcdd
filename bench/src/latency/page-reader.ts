// SPDX-License-Identifier: Apache-2.0
// Runs in the viewer's page: records every presented frame with the brightness of its first clock rows, and every key.
// Only the rows are copied out of the frame (WebCodecs, no drawing), so that reading costs the page almost nothing.

import { CELL_PX, CELLS, decodeRow } from '@nestri/protocol'
import type { Page } from 'playwright-core'

/** One frame as the page presented it. Times in Unix ms. */
export interface PresentedFrame {
  /** When requestVideoFrameCallback ran. */
  presentedMs: number
  /** When the frame was handed to the compositor (VideoFrameCallbackMetadata.presentationTime). */
  composedMs: number
  /** When the browser got the frame's last packet; undefined where it does not say. */
  receivedMs: number | undefined
  /** Decoding and waiting before it, in ms; undefined where the browser does not say. */
  processingMs: number | undefined
  rtpTimestamp: number | undefined
  /** Value of row 0 (frame clock); undefined where it could not be read. */
  clock: number | undefined
  /** Value of row 1 (last key and number of presses). */
  input: number | undefined
  /** Whether most of both rows is black, for a game that draws no clock. */
  isBlack?: boolean | undefined
}

interface RawFrame {
  at: number
  composed: number
  received: number | undefined
  processing: number | undefined
  rtp: number | undefined
  /** By how much the frame that was read is newer than the one that was presented. */
  aheadMs: number
  levels: number[]
}

interface Recorder {
  frames: RawFrame[]
  keys: number[]
}

const ROWS = 2
const BLACK_BELOW = 22
const CLOCK_TICKS_PER_MS = 10

/** Starts recording. Call it once per page, when it shows a frame. */
export async function startRecording(page: Page): Promise<void> {
  await page.evaluate(
    ({ cells, cellPx, rows }) => {
      const video = [...document.querySelectorAll('video')].find(({ videoWidth }) => videoWidth > 0)
      if (video === undefined) throw new Error('the page shows no video')
      const recorder: Recorder = { frames: [], keys: [] }
      ;(window as unknown as { recorder: Recorder }).recorder = recorder
      const wall = (ms: number): number => performance.timeOrigin + ms
      // Luma comes first in planar formats; the others have four bytes a pixel, of which the second is green.
      const readCells = (bytes: Uint8Array, stride: number, format: string): number[] =>
        Array.from({ length: rows * cells }, (_, i) => {
          const [y, x] = [Math.floor(i / cells), i % cells].map((at) => at * cellPx + cellPx / 2) as [number, number]
          return bytes[y * stride + (/^(I4|NV)/.test(format) ? x : 4 * x + 1)] ?? 128
        })
      const read = async (entry: RawFrame, mediaTime: number): Promise<void> => {
        const frame = new VideoFrame(video)
        entry.aheadMs = frame.timestamp / 1000 - mediaTime * 1000
        try {
          const rect = { x: 0, y: 0, width: cells * cellPx, height: rows * cellPx }
          const bytes = new Uint8Array(frame.allocationSize({ rect }))
          const [plane] = await frame.copyTo(bytes, { rect })
          const { offset = 0, stride = rect.width } = plane ?? {}
          entry.levels = readCells(bytes.subarray(offset), stride, frame.format ?? '')
        } finally {
          frame.close()
        }
      }
      const onFrame = (_: number, metadata: VideoFrameCallbackMetadata): void => {
        const at = wall(performance.now())
        const { presentationTime, receiveTime, processingDuration, rtpTimestamp } = metadata
        const entry: RawFrame = {
          at,
          composed: wall(presentationTime),
          received: receiveTime === undefined ? undefined : wall(receiveTime),
          processing: processingDuration === undefined ? undefined : processingDuration * 1000,
          rtp: rtpTimestamp,
          aheadMs: 0,
          levels: [],
        }
        recorder.frames.push(entry)
        read(entry, metadata.mediaTime).catch(() => undefined)
        video.requestVideoFrameCallback(onFrame)
      }
      video.requestVideoFrameCallback(onFrame)
      window.addEventListener('keydown', (event) => recorder.keys.push(wall(event.timeStamp)), true)
    },
    { cells: CELLS, cellPx: CELL_PX, rows: ROWS },
  )
}

/** What was recorded since the last call. */
export async function takeRecording(page: Page): Promise<{ frames: PresentedFrame[]; keysMs: number[] }> {
  const { frames, keys } = await page.evaluate(() => {
    const { recorder } = window as unknown as { recorder: Recorder }
    return { frames: recorder.frames.splice(0), keys: recorder.keys.splice(0) }
  })
  return { frames: frames.map(decodeFrame), keysMs: keys }
}

/**
 * With WebRTC, the next frame can replace the presented one before the callback runs. Its pixels would make the presented
 * one look newer than it was, and the next one like a repetition.
 */
function decodeFrame({ at, composed, received, processing, rtp, aheadMs, levels }: RawFrame): PresentedFrame {
  const clock = decodeRow(levels.slice(0, CELLS))
  const isReplaced = rtp !== undefined && aheadMs > 1
  return {
    presentedMs: at,
    composedMs: composed,
    receivedMs: received,
    processingMs: processing,
    rtpTimestamp: rtp,
    clock: isReplaced && clock !== undefined ? clock - Math.round(aheadMs * CLOCK_TICKS_PER_MS) : clock,
    input: isReplaced ? undefined : decodeRow(levels.slice(CELLS, 2 * CELLS)),
    isBlack:
      levels.length === 0 ? undefined : levels.filter((level) => level < BLACK_BELOW).length > levels.length * 0.8,
  }
}
