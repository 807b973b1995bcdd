// SPDX-License-Identifier: Apache-2.0
// Learns a gamepad's layout from one press of each control, and reads the gamepad by it. Pure.

import { analogButtons, type Control, type GamepadReading, layoutOf } from './gamepad-layout.ts'

const STICKS = ['leftX', 'leftY', 'rightX', 'rightY'] as const
export type SetupStep = Control | (typeof STICKS)[number]
/** An axis counts from its value at rest to its value when pressed. */
export type Binding = { button: number } | { axis: number; from: number; to: number }
export type GamepadSetup = Partial<Record<SetupStep, Binding>>

/** What to press, in this order. Keys stop before the sticks. */
export const SETUP_STEPS: readonly (readonly [SetupStep, prompt: string])[] = [
  ['up', 'Up'],
  ['down', 'Down'],
  ['left', 'Left'],
  ['right', 'Right'],
  ['south', 'The bottom button'],
  ['east', 'The right button'],
  ['west', 'The left button'],
  ['north', 'The top button'],
  ['start', 'Start'],
  ['back', 'Select or Back'],
  ['leftShoulder', 'The left shoulder'],
  ['rightShoulder', 'The right shoulder'],
  ['leftTrigger', 'The left trigger'],
  ['rightTrigger', 'The right trigger'],
  ['leftX', 'The left stick to the right'],
  ['leftY', 'The left stick down'],
  ['leftStick', 'The left stick in'],
  ['rightX', 'The right stick to the right'],
  ['rightY', 'The right stick down'],
  ['rightStick', 'The right stick in'],
]

/** A D-pad on one axis rests above 1, and has eight values that go round from -1 in steps of 2/7. */
const HAT = { step: 2 / 7, turn: 16 / 7, restsAbove: 1.1 }
/** An axis counts as moved from here, so that a drifting stick does not. */
const MOVED = 0.6
/** Far longer than a press for a step takes. */
export const HOLD_MS = 1_500

/**
 * The control that is pressed now and was not at `rest`.
 * @param isTrigger browsers say 0 until a trigger is first touched and then start at -1, so only its far end counts
 */
export function pressedBinding(rest: GamepadReading, now: GamepadReading, isTrigger: boolean): Binding | undefined {
  const button = now.buttons.findIndex(({ pressed }, at) => pressed && rest.buttons[at]?.pressed !== true)
  if (button >= 0) return { button }
  for (const [axis, value] of now.axes.entries()) {
    const from = rest.axes[axis] ?? 0
    if (from > HAT.restsAbove && value <= HAT.restsAbove) return { axis, from, to: value }
    const isMoved = Math.abs(value - from) > MOVED && Math.abs(value) > MOVED && Math.abs(value) <= HAT.restsAbove
    if (isMoved && (!isTrigger || value > 0)) return { axis, from: Math.round(from), to: Math.sign(value) }
  }
  return undefined
}

/** How far a control is pressed, 0..1. For a stick it is -1..1. */
export function valueOf(binding: Binding | undefined, { axes, buttons }: GamepadReading): number {
  if (binding === undefined) return 0
  if ('button' in binding) return buttons[binding.button]?.value || Number(buttons[binding.button]?.pressed === true)
  const { from, to } = binding
  const value = axes[binding.axis] ?? from
  if (from <= HAT.restsAbove) return Math.max(-1, Math.min(1, (value - from) / (to - from)))
  // A diagonal presses both of its neighbours.
  const distance = Math.min(Math.abs(value - to), HAT.turn - Math.abs(value - to))
  return Number(value <= HAT.restsAbove && distance < 1.5 * HAT.step)
}

/** The gamepad as a standard one. */
export function applySetup(setup: GamepadSetup, gamepad: GamepadReading): GamepadReading {
  const pressure = (control: Control): number => {
    const binding = setup[control]
    const isUntouched =
      binding !== undefined && 'axis' in binding && binding.from === -1 && gamepad.axes[binding.axis] === 0
    return isUntouched ? 0 : Math.max(0, valueOf(binding, gamepad))
  }
  return {
    mapping: 'standard',
    axes: STICKS.map((stick) => valueOf(setup[stick], gamepad)),
    buttons: analogButtons(pressure),
  }
}

/** How the gamepad is read without a set-up. */
export function usualSetup(gamepad: GamepadReading): GamepadSetup {
  const { buttons, sticks, triggers, directions } = layoutOf(gamepad)
  const onAxis = (axis: number, to = 1, from = 0): Binding => ({ axis, from, to })
  const [x = 0, y = 0] = directions ?? []
  return {
    ...Object.fromEntries(buttons.flatMap((control, button) => (control === undefined ? [] : [[control, { button }]]))),
    ...Object.fromEntries(sticks.map((axis, at) => [STICKS[at], onAxis(axis)])),
    ...(triggers && { leftTrigger: onAxis(triggers[0], 1, -1), rightTrigger: onAxis(triggers[1], 1, -1) }),
    ...(directions && { left: onAxis(x, -1), right: onAxis(x), up: onAxis(y, -1), down: onAxis(y) }),
  } as GamepadSetup
}

function isSameControl(a: Binding, b: Binding): boolean {
  return 'button' in a ? 'button' in b && a.button === b.button : 'axis' in b && a.axis === b.axis && a.to === b.to
}

/** What a button has done: it was released soon, or has been down for `HOLD_MS`. */
export type Gesture = 'tap' | 'hold'

/** Goes through the steps with one gamepad. A control that is bound already skips a step, for a gamepad that lacks it. */
export class SetupRun {
  readonly setup: GamepadSetup = {}
  /** An index into `SETUP_STEPS`. */
  at = 0
  /** Whether anything was pressed on this gamepad. */
  hasBegun = false
  readonly #lacking = new Set<string>()
  #rest: GamepadReading
  /** Each press counts once. */
  #held: Binding | undefined
  /** The button that is down, until it counts as held. `at` is the step at which it went down. */
  #press: { sinceMs: number; at: number } | undefined

  constructor(rest: GamepadReading) {
    // Some browsers change a gamepad in place.
    const buttons = rest.buttons.map(({ pressed, value }) => ({ pressed, value }))
    this.#rest = { mapping: '', axes: [...rest.axes], buttons }
  }

  /**
   * Call it at each poll. A held button takes back what its press has set.
   * @param learns false while presses only make gestures
   */
  take(now: GamepadReading, nowMs: number, learns = true): Gesture | undefined {
    const [step] = SETUP_STEPS[this.at] ?? []
    if (step === undefined) return undefined
    if (valueOf(this.#held, now) > 0.2) return this.#checkHold(nowMs)
    const gesture = this.#press === undefined ? undefined : 'tap'
    // The button that has opened the set-up may still have been down at its start.
    const buttons = this.#rest.buttons.map((one, at) => (now.buttons[at]?.pressed ? one : { pressed: false, value: 0 }))
    this.#rest = { ...this.#rest, buttons }
    const held = this.#pressed(step, learns ? now : { ...this.#rest, buttons: now.buttons })
    this.#held = held
    this.#press = held !== undefined && 'button' in held ? { sinceMs: nowMs, at: this.at } : undefined
    this.hasBegun ||= held !== undefined
    if (held === undefined || !learns) return gesture
    if (this.#isBound(held)) this.#lacking.add(step)
    else this.setup[step] = held
    this.at++
    return gesture
  }

  /** The new set-up. Other controls stay as in `before`, unless the gamepad lacks them or their button has a new use. */
  over(before: GamepadSetup): GamepadSetup {
    const kept = Object.entries(before).filter(([step, binding]) => !this.#lacking.has(step) && !this.#isBound(binding))
    return { ...Object.fromEntries(kept), ...this.setup }
  }

  #isBound(binding: Binding): boolean {
    return Object.values(this.setup).some((other) => isSameControl(binding, other))
  }

  #checkHold(nowMs: number): Gesture | undefined {
    if (this.#press === undefined || nowMs - this.#press.sinceMs < HOLD_MS) return undefined
    for (const [step] of SETUP_STEPS.slice(this.#press.at, this.at)) {
      delete this.setup[step]
      this.#lacking.delete(step)
    }
    this.at = this.#press.at
    this.#press = undefined
    return 'hold'
  }

  /** The axes of triggers are left out from their binding on, because they pass through other values on their way back. */
  #pressed(step: SetupStep, now: GamepadReading): Binding | undefined {
    const triggers = [this.setup.leftTrigger, this.setup.rightTrigger].map((one) => one && 'axis' in one && one.axis)
    const axes = now.axes.map((value, axis) => (triggers.includes(axis) ? (this.#rest.axes[axis] ?? 0) : value))
    return pressedBinding(this.#rest, { mapping: '', axes, buttons: now.buttons }, step.endsWith('Trigger'))
  }
}
