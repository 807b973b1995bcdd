// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { KeyLabels } from '../input/key-labels.ts'
import { GAMEPAD_KEYS } from '../input/keyboard-gamepad.ts'
import { controlSections, type ControlsInput, keyRows } from './controls.ts'

const GERMAN_NES: ControlsInput = {
  system: 'NES',
  keyboard: { isGamepad: false, canSwitch: true },
  hasKeys: true,
  isTouchDevice: false,
  hasGamepad: false,
  keys: GAMEPAD_KEYS,
  labelOf: (code) => new KeyLabels('de').labelOf(code),
}

test("a ROM lists its system's buttons with the keys as they are printed", () => {
  assert.deepEqual(
    keyRows(GERMAN_NES).map((row) => row.join(' ')),
    ['D-pad ↑ ← ↓ →', 'B Y', 'A X', 'Select Right Shift', 'Start Enter'],
  )
  assert.deepEqual(keyRows({ ...GERMAN_NES, system: undefined }), [])
})

test('a phone reads of no keys', () => {
  assert.doesNotMatch(JSON.stringify(controlSections({ ...GERMAN_NES, isTouchDevice: true })), /Ctrl|F1|Keyboard/)
})
