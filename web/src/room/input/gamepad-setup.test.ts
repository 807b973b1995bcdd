// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GAMEPAD_BUTTONS } from '@nestri/protocol'
import { readGamepad } from './gamepad-layout.ts'
import { applySetup, SetupRun } from './gamepad-setup.ts'

/** A button, or values of axes one after the other. */
type Press = number | [axis: number, ...values: number[]]

function setUp(rest: number[], presses: Press[]) {
  const reading = (axes = rest, down = -1) => ({
    mapping: '',
    axes,
    buttons: Array.from({ length: 15 }, (_, at) => ({ pressed: at === down, value: Number(at === down) })),
  })
  const run = new SetupRun(reading(rest, 0))
  for (const press of presses) {
    run.take(reading())
    if (typeof press === 'number') for (const _poll of [1, 2]) run.take(reading(rest, press))
    else for (const value of press.slice(1)) run.take(reading(rest.with(press[0], value)))
  }
  const read = (axes: Record<number, number>, down?: number) => {
    const state = readGamepad(applySetup(run.setup, reading(Object.assign([...rest], axes), down)))
    return { ...state, buttons: GAMEPAD_BUTTONS.filter((_, bit) => state.buttons & (1 << bit)) }
  }
  return { run, read }
}

test('a gamepad with its D-pad on two axes, triggers that report late and an inverted stick becomes a standard one', () => {
  const dpad: Press[] = [
    [7, -1],
    [7, 1],
    [6, -1],
    [6, 1],
  ]
  const triggers: Press[] = [
    [4, -0.9, 0.2, 1, -1],
    [5, 1, -1],
  ]
  const { run, read } = setUp(
    [0.1, 0, 0, 0, 0, -1, 0, 0],
    [...dpad, 0, 1, 3, 4, 11, 10, 6, 7, ...triggers, [0, 0.4, 1], [1, -1]],
  )
  assert.equal(run.at, 16)
  assert.deepEqual(read({ 0: 0 }), { buttons: [], sticks: [0, 0, 0, 0], triggers: [0, 0] })
  assert.deepEqual(read({ 6: 1, 7: -1 }, 3).buttons, ['west', 'up', 'right'])
  assert.deepEqual(read({ 0: -1, 1: 1, 4: 1, 5: 0 }), {
    buttons: [],
    sticks: [-32_767, -32_767, 0, 0],
    triggers: [255, 0],
  })
})

test('a D-pad on one axis has its diagonals, and a second press of a button skips a control', () => {
  const { run, read } = setUp([9 / 7], [[0, -1], [0, 1 / 7], [0, 5 / 7], [0, -3 / 7], 1, 1, 2])
  assert.deepEqual(Object.keys(run.setup).slice(4), ['south', 'west'])
  assert.deepEqual(
    [9 / 7, 1, -1 / 7, -1].map((value) => read({ 0: value }).buttons),
    [[], ['up', 'left'], ['down', 'right'], ['up']],
  )
})
