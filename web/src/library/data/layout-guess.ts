// SPDX-License-Identifier: Apache-2.0
// Guesses a keyboard's layout from what its keys type, and from the browser's language. Pure.

import type { KeyboardLayout } from '@nestri/protocol/library'

/** These keys tell most layouts apart. */
export const TELLING_KEYS = ['KeyQ', 'KeyY', 'Semicolon', 'Backslash'] as const

/** The start of what `TELLING_KEYS` type, and the languages that suggest the layout. The first match counts. */
const LAYOUTS: readonly (readonly [layout: KeyboardLayout, keys: string, languages?: RegExp])[] = [
  ['gb', 'qy;#', /^en-(GB|IE)/],
  ['jp', 'qy;]', /^ja\b/],
  ['ca', 'qy;<', /^fr-CA/],
  ['us', 'qy;'],
  ['pl', 'qy;', /^pl\b/],
  ['us(dvorak)', "'fs"],
  ['us(colemak)', 'qjo'],
  ['be', 'aymµ', /^(fr|nl)-BE/],
  ['ch(fr)', 'qzé$', /^fr-CH/],
  ['fr', 'aym', /^fr\b/],
  ['ch', 'qzö$', /^(de|it)-CH/],
  ['de', 'qzö', /^de\b/],
  ['hu', 'qzé', /^hu\b/],
  ['cz', 'qzů', /^cs\b/],
  ['sk', 'qzô', /^sk\b/],
  ['hr', 'qzč', /^hr\b/],
  ['si', 'qzč', /^sl\b/],
  ['se', 'qyö', /^sv\b/],
  ['fi', 'qyö', /^fi\b/],
  ['ee', 'qyö', /^et\b/],
  ['dk', 'qyæ', /^da\b/],
  ['is', 'qyæ', /^is\b/],
  ['no', 'qyø', /^n[bno]\b/],
  ['it', 'qyò', /^it\b/],
  ['es', 'qyñç', /^(es(-ES)?$|ca\b)/],
  ['latam', 'qyñ', /^es\b/],
  ['br', 'qyç]', /^pt-BR/],
  ['pt', 'qyç', /^pt\b/],
  ['ro', 'qyș', /^ro\b/],
  ['tr', 'qyş', /^tr\b/],
]

/** @param typed what `TELLING_KEYS` type; undefined if the browser does not say */
export function guessLayout(typed: string | undefined, language: string): KeyboardLayout {
  const [, matched] = LAYOUTS.find(([, keys]) => typed?.startsWith(keys)) ?? []
  const fitting = LAYOUTS.filter(([, keys]) => keys === matched)
  const byLanguage = (matched === undefined ? LAYOUTS : fitting).find(([, , languages]) => languages?.test(language))
  return (byLanguage ?? fitting[0])?.[0] ?? 'us'
}
