// SPDX-License-Identifier: Apache-2.0
// Maps a browser gamepad (W3C Gamepad) to the standard layout. For non-standard gamepads, browsers list buttons and
// axes in the order of their Linux codes, which is enough to recognise the common models. Pure.

import { GAMEPAD_BUTTONS, type GamepadState } from '@nestri/protocol'
import { type GamepadControl } from '@nestri/roms'

/** The part of a `Gamepad` that counts. */
export interface GamepadReading {
  readonly mapping: string
  readonly axes: readonly number[]
  readonly buttons: readonly { readonly pressed: boolean; readonly value: number }[]
}

export type Control = GamepadControl

interface Layout {
  buttons: readonly (Control | undefined)[]
  /** Left x and y, right x and y. */
  sticks: readonly [number, number, number, number]
  /** Axes of the triggers, -1..1, where they are no buttons. */
  triggers?: readonly [number, number]
  /** Axes of the directions, x and y, where they are no buttons. */
  directions?: readonly [number, number]
}

const STANDARD: Layout = {
  buttons: [
    'south',
    'east',
    'west',
    'north',
    'leftShoulder',
    'rightShoulder',
    'leftTrigger',
    'rightTrigger',
    'back',
    'start',
    'leftStick',
    'rightStick',
    'up',
    'down',
    'left',
    'right',
    'guide',
  ],
  sticks: [0, 1, 2, 3],
}
const MIDDLE = ['back', 'start', 'guide', 'leftStick', 'rightStick'] as const

/** By the number of buttons and axes. */
const OTHERS: Readonly<Record<string, Layout>> = {
  // Xbox pads, and those that pass for one (xpad).
  '11 8': {
    buttons: ['south', 'east', 'west', 'north', 'leftShoulder', 'rightShoulder', ...MIDDLE],
    sticks: [0, 1, 3, 4],
    triggers: [2, 5],
    directions: [6, 7],
  },
  // DualShock 4 and DualSense (hid-playstation): their triggers are buttons as well.
  '13 8': {
    buttons: ['south', 'east', 'north', 'west', 'leftShoulder', 'rightShoulder', undefined, undefined, ...MIDDLE],
    sticks: [0, 1, 3, 4],
    triggers: [2, 5],
    directions: [6, 7],
  },
  // Switch Pro (hid-nintendo), whose fifth button takes pictures.
  '14 6': {
    buttons: [
      'south',
      'east',
      'north',
      'west',
      undefined,
      'leftShoulder',
      'rightShoulder',
      'leftTrigger',
      'rightTrigger',
      ...MIDDLE,
    ],
    sticks: [0, 1, 2, 3],
    directions: [4, 5],
  },
}

/** The buttons of a standard gamepad on which `pressed` are down. */
export function standardButtons(pressed: Pick<ReadonlySet<Control>, 'has'>): GamepadReading['buttons'] {
  return STANDARD.buttons.map((control) => {
    const isDown = control !== undefined && pressed.has(control)
    return { pressed: isDown, value: Number(isDown) }
  })
}

/** The same from how far each control is pressed, 0..1. */
export function analogButtons(valueOf: (control: Control) => number): GamepadReading['buttons'] {
  return STANDARD.buttons.map((control) => {
    const value = control === undefined ? 0 : valueOf(control)
    return { pressed: value > 0.5, value }
  })
}

/** A pad in a layout that nobody knows is taken for a standard one. */
export function layoutOf({ mapping, axes, buttons }: GamepadReading): Layout {
  return mapping === 'standard' ? STANDARD : (OTHERS[`${buttons.length} ${axes.length}`] ?? STANDARD)
}

/** What the pad does at the moment. */
export function readGamepad(gamepad: GamepadReading): GamepadState {
  const { axes, buttons } = gamepad
  const layout = layoutOf(gamepad)
  const axis = (index: number): number => Math.max(-1, Math.min(1, axes[index] ?? 0))
  const pressed = new Set(layout.buttons.filter((_, i) => buttons[i]?.pressed === true))
  const [x = 0, y = 0] = layout.directions?.map(axis) ?? []
  if (x < -0.5) pressed.add('left')
  if (x > 0.5) pressed.add('right')
  if (y < -0.5) pressed.add('up')
  if (y > 0.5) pressed.add('down')
  const trigger = (side: 0 | 1): number => {
    const index = layout.triggers?.[side]
    if (index === undefined) {
      const button = buttons[layout.buttons.indexOf(side === 0 ? 'leftTrigger' : 'rightTrigger')]
      return button === undefined ? 0 : Math.round(255 * Math.max(button.value, button.pressed ? 0.01 : 0))
    }
    // Browsers say 0, the middle of its way, until a trigger is first touched.
    return axes[index] === 0 ? 0 : Math.round((255 * (axis(index) + 1)) / 2)
  }
  const [lx, ly, rx, ry] = layout.sticks.map((index) => Math.round(32_767 * axis(index)) + 0) as [
    number,
    number,
    number,
    number,
  ]
  return {
    buttons: GAMEPAD_BUTTONS.reduce((bits, name, i) => bits | (pressed.has(name) ? 1 << i : 0), 0),
    sticks: [lx, ly, rx, ry],
    triggers: [trigger(0), trigger(1)],
  }
}
