// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { GameView } from '@nestri/protocol/library'
import { filterGames, type Filters, letterOf, NO_FILTERS } from './browse.ts'

const GAMES: GameView[] = [
  { id: 'a', title: 'Écho (USA)', seats: 1, home: 'person', system: 'Game Boy' },
  { id: 'b', title: 'Écho (USA)', seats: 2, home: 'person', system: 'NES' },
  { id: 'c', title: '星空', seats: 4, home: 'person', needsKeyboard: true },
  { id: 'd', title: 'Dot', seats: 2, home: 'person', system: 'SNES', hasUnknownPlayers: true },
]
const CASES: [Partial<Filters>, string][] = [
  [{}, 'abcd'],
  [{ search: ' nes  ECHO (' }, 'b'],
  [{ system: 'PC' }, 'c'],
  [{ onlyFavourites: true }, 'a'],
  [{ onlyMultiplayer: true }, 'bc'],
  [{ onlyMultiplayer: true, onlyGamepad: true }, 'b'],
]

test('filters combine, and a search ignores case and accents', () => {
  for (const [filters, ids] of CASES)
    assert.equal(
      filterGames(GAMES, { ...NO_FILTERS, ...filters }, ['a', 'gone'])
        .map(({ id }) => id)
        .join(''),
      ids,
    )
  assert.deepEqual(GAMES.map(letterOf), ['E', 'E', '#', 'D'])
})

test('a title is under the letter after its article', () => {
  for (const title of ['The Legend of Moss', 'Legend of Moss, The', 'A Lost Key', '"Łódź"'])
    assert.equal(letterOf({ id: 'a', title, seats: 1, home: 'person' }), 'L', title)
})

test('a search finds a system by its short name, and not another system whose short name contains it', () => {
  const titles = [
    ['Ridge', 'PlayStation'],
    ['Moss', 'PlayStation'],
    ['Ridge', 'Arcade'],
  ]
  const games = titles.map(([title = '', system = ''], id) => ({
    id: String(id),
    title,
    system,
    seats: 1,
    home: 'person' as const,
  }))
  const found = (search: string) => filterGames(games, { ...NO_FILTERS, search }, []).map(({ id }) => id)
  assert.deepEqual([found('ps1'), found('ridge PS1')], [['0', '1'], ['0']])
})
