// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodeInput } from '@nestri/protocol'
import { Keyboard } from './input-capture-keyboard.ts'
import { InputSender } from './input-sender.ts'

const CTRL = 29
const SHIFT = 42
const RIGHT_SHIFT = 54
const ALT_GR = 100
const CAPS = 58
const META = 125
const A = 30
const V = 47
const W = 17

/** A player's keyboard, and the room's as the messages leave it. */
class Desk {
  readonly held = new Set<number>()
  readonly taps: number[] = []
  locks: { caps: boolean; num: boolean } | undefined
  readonly keyboard: Keyboard
  #nowMs = 0

  constructor(isApple = false) {
    const sender = new InputSender({
      clock: { nowMs: () => this.#nowMs, after: () => () => undefined },
      send: (_channel, bytes) => {
        const message = decodeInput(bytes)
        if (message?.type === 'release') this.held.clear()
        if (message?.type === 'locks') this.locks = { caps: message.caps, num: message.num }
        if (message?.type === 'key' && message.pressed) this.held.add(message.code)
        if (message?.type === 'key' && !message.pressed && this.held.delete(message.code)) this.taps.push(message.code)
        return true
      },
    })
    this.keyboard = new Keyboard(sender, isApple)
  }

  down(code: string, on = '', key = code): void {
    this.keyboard.stroke({ ...this.#event(on), code, key, repeat: false }, true)
  }

  up(code: string, on = '', key = code): void {
    this.keyboard.stroke({ ...this.#event(on), code, key, repeat: false }, false)
  }

  /** The mouse moved, at once or with what was true some time ago. */
  move(on = '', agoMs = 0): void {
    const event = this.#event(on)
    this.keyboard.follow({ ...event, timeStamp: event.timeStamp - agoMs })
  }

  #event(on: string): { getModifierState: (name: string) => boolean; isTrusted: boolean; timeStamp: number } {
    this.#nowMs += 10
    return { getModifierState: (name) => on.split(' ').includes(name), isTrusted: true, timeStamp: this.#nowMs }
  }
}

test('Shift does not stick after a screenshot that kept its release', () => {
  const desk = new Desk()
  desk.down('ShiftLeft', 'Shift')
  desk.down('KeyW')
  assert.deepEqual([...desk.held], [W])
})

test('Control and Alt do not stick either, and the mouse is enough to notice', () => {
  const desk = new Desk()
  desk.down('ControlLeft', 'Control')
  desk.down('AltLeft', 'Control Alt')
  desk.move('Control')
  assert.deepEqual([...desk.held], [CTRL])
  desk.move()
  assert.equal(desk.held.size, 0)
})

test('of two Shifts Windows tells one release; both are up then', () => {
  const desk = new Desk()
  desk.down('ShiftLeft', 'Shift')
  desk.down('ShiftRight', 'Shift')
  assert.deepEqual([...desk.held], [SHIFT, RIGHT_SHIFT])
  desk.up('ShiftRight')
  assert.equal(desk.held.size, 0)
})

test('a Shift that was down before the game had the keyboard counts', () => {
  const desk = new Desk()
  desk.move('Shift')
  assert.deepEqual([...desk.held], [SHIFT])
})

test('a movement from before the last key says nothing about it', () => {
  const desk = new Desk()
  desk.down('ShiftLeft', 'Shift')
  desk.move('', 15)
  assert.deepEqual([...desk.held], [SHIFT])
})

test('Cmd+V types one v, though macOS keeps the release of V', () => {
  const desk = new Desk(true)
  desk.down('MetaLeft', 'Meta')
  desk.down('KeyV', 'Meta')
  assert.deepEqual([...desk.held], [META])
  assert.deepEqual(desk.taps, [V])
})

test('a key that was down before Cmd is let go when it is told', () => {
  const desk = new Desk()
  desk.down('KeyW')
  desk.down('MetaLeft', 'Meta')
  desk.up('KeyW', 'Meta')
  assert.deepEqual([...desk.held], [META])
})

test('Caps Lock of a Mac is a tap each time, and the room has the lock as the Mac has it', () => {
  const desk = new Desk(true)
  desk.down('CapsLock', 'CapsLock')
  assert.deepEqual(desk.taps, [CAPS])
  desk.down('KeyA', 'CapsLock')
  assert.deepEqual(desk.locks, { caps: true, num: true })
  desk.up('KeyA', 'CapsLock')
  desk.up('CapsLock')
  assert.deepEqual(desk.taps, [CAPS, A, CAPS])
  desk.down('KeyA')
  assert.deepEqual(desk.locks, { caps: false, num: true })
  assert.deepEqual([...desk.held], [A])
})

test('Caps Lock of a PC can be held, as games want it', () => {
  const desk = new Desk()
  desk.down('CapsLock', 'CapsLock')
  desk.down('KeyW', 'CapsLock')
  assert.deepEqual([...desk.held], [CAPS, W])
})

test('locks that were on before the game had the keyboard are on in the room', () => {
  const desk = new Desk()
  desk.down('KeyA', 'CapsLock NumLock')
  assert.deepEqual(desk.locks, { caps: true, num: true })
})

test('keys that switch an input method have no release and do not repeat for ever', () => {
  const desk = new Desk()
  desk.down('Lang1', '', 'HangulMode')
  desk.down('KanaMode', '', 'Hiragana')
  assert.equal(desk.held.size, 0)
  assert.equal(desk.taps.length, 2)
})

test('AltGr of Windows is AltGr alone, whatever it says of Control and Alt', () => {
  const desk = new Desk()
  desk.down('ControlLeft', 'Control')
  desk.down('AltRight', 'Control Alt AltGraph')
  desk.down('KeyQ', 'Control Alt AltGraph')
  desk.up('KeyQ', 'Control Alt AltGraph')
  desk.move('Control Alt')
  assert.deepEqual([...desk.held], [ALT_GR])
  desk.up('ControlLeft', 'Alt')
  desk.up('AltRight')
  assert.equal(desk.held.size, 0)
})
