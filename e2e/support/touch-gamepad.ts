// SPDX-License-Identifier: Apache-2.0
// Plays the gamepad on a page's screen with real touch events.

import assert from 'node:assert/strict'
import { pause } from '@nestri/runtime'
import type { Page } from 'playwright-core'

/** A control's name (`Left`, `A`, `Start`, `Left stick`), or two names for the point between them (`['Up', 'Left']`). */
export type TouchTarget = string | readonly [string, string]

export interface Thumbs {
  /** Puts a finger on a control. A finger that is down already slides there. */
  hold: (target: TouchTarget, finger?: number) => Promise<void>
  /** Holds a stick at `x` and `y`, each -1..1. */
  tilt: (stick: string, x: number, y: number) => Promise<void>
  /** Lifts all fingers. */
  release: () => Promise<void>
  press: (target: TouchTarget, durationMs?: number) => Promise<void>
}

interface Point {
  x: number
  y: number
}

const FULL_TILT_PX = 50

/** The page needs `hasTouch`, and no gamepad plugged in. */
export async function thumbsOn(page: Page): Promise<Thumbs> {
  const devtools = await page.context().newCDPSession(page)
  const fingers = new Map<number, Point>()
  const put = async (point: Point, finger = 0): Promise<void> => {
    const type = fingers.has(finger) ? 'touchMove' : 'touchStart'
    fingers.set(finger, point)
    const touchPoints = [...fingers].map(([id, { x, y }]) => ({ id, x, y }))
    await devtools.send('Input.dispatchTouchEvent', { type, touchPoints })
  }
  const release = async (): Promise<void> => {
    if (fingers.size > 0) await devtools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
    fingers.clear()
  }
  return {
    release,
    hold: async (target, finger) => await put(await centreOf(page, target), finger),
    tilt: async (stick, x, y) => {
      const centre = await centreOf(page, stick)
      await put(centre)
      await put({ x: centre.x + x * FULL_TILT_PX, y: centre.y + y * FULL_TILT_PX })
    },
    press: async (target, durationMs = 120) => {
      await put(await centreOf(page, target))
      await pause(durationMs)
      await release()
    },
  }
}

async function centreOf(page: Page, target: TouchTarget): Promise<Point> {
  if (typeof target !== 'string') {
    const [a, b] = [await centreOf(page, target[0]), await centreOf(page, target[1])]
    return { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }
  }
  const control = page.locator('.touch-pad').getByLabel(target, { exact: true })
  await control.waitFor()
  const box = await control.boundingBox()
  assert.ok(box, `${target} is on the screen`)
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 }
}
