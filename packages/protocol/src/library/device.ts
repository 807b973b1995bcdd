// SPDX-License-Identifier: Apache-2.0
// What a device tells the portal about itself, so that a session's room suits it.

import * as v from 'valibot'

/** The values of `video.codec` that it decodes. Unknown ones are allowed, because a page may be newer than its portal. */
export const codecList = v.pipe(v.array(v.pipe(v.string(), v.maxLength(8))), v.maxLength(8))

/** XKB's names with their titles. The list is closed, because an unknown layout keeps a Wayland room from starting. */
export const KEYBOARD_LAYOUTS = {
  us: 'English (US)',
  gb: 'English (UK)',
  'us(intl)': 'English (international)',
  'us(dvorak)': 'English (Dvorak)',
  'us(colemak)': 'English (Colemak)',
  be: 'Belgian',
  hr: 'Croatian',
  cz: 'Czech',
  dk: 'Danish',
  ee: 'Estonian',
  fi: 'Finnish',
  fr: 'French',
  ca: 'French (Canada)',
  'ch(fr)': 'French (Switzerland)',
  de: 'German',
  ch: 'German (Switzerland)',
  hu: 'Hungarian',
  is: 'Icelandic',
  it: 'Italian',
  jp: 'Japanese',
  no: 'Norwegian',
  pl: 'Polish',
  pt: 'Portuguese',
  br: 'Portuguese (Brazil)',
  ro: 'Romanian',
  sk: 'Slovak',
  si: 'Slovenian',
  es: 'Spanish',
  latam: 'Spanish (Latin America)',
  se: 'Swedish',
  tr: 'Turkish',
} as const
export type KeyboardLayout = keyof typeof KEYBOARD_LAYOUTS

export const keyboardLayout = v.picklist(
  Object.keys(KEYBOARD_LAYOUTS) as KeyboardLayout[],
  'must be a known layout, such as us, de or fr',
)
