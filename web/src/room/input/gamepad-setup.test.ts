// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GAMEPAD_BUTTONS } from '@nestri/protocol'
import { readGamepad } from './gamepad-layout.ts'
import { applySetup, HOLD_MS, SetupRun, usualSetup } from './gamepad-setup.ts'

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
    run.take(reading(), 0)
    if (typeof press === 'number') for (const _poll of [1, 2]) run.take(reading(rest, press), 0)
    else for (const value of press.slice(1)) run.take(reading(rest.with(press[0], value)), 0)
  }
  const read = (axes: Record<number, number>, down?: number) => {
    const state = readGamepad(applySetup(run.setup, reading(Object.assign([...rest], axes), down)))
    return { ...state, buttons: GAMEPAD_BUTTONS.filter((_, bit) => state.buttons & (1 << bit)) }
  }
  return { run, read, reading }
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

test('a held button takes back what its press has set, and presses set nothing while a button is being chosen', () => {
  const { run, reading } = setUp([0, 0], [12])
  const [up, down] = [reading(), reading([0, 0], 3)]
  const learning = [run.take(up, 0), run.take(down, 0), run.take(down, HOLD_MS - 1)]
  assert.deepEqual([learning, run.at], [['tap', undefined, undefined], 2])
  assert.deepEqual([run.take(down, HOLD_MS), run.take(down, 9 * HOLD_MS)], ['hold', undefined])
  const polls = [up, down, up, reading([1, 0]), up, down, down]
  assert.deepEqual(
    polls.flatMap((poll, at) => run.take(poll, at * HOLD_MS, false) ?? []),
    ['tap', 'hold'],
  )
  assert.deepEqual([run.at, run.setup], [1, { up: { button: 12 } }])
})

test('controls that were not set stay, unless the gamepad lacks them or their button has a new use', () => {
  // Up is on the button of Start, and the gamepad lacks Down.
  const { run, reading } = setUp([0, 0, 0, 0], [9, 9])
  const { up, down, start, south, leftX } = run.over(usualSetup(reading()))
  assert.deepEqual(
    [up, down, start, south, leftX],
    [{ button: 9 }, undefined, undefined, { button: 0 }, { axis: 0, from: 0, to: 1 }],
  )
})

test('the usual set-up reads each control as the browser does', () => {
  for (const [count, rest] of [
    [17, [0, 0, 0, 0]],
    [11, [0, 0, -1, 0, 0, -1, 0, 0]],
    [13, [0, 0, -1, 0, 0, -1, 0, 0]],
    [14, [0, 0, 0, 0, 0, 0]],
  ] as [number, number[]][]) {
    const reading = (axes: number[], down: number) => ({
      mapping: '',
      axes,
      buttons: Array.from({ length: count }, (_, at) => ({ pressed: at === down, value: Number(at === down) })),
    })
    const presses = Array.from({ length: count }, (_, at) => reading(rest, at))
    const tilts = rest.flatMap((_, axis) => [-1, 1].map((value) => reading(rest.with(axis, value), -1)))
    for (const one of [...presses, ...tilts])
      assert.deepEqual(readGamepad(applySetup(usualSetup(one), one)), readGamepad(one))
  }
})
