// SPDX-License-Identifier: Apache-2.0
// The tiles of all games, with their search and filters.

import { countSystems } from '@nestri/protocol/library'
import type { GameView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useMemo } from 'preact/hooks'
import { counted } from '../../shared/text.ts'
import { filterGames, type Filters, letterOf, NO_FILTERS } from '../data/browse.ts'
import { store, update } from '../data/store.ts'
import { Cover } from '../parts/art.tsx'
import { Button, Link, Search, Toggle } from '../parts/controls.tsx'
import { useGrowing } from '../parts/hooks.ts'
import { Section } from '../parts/page.tsx'
import { SystemPicker } from '../parts/picker.tsx'

/** With more games, there are recent ones, filters, and letters to jump to. */
export const FEW_GAMES = 24
const TOGGLES = [
  ['onlyFavourites', 'Favourites'],
  ['onlyMultiplayer', '2+ players'],
  ['onlyGamepad', 'No keyboard'],
] as const
/** Outlives the screen, so that coming back finds the same tile. */
const browsing = { person: '', filters: NO_FILTERS, letter: '', position: 0 }

function browse(change: Partial<Filters>, letter = ''): void {
  Object.assign(browsing, { filters: { ...browsing.filters, ...change }, letter, position: 0 })
  update()
}

/** Renders only the tiles up to a screen below the visible ones. */
export function AllGames({ games }: { games: GameView[] }): VNode {
  const person = store.state?.me.handle ?? ''
  // People share a TV, but not their searches.
  if (person !== browsing.person) Object.assign(browsing, { person, filters: NO_FILTERS, letter: '', position: 0 })
  const { filters, letter } = browsing
  const { favourites = [] } = store.state ?? {}
  const isLarge = games.length > FEW_GAMES
  const systems = useMemo(() => countSystems(games), [games])
  const { found, letters } = useMemo(() => {
    const passed = filterGames(games, filters, favourites)
    return {
      found: letter === '' ? passed : passed.filter((game) => letterOf(game) === letter),
      letters: passed.length > FEW_GAMES || letter !== '' ? ['', ...new Set(passed.map(letterOf))] : [],
    }
  }, [games, filters, letter, favourites.join()])
  const [shown, list] = useGrowing(found, browsing.position)
  const toggles = TOGGLES.filter(
    ([key]) => isLarge || filters[key] || (key === 'onlyFavourites' && favourites.length > 0),
  )
  const tools = (
    <>
      <p role="status">{found.length === 0 ? 'No game matches' : counted(found.length, 'game')}</p>
      <Search label="Search games" value={filters.search} onChange={(search) => browse({ search })} />
    </>
  )
  return (
    <Section title="All games" tools={tools}>
      <div class="filters" role="group" aria-label="Filters">
        <SystemPicker systems={systems} value={filters.system} onChange={(system) => browse({ system })} />
        {toggles.map(([key, label]) => (
          <Toggle key={key} label={label} value={filters[key]} onChange={(isOn) => browse({ [key]: isOn })} />
        ))}
        {found.length === 0 && <Button onClick={() => browse(NO_FILTERS)}>Clear filters</Button>}
      </div>
      <div class="letters" role="group" aria-label="First letter">
        {letters.map((one) => (
          <Toggle key={one} label={one || 'All'} value={one === letter} onChange={() => browse({}, one)} />
        ))}
      </div>
      <ul class={isLarge ? 'tiles many' : 'tiles'} ref={list}>
        {shown.map((game, i) => (
          <Tile key={game.id} id={`game-${game.id}`} game={game} onFocus={() => (browsing.position = i)} />
        ))}
      </ul>
    </Section>
  )
}

/** One entry of a `ul.tiles`. `id` lets the focus return to it. */
export function Tile({ id, game, onFocus }: { id: string; game: GameView; onFocus?: () => void }): VNode {
  const notes = [game.system, game.needsKeyboard && 'Needs a keyboard'].filter(Boolean)
  return (
    <li onFocusIn={onFocus}>
      <Link first id={id} class="tile" href={`?game=${game.id}`} aria-describedby={`${id}-notes`}>
        <Cover game={game} />
        <bdi>{game.title}</bdi>
        {game.problem !== undefined && <span class="chip">Not available</span>}
      </Link>
      <small id={`${id}-notes`}>
        {store.state?.favourites?.includes(game.id) && <span class="star" role="img" aria-label="Favourite" />}
        {notes.join(' · ')}
      </small>
    </li>
  )
}
