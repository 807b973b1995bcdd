// SPDX-License-Identifier: Apache-2.0
// Keeps the chord that opens the session's menu (both shoulders, Back and Start) from the game, in which Back and Start
// would open RetroArch's menu or reset a console. Pure.

import { GAMEPAD_BUTTONS, type GamepadButtonName } from '@nestri/protocol'

/** Four fingers never land at once, so Back and Start wait this long for the shoulders. */
export const CHORD_WAIT_MS = 80

function mask(...names: GamepadButtonName[]): number {
  return names.reduce((bits, name) => bits | (1 << GAMEPAD_BUTTONS.indexOf(name)), 0)
}

const SHOULDERS = mask('leftShoulder', 'rightShoulder')
const MIDDLE = mask('back', 'start')

export class SessionChord {
  /** Changes of Back and Start that the game has not seen yet. */
  #delayed: { atMs: number; buttons: number }[] = []
  #passed = 0
  /** Buttons that stay hidden until they are released. */
  #withheld = 0

  /** The buttons that the game may see. Call it at each poll of one gamepad. */
  filter(buttons: number, nowMs: number): number {
    this.#withheld &= buttons
    if ((buttons & SHOULDERS) === SHOULDERS) {
      this.#withheld |= (buttons & MIDDLE) === MIDDLE ? MIDDLE | SHOULDERS : buttons & MIDDLE
      this.#delayed = []
      this.#passed = 0
    }
    const visible = buttons & ~this.#withheld
    const middle = visible & MIDDLE
    if (middle !== (this.#delayed.at(-1)?.buttons ?? this.#passed)) this.#delayed.push({ atMs: nowMs, buttons: middle })
    const [next] = this.#delayed
    if (next !== undefined && nowMs - next.atMs >= CHORD_WAIT_MS) {
      this.#passed = next.buttons
      this.#delayed.shift()
    }
    return (visible & ~MIDDLE) | this.#passed
  }
}
