// SPDX-License-Identifier: Apache-2.0
// Gamepads as pages and runners tell each other about them; the messages that carry them are in input.ts.

/** Buttons of a gamepad by their place, in the order of the bits. */
export const GAMEPAD_BUTTONS = [
  'south',
  'east',
  'west',
  'north',
  'leftShoulder',
  'rightShoulder',
  'back',
  'start',
  'guide',
  'leftStick',
  'rightStick',
  'up',
  'down',
  'left',
  'right',
] as const
export type GamepadButtonName = (typeof GAMEPAD_BUTTONS)[number]
/** Gamepads of all players together. */
export const MAX_GAMEPADS = 16

export interface GamepadState {
  buttons: number
  /** Left x, left y, right x, right y: -32768..32767. */
  sticks: readonly [number, number, number, number]
  /** Left and right: 0..255. */
  triggers: readonly [number, number]
}

/** A gamepad of a player's page rumbles for so long, or stops: motors from 0 to 65535. It comes where echoes come. */
export interface GamepadRumble {
  /** Whose pad it is. */
  viewer: string
  pad: number
  strong: number
  weak: number
  lengthMs: number
}

const RUMBLE_TYPE = 1
const RUMBLE_BYTES = 10

/** Decodes what a pad does: u8 type, u8 pad, u16 strong, u16 weak, u32 lengthMs, the viewer's id in ASCII. Undefined = something else. */
export function decodeRumble(bytes: Uint8Array): GamepadRumble | undefined {
  // An echo is shorter, and has no type.
  if (bytes.length <= RUMBLE_BYTES || bytes[0] !== RUMBLE_TYPE) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  return {
    viewer: String.fromCharCode(...bytes.subarray(RUMBLE_BYTES)),
    pad: view.getUint8(1),
    strong: view.getUint16(2, true),
    weak: view.getUint16(4, true),
    lengthMs: view.getUint32(6, true),
  }
}
