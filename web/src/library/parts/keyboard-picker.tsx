// SPDX-License-Identifier: Apache-2.0
// The button with which a player corrects this device's keyboard layout.

import { KEYBOARD_LAYOUTS } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { chooseLayout, chosenLayout, guessedLayout } from '../data/device.ts'
import { useAnswer } from './hooks.ts'
import { Picker } from './picker.tsx'

export function KeyboardPicker(): VNode {
  const { value: guess = 'us' } = useAnswer(guessedLayout, 'once')
  const options = [
    { value: '', title: 'Automatic', note: KEYBOARD_LAYOUTS[guess] },
    ...Object.entries(KEYBOARD_LAYOUTS).map(([value, title]) => ({ value, title })),
  ]
  return <Picker label="Keyboard" options={options} value={chosenLayout() ?? ''} onChange={chooseLayout} />
}
