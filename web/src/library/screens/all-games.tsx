// SPDX-License-Identifier: Apache-2.0
// The tiles of all games, with their search and filters.

import { countSystems } from '@nestri/protocol/library'
import type { GameView, SystemCounts } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { counted } from '../../shared/text.ts'
import { countFilters, filterGames, type Filters, letterOf, NO_FILTERS } from '../data/browse.ts'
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

interface AllGamesProps {
  games: GameView[]
  onFocus: (game: GameView) => void
  /** Gets the first result of each search, and undefined without one. */
  onFound: (game: GameView | undefined) => void
}

/** Renders only the tiles up to a screen below the visible ones. */
export function AllGames({ games, onFocus, onFound }: AllGamesProps): VNode {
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
  useEffect(() => onFound(filters.search === '' ? undefined : found[0]), [filters.search])
  const focus = (game: GameView, position: number): void => {
    browsing.position = position
    onFocus(game)
  }
  return (
    <Section
      title="All games"
      tools={<Tools count={found.length} systems={systems} letters={letters} isLarge={isLarge} />}
    >
      <ul class={isLarge ? 'tiles many' : 'tiles'} ref={list}>
        {shown.map((game, i) => (
          <Tile key={game.id} id={`game-${game.id}`} game={game} onFocus={() => focus(game, i)} />
        ))}
      </ul>
    </Section>
  )
}

interface ToolsProps {
  count: number
  systems: SystemCounts
  letters: readonly string[]
  isLarge: boolean
}

/** On a phone, filters and letters lie behind one button, so that the first screen has covers. */
function Tools({ count, systems, letters, isLarge }: ToolsProps): VNode {
  const [isOpen, setOpen] = useState(false)
  const { filters, letter } = browsing
  const hasFavourites = (store.state?.favourites ?? []).length > 0
  const toggles = TOGGLES.filter(([key]) => isLarge || filters[key] || (key === 'onlyFavourites' && hasFavourites))
  const set = countFilters(filters) + Number(letter !== '')
  return (
    <>
      <p role="status">{count === 0 ? 'No game matches' : counted(count, 'game')}</p>
      <Search label="Search games" value={filters.search} onChange={(search) => browse({ search })} />
      {(toggles.length > 0 || systems.length > 1) && (
        <button type="button" class="button unfold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {set === 0 ? 'Filters' : `Filters: ${set}`}
        </button>
      )}
      <div class="filters" role="group" aria-label="Filters" data-open={isOpen || count === 0}>
        <SystemPicker systems={systems} value={filters.system} onChange={(system) => browse({ system })} />
        {toggles.map(([key, label]) => (
          <Toggle key={key} label={label} value={filters[key]} onChange={(isOn) => browse({ [key]: isOn })} />
        ))}
        {count === 0 && <Button onClick={() => browse(NO_FILTERS)}>Clear filters</Button>}
      </div>
      <div class="letters" role="group" aria-label="First letter" data-open={isOpen}>
        {letters.map((one) => (
          <Toggle key={one} label={one || 'All'} value={one === letter} onChange={() => browse({}, one)} />
        ))}
      </div>
    </>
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
