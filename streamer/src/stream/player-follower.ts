// SPDX-License-Identifier: Apache-2.0
// `display.followPlayer`: gives the room's screen the size and shape of the first player's window, within the room's
// limits. The size stays when that player leaves, so that a reload does not resize the game twice.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import type { SharedScreen } from './shared-screen.ts'

/** A size must stay the same for this long: each change costs a key frame, and the game new buffers. */
export const SETTLE_MS = 600
/** The limits of `display.widthPixels` and `display.heightPixels` in the CRD. */
const SMALLEST: Resolution = { widthPx: 320, heightPx: 240 }
const LARGEST: Resolution = { widthPx: 7680, heightPx: 4320 }
/** Longer side to shorter side. The widest monitors have 32:9. */
const MAX_ASPECT = 4

/** The stream's size for a player's window: its shape, with no more pixels than it or the room has. Pure. */
export function sizeForPlayer(window: Resolution, room: Resolution): Resolution {
  const [widthPx, heightPx] = [Math.max(1, window.widthPx), Math.max(1, window.heightPx)]
  const aspect = clamp(widthPx / heightPx, 1 / MAX_ASPECT, MAX_ASPECT)
  const roomPixels = room.widthPx * room.heightPx
  const heightAt = (pixels: number): number => Math.sqrt(pixels / aspect)
  const least = Math.max(SMALLEST.heightPx, SMALLEST.widthPx / aspect)
  const most = Math.min(heightAt(roomPixels), LARGEST.heightPx, LARGEST.widthPx / aspect)
  const height = clamp(heightAt(widthPx * heightPx), least, most)
  // A room that is too small for this shape keeps its minimum sides and its pixel limit, and the shape gives way.
  const width = even(clamp(height * aspect, SMALLEST.widthPx, roomPixels / SMALLEST.heightPx))
  return { widthPx: width, heightPx: even(clamp(height, SMALLEST.heightPx, roomPixels / width)) }
}

/** The largest width and the largest height that `sizeForPlayer` returns for a room. Pure. */
export function largestSides(room: Resolution): Resolution {
  const side = Math.ceil(Math.sqrt(room.widthPx * room.heightPx * MAX_ASPECT) / 2) * 2
  return { widthPx: Math.min(side, LARGEST.widthPx), heightPx: Math.min(side, LARGEST.heightPx) }
}

export class PlayerFollower implements Disposable {
  readonly #screen: SharedScreen
  readonly #room: Resolution
  #wanted: Resolution | undefined
  #timer: NodeJS.Timeout | undefined

  /** @param room `display.widthPixels` and `display.heightPixels` */
  constructor(screen: SharedScreen, room: Resolution) {
    this.#screen = screen
    this.#room = room
  }

  /** Takes a player's report. Only that of the viewer `followed` counts. */
  report({ viewer, screen }: { viewer: string; screen: Resolution }, followed: string | undefined): void {
    // A hidden window has no size.
    if (viewer !== followed || screen.widthPx === 0 || screen.heightPx === 0) return
    const size = sizeForPlayer(screen, this.#room)
    if (isDeepStrictEqual(size, this.#wanted)) return
    this.#wanted = size
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#screen.update({ size }), SETTLE_MS)
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }
}

/** `most` wins if the limits contradict each other. */
function clamp(value: number, least: number, most: number): number {
  return Math.min(most, Math.max(least, value))
}

/** Rounds down, but not for the error of a square root. */
function even(value: number): number {
  return 2 * Math.floor(value / 2 + 1e-6)
}
