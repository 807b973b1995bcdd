// SPDX-License-Identifier: Apache-2.0
// What a game's frame rate says about lag. Runner, relay and page share these rules. Pure.

/** A still screen is repeated twice a second. */
const STILL_FPS = 3
/** Many games stop at this rate, whatever the room offers. */
const ENOUGH_FPS = 60
/** Half of 60 Hz, and half of the 70 Hz of VGA, as in Doom. */
const COMMON_CAPS_FPS = [30, 35]
/** A count over one second is off by up to one frame, and the second is not exact. */
export const FPS_TOLERANCE = 1.5

/** Whether the video only repeats a frame, as for a puzzle or a paused game. */
export function isStill(fps: number): boolean {
  return fps <= STILL_FPS
}

/** Whether many games limit themselves to this rate. */
export function isCommonCap(fps: number): boolean {
  return COMMON_CAPS_FPS.some((cap) => Math.abs(fps - cap) <= FPS_TOLERANCE)
}

/**
 * The rate by which game and encoder are judged: the game's own if it draws all that it wants, or else the room's.
 * @param isOverloaded the stat `gameOverloaded`. Without it, only a common cap counts as the game's own rate
 */
export function expectedFps(fps: number, targetFps: number, isOverloaded: boolean | undefined): number {
  const isOwnRate = isStill(fps) || !(isOverloaded ?? !isCommonCap(fps))
  return Math.min(isOwnRate ? fps : targetFps, ENOUGH_FPS)
}
