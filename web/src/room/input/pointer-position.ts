// SPDX-License-Identifier: Apache-2.0
// Where the room's pointer is on the video, and whether it is following the player's hand. Pure.

import type { PointerPosition, VideoLayout } from '@nestri/protocol'

/** How long the room may take to confirm a position: a round trip, and a lost TCP segment or a busy page. */
export const CONFIRM_MS = 1_000
/** Both directions round to whole pixels of the desktop. */
const TOLERANCE_PX = 2

export interface Point {
  x: number
  y: number
}

/**
 * The share of a frame's width and height that the desktop fills; the rest are bars on both sides. As `placementOf` of
 * the encoder process, which stretches the desktop to the room's shape in frames of another size.
 */
export function desktopShare(area: PointerPosition, frame: Point, layout: VideoLayout | undefined): Point {
  let ratio = area.widthPx / area.heightPx / (frame.x / frame.y)
  if (layout?.shape !== undefined) {
    const { desktop, shape } = layout
    if (desktop.widthPixels !== frame.x || desktop.heightPixels !== frame.y)
      ratio *= shape.widthPixels / shape.heightPixels / (desktop.widthPixels / desktop.heightPixels)
  }
  return { x: Math.min(1, ratio), y: Math.min(1, 1 / ratio) }
}

/** The positions that this page has sent lately, each 0..1 over the frame. */
export class HandTrail {
  #sent: (Point & { atMs: number })[] = []

  /** The newest position, and when the hand came there. */
  get last(): (Point & { atMs: number }) | undefined {
    return this.#sent.at(-1)
  }

  add({ x, y }: Point, nowMs: number): void {
    if (this.last?.x !== x || this.last.y !== y) this.#sent.push({ x, y, atMs: nowMs })
    this.#expire(nowMs)
  }

  /** False if the game, a gamepad or another player has put the pointer where this hand has not been lately. */
  leads(pointer: PointerPosition, share: Point, nowMs: number): boolean {
    this.#expire(nowMs)
    const index = this.#sent.findIndex(
      ({ x, y }) =>
        Math.abs(onDesktop(x, share.x, pointer.widthPx) - pointer.x) <= TOLERANCE_PX &&
        Math.abs(onDesktop(y, share.y, pointer.heightPx) - pointer.y) <= TOLERANCE_PX,
    )
    // The room has passed the earlier ones, so a return to one of them is the game's doing.
    if (index > 0) this.#sent.splice(0, index)
    return index >= 0
  }

  /** A position counts from when the hand has left it. */
  #expire(nowMs: number): void {
    while ((this.#sent[1]?.atMs ?? nowMs) < nowMs - CONFIRM_MS) this.#sent.shift()
  }
}

/** As in the room, a position on a bar is the desktop's edge beside it. */
function onDesktop(inFrame: number, share: number, lengthPx: number): number {
  return Math.max(0, Math.min(1, (inFrame - 0.5) / share + 0.5)) * (lengthPx - 1)
}
