// SPDX-License-Identifier: Apache-2.0

import { stripVTControlCharacters } from 'node:util'

/**
 * One line that shows what it says, wherever it is shown: what a program writes may hold codes by which a terminal wipes its
 * screen or changes its colours.
 */
export function printable(text: string): string {
  return stripVTControlCharacters(text).replace(/[\p{Cc}\p{Cf}]+/gu, ' ')
}
