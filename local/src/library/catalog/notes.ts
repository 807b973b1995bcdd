// SPDX-License-Identifier: Apache-2.0
// Formats notes about games for the terminal. Pure.

import { printable } from '@nestri/runtime'

const MAX_TITLES = 4

/** One line for each different note, with the games that it is about. */
export function groupedNotes(notes: readonly { title: string; text: string }[]): string[] {
  return [...Map.groupBy(notes, ({ text }) => text)].map(([text, games]) => {
    const titles = games.slice(0, MAX_TITLES).map(({ title }) => title)
    const rest = games.length > MAX_TITLES ? ` and ${games.length - MAX_TITLES} more` : ''
    return printable(`Note on ${titles.join(', ')}${rest}: ${text}.`)
  })
}
