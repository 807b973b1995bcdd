// SPDX-License-Identifier: Apache-2.0
// Chooses the language of a PC game.

import { LANGUAGES } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { Picker } from './picker.tsx'

const OPTIONS = [
  { value: '', title: 'Default' },
  ...LANGUAGES.map(({ code, name }) => ({ value: code, title: name })).sort((a, b) => a.title.localeCompare(b.title)),
]

/** The empty value chooses none. */
export function LanguagePicker({ value, onChange }: { value: string; onChange: (code: string) => void }): VNode {
  return <Picker label="Language" options={OPTIONS} value={value} onChange={onChange} />
}
