// SPDX-License-Identifier: Apache-2.0
// The library as a list for a gamepad or the arrow keys. Pure.

import type { GameView, LibraryState } from '@nestri/protocol/library'
import { printable } from '@nestri/runtime'

export type Entry = { text: string } & ({ do: 'continue' | 'end' | 'quit' } | { do: 'play'; game: string })

const PAGE = 9
const MOVES: Readonly<Record<string, number>> = { up: -1, down: 1, left: -PAGE, right: PAGE }

export function entriesOf({ session, recent }: LibraryState, games: readonly GameView[]): Entry[] {
  const quit = { do: 'quit', text: 'Quit' } as const
  if (session !== undefined)
    return [{ do: 'continue', text: `Continue ${session.title}` }, { do: 'end', text: 'End the session' }, quit]
  const rank = ({ id }: GameView): number => (recent.includes(id) ? recent.indexOf(id) : recent.length)
  const playable = games.filter(({ problem }) => problem === undefined).sort((a, b) => rank(a) - rank(b))
  return [...playable.map(({ id, title }) => ({ do: 'play' as const, game: id, text: title })), quit]
}

/** The list wraps around. */
export function moved(position: number, key: string, length: number): number {
  return (((position + (MOVES[key] ?? 0)) % length) + length) % length
}

export function menuLines(entries: readonly Entry[], position: number): string[] {
  const first = position - (position % PAGE)
  const lines = entries
    .slice(first, first + PAGE)
    .map(({ text }, i) => (first + i === position ? `▶  ${printable(text)}  ◀` : printable(text)))
  const pages = Math.ceil(entries.length / PAGE)
  return [
    ' ',
    ...lines,
    ' ',
    `A or Enter chooses.${pages > 1 ? ` Left and right: page ${first / PAGE + 1} of ${pages}.` : ''}`,
  ]
}
