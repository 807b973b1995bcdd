// SPDX-License-Identifier: Apache-2.0
// Reads the test game (probe.c) from a page's decoded frames, and plays it with the gamepad.

import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { pressGamepad } from '../gamepad.ts'
import { until } from '../library/pages.ts'

/** A lamp is 0, 1, or 2 for more. */
export interface ProbeScreen {
  background: 'blue' | 'green'
  /** In Documents, AppData, the registry, and beside the program. */
  saves: number[]
  isInstalled: boolean
  isPatched: boolean
  isDxvk: boolean
  /** Width by height of what the game draws, without bars. */
  aspect: number
}

const BUTTONS = { a: 0, b: 1, x: 2, y: 3 }

/** Undefined unless the whole game is on the screen, with its four corners. */
export async function readProbe(page: Page): Promise<ProbeScreen | undefined> {
  return await page.evaluate((): ProbeScreen | undefined => {
    const video = document.querySelector('video')
    const { videoWidth: width = 0, videoHeight: height = 0 } = video ?? {}
    const canvas = width === 0 ? null : new OffscreenCanvas(width, height).getContext('2d')
    if (!video || !canvas) return undefined
    canvas.drawImage(video, 0, 0)
    const { data } = canvas.getImageData(0, 0, width, height)
    const at = (x: number, y: number): string => {
      const start = 4 * (Math.round(y) * width + Math.round(x))
      return [...data.subarray(start, start + 3)].map((value) => Number(value > 128)).join('')
    }
    const columns = [...Array(width).keys()].filter((x) => at(x, height * 0.6) !== '000')
    const rows = [...Array(height).keys()].filter((y) => at(width * 0.44, y) !== '000')
    const [left = 0, right = 0, top = 0, bottom = 0] = [columns[0], columns.at(-1), rows[0], rows.at(-1)]
    const inGame = (x: number, y: number): string => at(left + x * (right - left), top + y * (bottom - top))
    const background = ({ '001': 'blue', '010': 'green' } as const)[inGame(0.3, 0.6)]
    const corners = [0.01, 0.99].flatMap((x) => [0.02, 0.98].map((y) => inGame(x, y)))
    if (background === undefined || corners.some((colour) => colour !== '111')) return undefined
    const lamps = [1, 2, 3, 4, 5, 6, 7].map((lamp) => ['000', '100', '110'].indexOf(inGame(lamp / 8, 0.25)))
    const [isInstalled, isPatched, isDxvk] = [lamps[4] === 1, lamps[5] === 1, lamps[6] === 1]
    const aspect = Math.round((10 * (right - left)) / (bottom - top)) / 10
    return { background, saves: lamps.slice(0, 4), isInstalled, isPatched, isDxvk, aspect }
  })
}

/** Waits until the game shows all of `wanted`. */
export async function probeShows(page: Page, wanted: Partial<ProbeScreen>, deadlineMs = 60_000): Promise<void> {
  let seen: ProbeScreen | undefined
  const isShown = async (): Promise<boolean> => {
    seen = await readProbe(page)
    return JSON.stringify({ ...seen, ...wanted }) === JSON.stringify(seen)
  }
  await until('the game', isShown, deadlineMs).catch(async () =>
    assert.fail(`wanted ${JSON.stringify(wanted)}, saw ${JSON.stringify(seen)}\n${await page.innerText('body')}`),
  )
}

/** Holds a button until the game shows its effect. */
export async function holdUntilShown(
  page: Page,
  button: keyof typeof BUTTONS,
  wanted: Partial<ProbeScreen>,
): Promise<void> {
  await pressGamepad(page, BUTTONS[button], true)
  await probeShows(page, wanted)
  await pressGamepad(page, BUTTONS[button], false)
}
