// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { KeyLabels } from './key-labels.ts'

test('keys are named by the language until a press says otherwise', () => {
  const languages = ['en-US', 'de', 'fr-FR', 'fr-CH', 'fr-CA']
  assert.equal(languages.map((language) => new KeyLabels(language).labelOf('KeyZ')).join(''), 'ZYWYZ')
  const labels = new KeyLabels('de')
  labels.learn({ code: 'KeyZ', key: 'z' })
  labels.learn({ code: 'KeyX', key: 'ч' })
  assert.deepEqual(
    ['KeyZ', 'KeyX', 'ShiftRight', 'ArrowLeft'].map((code) => labels.labelOf(code)),
    ['Z', 'X', 'Right Shift', '←'],
  )
})

test('a shortcut goes by its Latin letter, and by position in other scripts', () => {
  const labels = new KeyLabels('fr')
  assert.equal(labels.letterOf({ code: 'KeyA', key: 'q' }), 'Q')
  assert.equal(labels.letterOf({ code: 'KeyQ', key: 'a' }), 'A')
  assert.equal(labels.letterOf({ code: 'KeyQ', key: 'й' }), 'Q')
  labels.learn({ code: 'KeyA', key: 'q' })
  assert.equal(labels.letterOf({ code: 'KeyA', key: '‡' }), 'Q', 'Option changes the character on a Mac')
  assert.deepEqual(
    ['A', 'B', '1'].map((sign) => labels.codeOf(sign)),
    ['KeyQ', 'KeyB', 'Digit1'],
  )
})
