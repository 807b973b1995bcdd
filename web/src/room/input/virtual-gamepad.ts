// SPDX-License-Identifier: Apache-2.0
// A gamepad that fingers or keys play, and that is read like a physical one. No DOM.

import { type Control, standardButtons } from './gamepad-layout.ts'
import type { BrowserGamepad } from './gamepads.ts'
import type { Clock } from './input-sender.ts'

/** A quicker tap could fall between two polls of the game. */
const SHORTEST_PRESS_MS = 50
const OPPOSITES: Partial<Record<Control, Control>> = { up: 'down', down: 'up', left: 'right', right: 'left' }

export class VirtualGamepad implements BrowserGamepad {
  readonly index: number = 0
  readonly mapping: string = 'standard'
  readonly isVirtual: boolean = true
  readonly axes: number[] = [0, 0, 0, 0]
  connected = false
  vibrationActuator: NonNullable<BrowserGamepad['vibrationActuator']> | null = null
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #onChange: () => void
  readonly #pressedAtMs = new Map<Control, number>()
  #held: ReadonlySet<Control> = new Set()

  constructor(clock: Pick<Clock, 'nowMs'>, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
  }

  get buttons(): BrowserGamepad['buttons'] {
    const nowMs = this.#clock.nowMs()
    for (const [control, atMs] of this.#pressedAtMs) {
      // A press counts from its first reading, so that a busy page loses none.
      if (atMs === Infinity) this.#pressedAtMs.set(control, nowMs)
      else if (nowMs - atMs >= SHORTEST_PRESS_MS) this.#pressedAtMs.delete(control)
    }
    return standardButtons({ has: (control) => this.#held.has(control) || this.#pressedAtMs.has(control) })
  }

  /** Holds exactly these controls. Of two opposite directions, the later one wins, as a D-pad cannot press both. */
  hold(controls: Iterable<Control>): void {
    const held = new Set<Control>()
    for (const control of controls) {
      held.add(control)
      if (!this.#held.has(control)) this.#pressedAtMs.set(control, Infinity)
      const opposite = OPPOSITES[control]
      if (opposite === undefined) continue
      held.delete(opposite)
      this.#pressedAtMs.delete(opposite)
    }
    this.#held = held
    this.#onChange()
  }

  /** `x` and `y` are -1..1. */
  tilt(stick: 0 | 1, x: number, y: number): void {
    this.axes.splice(2 * stick, 2, x, y)
    this.#onChange()
  }
}
