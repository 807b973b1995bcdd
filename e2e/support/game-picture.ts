// SPDX-License-Identifier: Apache-2.0
// Tells from the page's video whether a game that the test knows nothing about reacts to its controls.

import { DeadlineError, waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { pressGamepad, tiltGamepad } from './gamepad.ts'

export type Control =
  /** Of the standard gamepad layout. */
  | { button: number }
  | { axis: number; to: number }
  | { key: string }
  /** A key that is released at once, for games that act on the release. */
  | { tap: string }
  /** A place in the picture, as fractions of its width and height. */
  | { click: readonly [number, number] }

export interface Reaction {
  /** Changes the picture. */
  press: Control
  /** Brings the former picture back. By default, releasing `press` does. */
  back?: Control | 'never'
  /** Pressed whenever there was no reaction, to get past menus. */
  advance?: Control
  /** How often in a row it must react; by default three times. One is enough on a still title screen. */
  times?: number
  /** The part of the picture to watch, as fractions: left, top, width and height. By default all of it. */
  area?: readonly [number, number, number, number]
  /** The share of that part that changes at least. By default a fifth. */
  share?: number
}

const [COLUMNS, ROWS] = [64, 48]
/** A change of a colour channel that the encoder does not cause. */
const VISIBLE = 32
const REACTS_WITHIN_MS = 4_000
const RESTS_MS = 1_000
const ADVANCE_MS = 500

/** RGBA values of the picture, scaled down; all zero while there is none. */
export async function look(page: Page, area: Reaction['area'] = [0, 0, 1, 1]): Promise<number[]> {
  return await page.evaluate(
    ([columns, rows, left, top, width, height]) => {
      const video = document.querySelector('video')
      const context = new OffscreenCanvas(columns, rows).getContext('2d')
      if (context === null) throw new Error('no 2d context')
      if (video !== null && video.readyState >= 2) {
        const { videoWidth: x, videoHeight: y } = video
        context.drawImage(video, left * x, top * y, width * x, height * y, 0, 0, columns, rows)
      }
      return [...context.getImageData(0, 0, columns, rows).data]
    },
    [COLUMNS, ROWS, ...area] as const,
  )
}

/** The share of pixels that differ visibly. Missing ones are black. */
export function difference(first: readonly number[], second: readonly number[]): number {
  let count = 0
  for (let at = 0; at < first.length; at += 4) {
    if ([at, at + 1, at + 2].some((index) => Math.abs((first[index] ?? 0) - (second[index] ?? 0)) > VISIBLE)) count++
  }
  return count / (COLUMNS * ROWS)
}

async function set(page: Page, control: Control, isHeld: boolean): Promise<void> {
  if ('button' in control) await pressGamepad(page, control.button, isHeld)
  else if ('axis' in control) await tiltGamepad(page, control.axis, isHeld ? control.to : 0)
  else if ('key' in control) await page.keyboard[isHeld ? 'down' : 'up'](control.key)
  else if (!isHeld) return
  else if ('tap' in control) await page.keyboard.press(control.tap, { delay: ADVANCE_MS })
  else await click(page, control.click)
}

async function click(page: Page, place: readonly [number, number]): Promise<void> {
  const point = await page.locator('#video').evaluate((video: HTMLVideoElement, [left, top]) => {
    const { x, y, width, height } = video.getBoundingClientRect()
    const scale = Math.min(width / video.videoWidth, height / video.videoHeight)
    return {
      x: x + width / 2 + (left - 0.5) * scale * video.videoWidth,
      y: y + height / 2 + (top - 0.5) * scale * video.videoHeight,
    }
  }, place)
  await page.mouse.click(point.x, point.y)
}

/** Whether the condition becomes true in time. */
export async function happens(
  condition: () => Promise<boolean>,
  deadlineMs: number = REACTS_WITHIN_MS,
): Promise<boolean> {
  return await waitFor(condition, { what: 'it', deadlineMs }).catch((error: unknown) => {
    if (error instanceof DeadlineError) return false
    throw error
  })
}

/** Holds a control until `hasEffect`. False if it had none. */
async function hold(
  page: Page,
  control: Control,
  hasEffect: () => Promise<boolean>,
  deadlineMs?: number,
): Promise<boolean> {
  await set(page, control, true)
  const hadEffect = await happens(hasEffect, deadlineMs)
  await set(page, control, false)
  return hadEffect
}

/** The picture goes on changing after a control is released, for as long as the stream's latency. */
export async function comesToRest(page: Page, area: Reaction['area'], share: number): Promise<boolean> {
  const rests = async (): Promise<boolean> => {
    const before = await look(page, area)
    return !(await happens(async () => difference(before, await look(page, area)) > share / 2, RESTS_MS))
  }
  return await happens(rests)
}

/** Takes the seat with the left stick's button, which games rarely use. Keys reach the game only after that. */
export async function takeSeat(page: Page, deadlineMs: number): Promise<void> {
  const hasSeat = async (): Promise<boolean> =>
    await page.evaluate(() => (window as unknown as { nestri: { seat?: number } }).nestri.seat === 0)
  await waitFor(async () => await hold(page, { button: 10 }, hasSeat), { what: 'the seat', deadlineMs })
}

/** Waits until more of the picture is lit than the pointer covers. */
export async function showsPicture(page: Page, deadlineMs: number): Promise<void> {
  await waitFor(async () => difference(await look(page), []) > 0.003, { what: 'a picture', deadlineMs, everyMs: 100 })
}

/**
 * Waits until the picture changes on command and otherwise stands still, several times in a row. Loading screens and
 * animations change it too, but not so.
 */
export async function reacts(page: Page, reaction: Reaction, deadlineMs: number): Promise<void> {
  const { press, back, advance, area, share = 0.2, times = 3 } = reaction
  // The picture must stand still for as long as the last reaction took.
  let stillMs = back === 'never' ? REACTS_WITHIN_MS : 0
  const reactsOnce = async (): Promise<boolean> => {
    const before = await look(page, area)
    const hasChanged = async (): Promise<boolean> => difference(before, await look(page, area)) > share
    const isBack = async (): Promise<boolean> => difference(before, await look(page, area)) < share / 2
    if (await happens(hasChanged, stillMs)) return false
    const pressedAt = performance.now()
    // A change that cannot be undone gets no second try, so a slow one must not be missed.
    const isLate = async (): Promise<boolean> =>
      back === 'never' && advance === undefined && (await happens(hasChanged, 5 * REACTS_WITHIN_MS))
    if (!(await hold(page, press, hasChanged)) && !(await isLate())) return false
    if (back === 'never') return times === 1 || (await comesToRest(page, area, share))
    stillMs = performance.now() - pressedAt
    return back === undefined ? await happens(isBack) : await hold(page, back, isBack)
  }
  let inARow = 0
  const hasReacted = async (): Promise<boolean> => {
    inARow = (await reactsOnce()) ? inARow + 1 : 0
    if (inARow === 0 && advance !== undefined) await hold(page, advance, () => Promise.resolve(false), ADVANCE_MS)
    return inARow === times
  }
  await waitFor(hasReacted, { what: `a reaction to ${JSON.stringify(press)}`, deadlineMs })
}
