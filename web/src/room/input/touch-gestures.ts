// SPDX-License-Identifier: Apache-2.0
// Translates touch gestures to mouse input, with absolute (`direct`) or relative (`trackpad`) positioning. In both
// modes a tap clicks, a long press right-clicks, and two fingers scroll. No DOM: touches, clock and sender are
// injected.

import type { Clock, InputSender } from './input-sender.ts'
import { BTN_LEFT, BTN_RIGHT } from './keymap.ts'

export type TouchMode = 'direct' | 'trackpad'

/** A finger's place on the screen, in px of the page. */
export interface Point {
  x: number
  y: number
}

export interface TouchGesturesOptions {
  sender: Pick<InputSender, 'moveBy' | 'button' | 'wheel'>
  clock: Clock
  mode: () => TouchMode
  /** Puts the pointer there. */
  position: (spot: Point) => void
  /** Factor of the pointer's movement on the trackpad. */
  speed: () => number
  /** Something happened that the finger should feel. */
  onLongPress: () => void
}

/** A finger that trembles still rests. */
const SLOP_PX = 8
const LONG_PRESS_MS = 500
/** A click lasts for longer than a game takes from one look at its mouse to the next. */
const CLICK_MS = 50
/** A finger that is back so soon after a tap drags, on the trackpad. */
const TAP_DRAG_MS = 250
/** Two fingers that leave within this time, without having moved, click with the right button. */
const TWO_TAP_MS = 300
/** Way of two fingers that turns the wheel by one notch of 120. */
const NOTCH_PX = 40

interface Finger extends Point {
  start: Point
}

/** `still`: one finger that may become anything; `over`: nothing more comes of this touch. */
type Gesture =
  | { kind: 'none' | 'still' | 'moves' | 'over' }
  | { kind: 'holds'; button: number }
  | { kind: 'two'; atMs: number; moved: boolean }

export class TouchGestures {
  readonly #options: TouchGesturesOptions
  readonly #fingers = new Map<number, Finger>()
  #gesture: Gesture = { kind: 'none' }
  #cancelLongPress: (() => void) | undefined
  /** Ends the click of a tap. */
  #finishClick: (() => void) | undefined
  #tappedAtMs = Number.NEGATIVE_INFINITY

  constructor(options: TouchGesturesOptions) {
    this.#options = options
  }

  down(id: number, spot: Point): void {
    const { clock, mode, position } = this.#options
    this.#finishClick?.()
    this.#fingers.set(id, { ...spot, start: spot })
    if (this.#fingers.size === 2) {
      this.#release()
      this.#gesture = { kind: 'two', atMs: clock.nowMs(), moved: false }
    }
    if (this.#fingers.size > 1) return
    this.#gesture = { kind: 'still' }
    if (mode() === 'direct') position(spot)
    else if (clock.nowMs() - this.#tappedAtMs < TAP_DRAG_MS) {
      this.#hold(BTN_LEFT)
      return
    }
    this.#cancelLongPress = clock.after(LONG_PRESS_MS, () => {
      this.#hold(BTN_RIGHT)
      this.#options.onLongPress()
    })
  }

  move(id: number, spot: Point): void {
    const finger = this.#fingers.get(id)
    if (finger === undefined) return
    const way = { x: spot.x - finger.x, y: spot.y - finger.y }
    const isFar = Math.hypot(spot.x - finger.start.x, spot.y - finger.start.y) > SLOP_PX
    // What it trembled counts once it moves.
    if (this.#gesture.kind === 'still' && !isFar) return
    Object.assign(finger, spot)
    if (this.#gesture.kind === 'two') {
      this.#gesture.moved ||= isFar
      if (this.#gesture.moved) this.#scroll(way)
      return
    }
    if (this.#gesture.kind === 'still') this.#begin(finger)
    if (this.#gesture.kind !== 'moves' && this.#gesture.kind !== 'holds') return
    const { mode, position, sender, speed } = this.#options
    if (mode() === 'direct') position(spot)
    else sender.moveBy(speed() * way.x, speed() * way.y)
  }

  up(id: number): void {
    const finger = this.#fingers.get(id)
    if (finger === undefined) return
    this.#fingers.delete(id)
    const gesture = this.#gesture
    if (gesture.kind === 'still') {
      this.#click(BTN_LEFT)
      this.#tappedAtMs = this.#options.clock.nowMs()
    }
    if (gesture.kind === 'two' && !gesture.moved && this.#options.clock.nowMs() - gesture.atMs < TWO_TAP_MS) {
      this.#click(BTN_RIGHT)
    }
    this.#release()
    this.#gesture = { kind: this.#fingers.size === 0 ? 'none' : 'over' }
  }

  /** The browser took the touch over, or the player has stopped playing. */
  cancel(): void {
    this.#finishClick?.()
    this.#release()
    this.#fingers.clear()
    this.#gesture = { kind: 'none' }
  }

  /** One finger that rested moves: on the trackpad the pointer goes along, else it drags from where it came down. */
  #begin({ start }: Finger): void {
    if (this.#options.mode() === 'trackpad') {
      this.#cancelLongPress?.()
      this.#gesture = { kind: 'moves' }
      return
    }
    this.#options.position(start)
    this.#hold(BTN_LEFT)
  }

  #scroll(way: Point): void {
    // Both fingers tell of the same movement; the picture follows them.
    const notches = -120 / NOTCH_PX / 2
    this.#options.sender.wheel(notches * way.x, notches * way.y)
  }

  #hold(button: number): void {
    this.#cancelLongPress?.()
    this.#gesture = { kind: 'holds', button }
    this.#options.sender.button(button, true)
  }

  #release(): void {
    this.#cancelLongPress?.()
    this.#cancelLongPress = undefined
    if (this.#gesture.kind === 'holds') this.#options.sender.button(this.#gesture.button, false)
  }

  #click(button: number): void {
    const { sender, clock } = this.#options
    sender.button(button, true)
    const cancel = clock.after(CLICK_MS, () => this.#finishClick?.())
    this.#finishClick = () => {
      this.#finishClick = undefined
      cancel()
      sender.button(button, false)
    }
  }
}
