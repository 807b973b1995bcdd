// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GAMEPAD_BUTTONS, type GamepadButtonName, type GamepadState } from '@nestri/protocol'
import { type GamepadReading, readGamepad } from './gamepad-layout.ts'
import { type BrowserGamepad, Gamepads, POLL_MS } from './gamepads.ts'

function reading(mapping: string, buttons: number, axes: readonly number[], ...pressed: number[]): GamepadReading {
  return {
    mapping,
    axes,
    buttons: Array.from({ length: buttons }, (_, i) => ({
      pressed: pressed.includes(i),
      value: pressed.includes(i) ? 1 : 0,
    })),
  }
}

function names({ buttons }: GamepadState): GamepadButtonName[] {
  return GAMEPAD_BUTTONS.filter((_, i) => (buttons >> i) & 1)
}

test('a pad in the standard layout', () => {
  const state = readGamepad(reading('standard', 17, [-1, 0.5, 0, 1], 0, 7, 12, 16))
  assert.deepEqual(names(state), ['south', 'guide', 'up'])
  assert.deepEqual(state.sticks, [-32767, 16384, 0, 32767])
  assert.deepEqual(state.triggers, [0, 255])
})

test('pads that Linux gives in the order of their codes', () => {
  const xbox = readGamepad(reading('', 11, [0, 0, 1, 0.5, -0.5, -1, 1, -1], 2, 8))
  assert.deepEqual(names(xbox), ['west', 'guide', 'up', 'right'])
  assert.deepEqual(
    [xbox.sticks, xbox.triggers],
    [
      [0, 0, 16384, -16383],
      [255, 0],
    ],
  )
  // Triangle is the third button of Sony's and the fourth of Microsoft's; its triggers count once.
  assert.deepEqual(names(readGamepad(reading('', 13, Array(8).fill(0), 2, 6))), ['north'])
  const nintendo = readGamepad(reading('', 14, [0, 0, 0, 0, -1, 0], 0, 4, 7))
  assert.deepEqual(
    [names(nintendo), nintendo.triggers],
    [
      ['south', 'left'],
      [255, 0],
    ],
  )
})

test('a trigger that was never touched is not half pulled', () => {
  assert.deepEqual(readGamepad(reading('', 11, Array(8).fill(0))).triggers, [0, 0])
})

/** A player's desk with one pad, and what the room was told. */
class Desk {
  readonly sent: string[] = []
  readonly gamepad = { index: 0, connected: true, ...reading('standard', 17, [0, 0, 0, 0]) }
  readonly axes = [0, 0, 0, 0]
  connected: (BrowserGamepad | null)[] = [{ ...this.gamepad, axes: this.axes }]
  seated = true
  joins = 0
  #nowMs = 0
  #timer: { atMs: number; callback: () => void } | undefined
  readonly gamepads = new Gamepads({
    gamepads: () => this.connected,
    clock: {
      nowMs: () => this.#nowMs,
      after: (ms, callback) => {
        this.#timer = { atMs: this.#nowMs + ms, callback }
        return () => undefined
      },
    },
    sender: {
      gamepad: (gamepad, { buttons, sticks }, channel) => {
        if (this.seated) this.sent.push(`${channel} ${gamepad}: ${buttons} ${sticks[0]}`)
        return this.seated
      },
      unplug: (gamepad) => this.seated && this.sent.push(`${gamepad} gone`) > 0,
    },
    onJoin: () => void this.joins++,
  })

  press(button: number, isDown: boolean): void {
    Object.assign(this.gamepad.buttons[button] ?? {}, { pressed: isDown, value: isDown ? 1 : 0 })
  }

  /** What was told meanwhile. */
  wait(ms: number): string[] {
    const end = this.#nowMs + ms
    const before = this.sent.length
    for (; this.#timer !== undefined && this.#timer.atMs <= end;) {
      const { atMs, callback } = this.#timer
      this.#timer = undefined
      this.#nowMs = atMs
      callback()
    }
    this.#nowMs = end
    return this.sent.slice(before)
  }
}

test('a press goes over the reliable channel within milliseconds, and a pad at rest is silent', () => {
  const desk = new Desk()
  desk.gamepads.start()
  assert.deepEqual(desk.wait(1), ['input 0: 0 0'])
  assert.deepEqual(desk.wait(1_000), [])
  desk.press(0, true)
  assert.deepEqual(desk.wait(POLL_MS), ['input 0: 1 0'])
  desk.press(0, false)
  assert.deepEqual(desk.wait(2_000), ['input 0: 0 0'])
})

test('keys, fingers and the first physical gamepad are one gamepad, and a second one keeps its number', () => {
  const desk = new Desk()
  const holding = (index: number, button: number): BrowserGamepad => ({
    index,
    connected: true,
    ...reading('standard', 17, [], button),
  })
  desk.connected = [holding(2, 0), holding(3, 2), { ...holding(0, 1), isVirtual: true }]
  desk.gamepads.start()
  assert.deepEqual(desk.wait(1), ['input 0: 3 0', 'input 1: 4 0'])
  desk.connected = [holding(3, 3)]
  assert.deepEqual(desk.wait(POLL_MS), ['0 gone', 'input 1: 8 0'])
})

test('the room learns afterwards of a gamepad that went while the menu was open', () => {
  const desk = new Desk()
  desk.gamepads.start()
  desk.wait(1)
  desk.seated = false
  desk.gamepads.forget()
  desk.connected = []
  assert.deepEqual(desk.wait(1_000), [])
  desk.seated = true
  desk.gamepads.start()
  assert.deepEqual(desk.wait(1_000), ['0 gone'])
})

test('a stick goes over the fast channel; where it ends is told for sure, and again while it is held', () => {
  const desk = new Desk()
  desk.gamepads.start()
  desk.wait(10)
  desk.axes[0] = 0.5
  assert.deepEqual(desk.wait(POLL_MS), ['motion 0: 0 16384'])
  desk.axes[0] = 1
  assert.deepEqual(desk.wait(60), ['motion 0: 0 32767', 'input 0: 0 32767'])
  assert.deepEqual(desk.wait(500), ['input 0: 0 32767', 'input 0: 0 32767'])
})

test('a pad that tells of itself is not looked at while it rests', () => {
  const desk = new Desk()
  const gamepad = { ...desk.gamepad, axes: desk.axes, isVirtual: true }
  desk.connected = [gamepad]
  desk.gamepads.start()
  desk.wait(10)
  desk.press(0, true)
  assert.deepEqual(desk.wait(100), [])
  desk.gamepads.start()
  assert.deepEqual(desk.wait(100), ['input 0: 1 0'])
  desk.press(0, false)
  assert.deepEqual(desk.wait(100), ['input 0: 0 0'])
})

test('who has no seat asks for one with a button, and is heard from then on', () => {
  const desk = new Desk()
  desk.seated = false
  desk.gamepads.start()
  desk.wait(100)
  assert.equal(desk.joins, 0)
  desk.press(9, true)
  desk.wait(100)
  assert.equal(desk.joins, 1)
  desk.seated = true
  assert.deepEqual(desk.wait(POLL_MS), ['input 0: 128 0'])
})

test('a pad that was pulled out is gone for the game, and nobody looks any more', () => {
  const desk = new Desk()
  desk.gamepads.start()
  desk.wait(10)
  desk.connected = [null]
  assert.deepEqual(desk.wait(10), ['0 gone'])
  assert.deepEqual(desk.wait(1_000), [])
})

test('releasing tells the room at once that a held button is up', () => {
  const desk = new Desk()
  desk.gamepads.start()
  desk.press(0, true)
  desk.wait(1)
  desk.gamepads.release()
  assert.deepEqual(desk.sent, ['input 0: 1 0', 'input 0: 0 0'])
})
