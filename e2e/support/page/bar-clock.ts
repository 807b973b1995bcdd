// SPDX-License-Identifier: Apache-2.0
// Reads the decoded frames of nestri-bar-clock (streamer/native/tools/bar-clock.cpp) in a page on the same machine.

import { setTimeout as wait } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { ROOT } from '../config.ts'

export const BAR_CLOCK: string = `${ROOT}streamer/native/build/nestri-bar-clock`

export interface BarClockSamples {
  /** For each frame that the page has shown, the time since the game began to draw it. */
  agesMs: number[]
  /** How many of these frames mixed two of the game's. */
  torn: number
  /** From a key press in the page to the frame that shows it. */
  keysMs: number[]
}

type Reader = Window & { barClock: BarClockSamples & { isDone: boolean } }

const KEY_HELD_MS = 120

/** Reads each frame for that long. With `pressesKeys` the page must hold the seat. */
export async function readBarClock(page: Page, durationMs: number, pressesKeys = false): Promise<BarClockSamples> {
  await page.evaluate(startReading)
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
    if (pressesKeys) await page.keyboard.press('KeyA', { delay: KEY_HELD_MS })
    // Presses must not fall on one phase of the game's frames.
    await wait(KEY_HELD_MS + 20 * Math.random())
  }
  return await page.evaluate(() => Object.assign((window as unknown as Reader).barClock, { isDone: true }))
}

/** Runs in the page. */
function startReading(): void {
  const [bars, rows, clockBits, ticksPerMs] = [32, 100, 24, 10]
  const video = [...document.querySelectorAll('video')].find(({ videoWidth }) => videoWidth > 0)
  const context = new OffscreenCanvas(3 * bars, rows).getContext('2d', { willReadFrequently: true })
  if (video === undefined || context === null) throw new Error('the page has no video')
  const samples: Reader['barClock'] = { agesMs: [], torn: 0, keysMs: [], isDone: false }
  Object.assign(window, { barClock: samples })
  let pressedAtMs: number | undefined
  addEventListener('keydown', () => (pressedAtMs = performance.now()), true)
  const read: VideoFrameRequestCallback = (_, { presentationTime }) => {
    if (samples.isDone) return
    video.requestVideoFrameCallback(read)
    context.drawImage(video, 0, 0, 3 * bars, rows)
    const { data } = context.getImageData(0, 0, 3 * bars, rows)
    const [top = 0, bottom = 0] = [2, rows - 3].map((row) => {
      const isLit = (bar: number): boolean => (data[((row * bars + bar) * 3 + 1) * 4 + 1] ?? 0) > 128
      return Array.from({ length: bars }, (_none, bar) => (isLit(bar) ? 2 ** bar : 0)).reduce((sum, bit) => sum + bit)
    })
    const hasClock = (code: number): boolean => (((code >>> clockBits) ^ code) & 127) === 127
    if (!hasClock(top) && !hasClock(bottom)) return
    if (top !== bottom || !hasClock(top)) samples.torn += 1
    const nowTicks = Math.round((performance.timeOrigin + presentationTime) * ticksPerMs)
    const ageTicks = (code: number): number => (nowTicks - code) % 2 ** clockBits
    const ageMs = Math.max(...[top, bottom].filter(hasClock).map(ageTicks)) / ticksPerMs
    samples.agesMs.push(ageMs)
    if (pressedAtMs === undefined || Math.min(top, bottom) < 2 ** (bars - 1)) return
    // A late frame may still show the press before.
    if (presentationTime - ageMs < pressedAtMs) return
    samples.keysMs.push(presentationTime - pressedAtMs)
    pressedAtMs = undefined
  }
  video.requestVideoFrameCallback(read)
}
