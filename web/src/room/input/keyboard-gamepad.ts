// SPDX-License-Identifier: Apache-2.0
// Lets a keyboard play a gamepad, and decides when it does. No DOM.

import type { Control } from './gamepad-layout.ts'
import { mayBeComputer } from './system-gamepads.ts'
import type { VirtualGamepad } from './virtual-gamepad.ts'

/** Key positions (KeyboardEvent.code) by control. */
export type KeyBindings = Readonly<Partial<Record<Control, string>>>

/** RetroArch's defaults for player 1. Every player gets them, so that a swap changes nobody's keys. */
export const RETROARCH_KEYS: KeyBindings = {
  up: 'ArrowUp',
  left: 'ArrowLeft',
  down: 'ArrowDown',
  right: 'ArrowRight',
  south: 'KeyZ',
  east: 'KeyX',
  west: 'KeyA',
  north: 'KeyS',
  leftShoulder: 'KeyQ',
  rightShoulder: 'KeyW',
  start: 'Enter',
  back: 'ShiftRight',
}
export const GAMEPAD_KEYS: KeyBindings = { ...RETROARCH_KEYS, leftTrigger: 'KeyE', rightTrigger: 'KeyR' }
/** Up, left, down and right of each stick. */
export const STICK_KEYS = [
  ['KeyI', 'KeyJ', 'KeyK', 'KeyL'],
  ['KeyT', 'KeyF', 'KeyG', 'KeyH'],
] as const

/** `before` with the keys of `chosen`. A control whose key is taken gets the one that has become free, so none is lost. */
export function withKeys(before: KeyBindings, chosen: KeyBindings): KeyBindings {
  const keys = { ...before }
  for (const [control, code] of Object.entries(chosen) as [Control, string][]) {
    const holder = (Object.keys(keys) as Control[]).find((other) => keys[other] === code)
    const freed = keys[control]
    if (holder !== undefined && freed !== undefined) keys[holder] = freed
    else if (holder !== undefined) delete keys[holder]
    keys[control] = code
  }
  return keys
}

export interface KeyboardUse {
  isGamepad: boolean
  /** Whether the player may choose. */
  canSwitch: boolean
}

/**
 * RetroArch gives all keys to player 1, so in a ROM every other player's keyboard is a gamepad.
 * @param seat `player` counts from 0, and is undefined if the room does not number its players
 */
export function keyboardUse(
  seat: { hasKeys: boolean; player: number | undefined },
  system: string | undefined,
  choice: boolean | undefined,
): KeyboardUse {
  const wouldMoveOther = system !== undefined && (seat.player ?? 0) !== 0
  if (!seat.hasKeys || (wouldMoveOther && !mayBeComputer(system))) return { isGamepad: true, canSwitch: false }
  return { isGamepad: choice ?? wouldMoveOther, canSwitch: true }
}

export class KeyboardGamepad {
  readonly #output: VirtualGamepad
  readonly #keys: () => KeyBindings
  readonly #down = new Set<string>()

  constructor(output: VirtualGamepad, keys: () => KeyBindings = () => GAMEPAD_KEYS) {
    this.#output = output
    this.#keys = keys
  }

  plugIn(): void {
    this.#output.connected = true
  }

  /** False if the key is not one of the gamepad's. The first press plugs the gamepad in. */
  press(code: string): boolean {
    if (![...Object.values(this.#keys()), ...STICK_KEYS.flat()].includes(code)) return false
    this.plugIn()
    this.#down.add(code)
    this.#update()
    return true
  }

  /** False if the key was not down here. */
  release(code: string): boolean {
    const wasDown = this.#down.delete(code)
    if (wasDown) this.#update()
    return wasDown
  }

  releaseAll(): void {
    for (const code of this.#down) this.release(code)
  }

  #update(): void {
    const keys = this.#keys()
    const controls = Object.keys(keys) as Control[]
    this.#output.hold([...this.#down].flatMap((code) => controls.filter((control) => keys[control] === code)))
    // A key that the player has given to a button no longer moves a stick.
    const tilts = (code: string): number => Number(this.#down.has(code) && !Object.values(keys).includes(code))
    for (const stick of [0, 1] as const) {
      const [up = 0, left = 0, down = 0, right = 0] = STICK_KEYS[stick].map(tilts)
      this.#output.tilt(stick, right - left, down - up)
    }
  }
}
