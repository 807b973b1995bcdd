// SPDX-License-Identifier: Apache-2.0
// What a viewer sees: whether the video advances, and what it shows.

import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { inboundStats } from '../browser.ts'

/** Columns and rows that a picture is reduced to. */
const COLUMNS = 48
const ROWS = 27

/** The picture's brightness, row by row, 0 to 255. */
export type Thumbnail = readonly number[]

/** The picture that the page shows now, made small. */
export async function thumbnail(page: Page): Promise<Thumbnail> {
  return await page.evaluate(
    ([columns, rows]) => {
      const video = document.querySelector('video')
      const context = new OffscreenCanvas(columns, rows).getContext('2d')
      if (video === null || context === null) throw new Error('the page has no video element')
      context.drawImage(video, 0, 0, columns, rows)
      const { data } = context.getImageData(0, 0, columns, rows)
      return Array.from({ length: columns * rows }, (_, at) =>
        Math.round(((data[4 * at] ?? 0) + 2 * (data[4 * at + 1] ?? 0) + (data[4 * at + 2] ?? 0)) / 4),
      )
    },
    [COLUMNS, ROWS] as const,
  )
}

/** Frames that the page's newest connection has decoded. */
export async function framesDecoded(page: Page): Promise<number> {
  return (await inboundStats(page))?.framesDecoded ?? 0
}

/** Waits until the page has decoded `frames` more frames on the connection that it has then. */
export async function videoMoves(page: Page, deadlineMs: number, frames = 15): Promise<void> {
  let before = await framesDecoded(page)
  const moved = async (): Promise<boolean> => {
    const now = await framesDecoded(page)
    // A new connection counts from the start.
    if (now < before) before = now
    return now >= before + frames
  }
  await waitFor(moved, { what: 'a moving picture', deadlineMs, everyMs: 100 })
}

/** What the page says of itself. */
export interface PageState {
  state: string
  code: string
  viewer: string | undefined
  seat: number | undefined
  engaged: boolean
}

/** The state of the viewer's page. */
export async function pageState(page: Page): Promise<PageState> {
  return await page.evaluate(() => {
    const { state, code, viewer, seat, engaged } = (window as unknown as { nestri: PageState }).nestri
    return { state, code, viewer, seat, engaged }
  })
}
