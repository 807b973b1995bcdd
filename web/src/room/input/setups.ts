// SPDX-License-Identifier: Apache-2.0
// The gamepads and keys that the player has set up on this device.

import { remember, remembered } from '../../shared/storage.ts'
import { applySetup, type GamepadSetup } from './gamepad-setup.ts'
import { type BrowserGamepad, rawGamepads } from './gamepads.ts'
import type { KeyBindings } from './keyboard-gamepad.ts'

const KEYS = 'nestri:keys'
/** Gamepads are read every few milliseconds. */
const parsed = new Map<string, object | undefined>()

/** @param id the browser's, which names the model */
export function setupOf(id: string): GamepadSetup | undefined {
  return read(`nestri:gamepad:${id}`)
}

/** Undefined goes back to the browser's layout. */
export function storeSetup(id: string, setup: GamepadSetup | undefined): void {
  write(`nestri:gamepad:${id}`, setup)
}

/** This device's gamepads. Those that the player has set up read as standard ones. */
export function physicalGamepads(): BrowserGamepad[] {
  return rawGamepads().map((gamepad) => {
    const setup = setupOf(gamepad.id)
    if (setup === undefined) return gamepad
    const { index, connected, vibrationActuator } = gamepad
    return { index, connected, vibrationActuator, ...applySetup(setup, gamepad) }
  })
}

export function ownKeys(): KeyBindings | undefined {
  return read(KEYS)
}

export function storeKeys(keys: KeyBindings | undefined): void {
  write(KEYS, keys)
}

function read(key: string): object | undefined {
  if (!parsed.has(key)) parsed.set(key, parse(remembered(key) ?? ''))
  return parsed.get(key)
}

function parse(text: string): object | undefined {
  try {
    return JSON.parse(text) as object
  } catch {
    return undefined
  }
}

function write(key: string, value: object | undefined): void {
  parsed.set(key, value)
  remember(key, value === undefined ? '' : JSON.stringify(value))
}
