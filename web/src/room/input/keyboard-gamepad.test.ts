// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GAMEPAD_BUTTONS } from '@nestri/protocol'
import { readGamepad } from './gamepad-layout.ts'
import { GAMEPAD_KEYS, KeyboardGamepad, keyboardUse, withKeys } from './keyboard-gamepad.ts'
import { VirtualGamepad } from './virtual-gamepad.ts'

test('only player 1 of a console sends plain keys, and a seat without keys is always a gamepad', () => {
  const forced = { isGamepad: true, canSwitch: false }
  const plain = { isGamepad: false, canSwitch: true }
  assert.deepEqual(keyboardUse({ hasKeys: false, player: 0 }, undefined, false), forced)
  assert.deepEqual(keyboardUse({ hasKeys: true, player: 1 }, 'NES', false), forced)
  assert.deepEqual(keyboardUse({ hasKeys: true, player: 0 }, 'NES', undefined), plain)
  assert.deepEqual(keyboardUse({ hasKeys: true, player: undefined }, 'NES', undefined), plain)
  assert.deepEqual(keyboardUse({ hasKeys: true, player: 1 }, undefined, undefined), plain)
  assert.deepEqual(keyboardUse({ hasKeys: true, player: 1 }, 'Amiga', false), plain)
  assert.ok(keyboardUse({ hasKeys: true, player: 0 }, undefined, true).isGamepad)
})

test('keys press buttons for long enough, tilt sticks, and never press opposite directions', () => {
  let nowMs = 0
  const gamepad = new VirtualGamepad({ nowMs: () => nowMs }, () => undefined)
  const keyboard = new KeyboardGamepad(gamepad)
  const downAfter = (ms: number): string => {
    nowMs += ms
    return GAMEPAD_BUTTONS.filter((_, bit) => (readGamepad(gamepad).buttons >> bit) & 1).join()
  }
  assert.deepEqual([keyboard.press('KeyP'), gamepad.connected], [false, false])
  keyboard.press('KeyZ')
  keyboard.release('KeyZ')
  assert.deepEqual([downAfter(500), downAfter(30), downAfter(30)], ['south', 'south', ''])
  for (const code of ['ArrowLeft', 'ArrowRight', 'KeyI']) keyboard.press(code)
  assert.equal(downAfter(0), 'right')
  assert.deepEqual(gamepad.axes, [0, -1, 0, 0])
  keyboard.release('ArrowRight')
  assert.equal(downAfter(0), 'left')
  keyboard.releaseAll()
  assert.deepEqual([downAfter(60), gamepad.axes], ['', [0, 0, 0, 0]])
})

test('keys that were not set stay, and a control whose key is taken gets the one that has become free', () => {
  const chosen = { up: 'KeyW', down: 'KeyN', left: 'ArrowRight', right: 'ArrowLeft' }
  assert.deepEqual(withKeys(GAMEPAD_KEYS, chosen), { ...GAMEPAD_KEYS, ...chosen, rightShoulder: 'ArrowUp' })
  assert.deepEqual(withKeys({ up: 'KeyW' }, { down: 'KeyW' }), { down: 'KeyW' })
})
