// SPDX-License-Identifier: Apache-2.0
// The messages with which pages draw the room's pointer, while the runner leaves it out of the video (ADR 75).

import * as v from 'valibot'

/** Longest side of a pointer's image. Such an image still fits into one message; a larger one stays in the video. */
export const MAX_POINTER_PX = 96

const MAX_DESKTOP_PX = 32_767

function pixels(min: number, max: number): v.GenericSchema<number> {
  return v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
}

/** The image comes from the game. It is plain pixels, so that no image decoder reads what a game has made. */
const pointerImage = v.pipe(
  v.object({
    widthPx: pixels(1, MAX_POINTER_PX),
    heightPx: pixels(1, MAX_POINTER_PX),
    /** The hot spot: the pixel of the image that points. */
    hotX: pixels(0, MAX_POINTER_PX - 1),
    hotY: pixels(0, MAX_POINTER_PX - 1),
    /** Rows from the top, in base64. Colours are not multiplied by their opacity. */
    rgba: v.pipe(v.string(), v.base64()),
  }),
  v.check(({ widthPx, heightPx, hotX, hotY }) => hotX < widthPx && hotY < heightPx, 'has its hot spot outside'),
  v.check(({ widthPx, heightPx, rgba }) => decodedBytes(rgba) === 4 * widthPx * heightPx, 'has the wrong length'),
)
export type PointerImage = v.InferOutput<typeof pointerImage>

/** Where the hot spot is, on the part of the desktop that the video shows, and the size of that part. */
const pointerPosition = v.object({
  x: pixels(0, MAX_DESKTOP_PX),
  y: pixels(0, MAX_DESKTOP_PX),
  widthPx: pixels(1, MAX_DESKTOP_PX),
  heightPx: pixels(1, MAX_DESKTOP_PX),
})
export type PointerPosition = v.InferOutput<typeof pointerPosition>

/**
 * From the runner, through the relay, to pages that have sent `draw-pointer`. Without `position` they draw nothing: the
 * pointer is hidden, or in the video. Without `image` the last one holds.
 */
export const pointerUpdate = v.object({
  type: v.literal('pointer'),
  position: v.exactOptional(pointerPosition),
  image: v.exactOptional(pointerImage),
})
export type PointerUpdate = v.InferOutput<typeof pointerUpdate>

/**
 * From a page: it can draw the pointer. `isFree`: its player points with a mouse that is not captured. Only while the
 * room's stats have `sendsPointer`, and again after each `room-state`.
 */
export const drawPointer = v.object({ type: v.literal('draw-pointer'), isFree: v.boolean() })
export type DrawPointer = v.InferOutput<typeof drawPointer>

function decodedBytes(base64: string): number {
  return (base64.length / 4) * 3 - Number(base64.endsWith('=')) - Number(base64.endsWith('=='))
}
