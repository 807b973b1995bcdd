// SPDX-License-Identifier: Apache-2.0
// Converts wheel events to notches. Browsers report pixels or lines, and their number per notch depends on system, zoom
// and settings. The legacy `wheelDelta`, 120 per notch, is the most consistent value. Pure.

/** One notch of a wheel, in the units of the protocol. */
export const NOTCH = 120
/** Pixels of a touchpad that scroll as far as a notch. */
const PIXELS_PER_NOTCH = 100
/** Lines of a notch where nobody has changed the system's setting. */
const LINES_PER_NOTCH = 3
/** Safari tells wheels in pixels alone: 40 for a line of macOS, which counts lines in 1/65536. Fingers move whole pixels. */
const MAC_WHEEL_PIXELS = 40 / 65536
/** `wheelDelta` for a pixel of a touchpad, in Firefox and on macOS. */
const TOUCHPAD_FACTOR = 3
/** Events closer to each other than this belong to one movement of the fingers. */
const STREAM_MS = 250

/** What a `WheelEvent` tells. `wheelDelta` is in no standard, but in all browsers; it counts the other way round. */
export interface WheelTurn {
  deltaX: number
  deltaY: number
  /** 0 = pixels, 1 = lines, 2 = pages. */
  deltaMode: number
  wheelDeltaX?: number
  wheelDeltaY?: number
  timeStamp: number
}

/** Tells wheels from touchpads and counts both in 1/120 notch. */
export class WheelCounter {
  readonly #isApple: boolean
  #smoothUntilMs = Number.NEGATIVE_INFINITY

  /** `isApple`: the system accelerates wheels, so that a slow notch is a tenth of a line. */
  constructor(isApple: boolean) {
    this.#isApple = isApple
  }

  /** Units of one event, positive to the right and down. */
  units(turn: WheelTurn): { x: number; y: number } {
    // Firefox tells lines only to who asks for the mode before it reads a distance.
    const { deltaMode } = turn
    if (deltaMode !== 0) {
      const convert = deltaMode === 1 ? (lines: number) => this.#fromLines(lines) : notchOf
      return { x: convert(turn.deltaX), y: convert(turn.deltaY) }
    }
    const { deltaX, deltaY, wheelDeltaX = 0, wheelDeltaY = 0, timeStamp } = turn
    // Fingers that scroll tell many distances, of which one may look like a notch.
    if (timeStamp >= this.#smoothUntilMs) {
      const isWhole = wheelDeltaX % NOTCH === 0 && wheelDeltaY % NOTCH === 0 && (wheelDeltaX !== 0 || wheelDeltaY !== 0)
      if (isWhole) return { x: 0 - wheelDeltaX, y: 0 - wheelDeltaY }
      // A wheel turns along one axis: the other distance is 0.
      if (this.#isApple && isMacWheel(deltaX + deltaY)) return { x: notchOf(deltaX), y: notchOf(deltaY) }
    }
    this.#smoothUntilMs = timeStamp + STREAM_MS
    return { x: this.#fromPixels(deltaX, wheelDeltaX), y: this.#fromPixels(deltaY, wheelDeltaY) }
  }

  #fromPixels(pixels: number, wheelDelta: number): number {
    const isTouchpad = Math.abs(wheelDelta + pixels * TOUCHPAD_FACTOR) <= 1
    // Wheels with finer steps tell parts of a notch.
    if (!this.#isApple && wheelDelta !== 0 && !isTouchpad) return 0 - wheelDelta
    return (pixels * NOTCH) / PIXELS_PER_NOTCH
  }

  #fromLines(lines: number): number {
    // A whole number that is no multiple of three is a notch of somebody who has set another number of lines.
    if (this.#isApple || (Number.isInteger(lines) && lines % LINES_PER_NOTCH !== 0)) return notchOf(lines)
    return (lines * NOTCH) / LINES_PER_NOTCH
  }
}

function notchOf(delta: number): number {
  return Math.sign(delta) * NOTCH
}

function isMacWheel(pixels: number): boolean {
  return !Number.isInteger(pixels) && Number.isInteger(pixels / MAC_WHEEL_PIXELS)
}
