// SPDX-License-Identifier: Apache-2.0
// Small helpers for text that people read or type. Pure.

/** A catalogue message (no capital, no full stop) as a sentence. */
export function sentence(message: string): string {
  if (message === '') return ''
  const capital = message.charAt(0).toUpperCase() + message.slice(1)
  return /[.!?]$/.test(capital) ? capital : `${capital}.`
}

export function commaList(text: string): string[] {
  return text
    .split(/[,;]/)
    .map((item) => item.trim())
    .filter((item) => item !== '')
}

export function counted(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? '' : 's'}`
}

/** How many can play a game with this many seats. */
export function playersText(seats: number): string {
  return seats === 1 ? '1 player' : `1–${seats} players`
}
