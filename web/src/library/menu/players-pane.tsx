// SPDX-License-Identifier: Apache-2.0
// The menu's pane Players: who is which player, their connections and presses, who waits, and the ways to invite more.

import type { ComponentChildren, VNode } from 'preact'
import { useEffect } from 'preact/hooks'
import type { RoomPage } from '../../room/room-page.ts'
import { colourOf, numbersText, type RosterRow } from '../../room/ui/players.ts'
import { askLabel } from '../../room/ui/seat-bar.ts'
import { Button } from '../parts/controls.tsx'
import { Row } from '../parts/page.tsx'

export interface PeopleExtras {
  /** Further buttons for a viewer in the list. */
  actionsFor?: (viewer: string) => ComponentChildren
  /** Other people, and invitations. `listed` are the viewers whom the pane shows itself. */
  people?: (listed: readonly string[]) => ComponentChildren
}

interface PlayersProps {
  page: RoomPage
  extras: PeopleExtras
  onDone: () => void
}

export function PlayersPane({ page, extras, onDone }: PlayersProps): VNode {
  const { seats, reports, visit } = page
  const { roster, offer, waiting } = seats
  const { mine, ask } = offer
  const isPlayer = mine !== undefined && visit?.mode !== 'screen'
  useEffect(() => {
    reports.watch(seats.role === 'player')
    return () => reports.watch(false)
  }, [page, seats.role])
  const thenResume = (act: () => void) => (): void => {
    act()
    onDone()
  }
  return (
    <>
      {roster.rows.length === 0 && <p>Nobody plays yet.</p>}
      <ul class="rows">
        {roster.rows.map((row) => (
          <Seated key={row.viewer} page={page} row={row}>
            {extras.actionsFor?.(row.viewer)}
          </Seated>
        ))}
        {waiting.map(({ viewer, name }) => (
          <Row key={viewer} title={viewer === seats.viewer ? 'You' : name} text={['Waits for a turn']}>
            {isPlayer && (
              <Button
                label={`Pass the gamepad to ${name}`}
                onClick={thenResume(() => seats.grant({ seat: mine, viewer }, false))}
              >
                Pass the gamepad
              </Button>
            )}
            {extras.actionsFor?.(viewer)}
          </Row>
        ))}
      </ul>
      {extras.people?.([...roster.rows, ...waiting].map(({ viewer }) => viewer))}
      {ask !== undefined && (
        <Button onClick={thenResume(() => page.start(ask.seat))}>{askLabel(ask, visit?.isOwner)}</Button>
      )}
      {mine !== undefined && visit?.mode === undefined && !visit?.isTester && (
        <Button onClick={thenResume(() => seats.release(mine))}>Just watch</Button>
      )}
    </>
  )
}

function Seated({ page, row, children }: { page: RoomPage; row: RosterRow; children: ComponentChildren }): VNode {
  const { seat, viewer, name, players, waits, isConnected } = row
  const { seats } = page
  const { rttMs, lossPercent, isPressing = false } = page.reports.of(viewer) ?? {}
  const borrower = seats.offer.others.find((other) => other.seat === seat)
  const connection = [
    rttMs !== undefined && `${rttMs} ms`,
    lossPercent !== undefined && `${Number(lossPercent.toFixed(1))} % lost`,
  ]
  const number = (
    <span class="player-number" data-colour={colourOf(players)} data-pressing={isPressing}>
      {players.length > 0 && <span class="sr-only">Player </span>}
      {numbersText(players)}
    </span>
  )
  return (
    <Row
      icon={number}
      title={name}
      text={[waits && 'Waits for a free player', ...(isConnected ? connection : ['Connection lost'])]}
    >
      {seats.roster.choices.map((player) => (
        <button
          key={player}
          type="button"
          class="tab"
          aria-label={`${name} as player ${player + 1}`}
          aria-pressed={player === players[0]}
          onClick={() => seats.swap(seat, player)}
        >
          {player + 1}
        </button>
      ))}
      {borrower && (
        <Button
          label={borrower.lent ? `Take the keys back from ${name}` : `Lend the keys to ${name}`}
          onClick={() => seats.toggleLoan(borrower)}
        >
          {borrower.lent ? 'Take the keys back' : 'Lend the keys'}
        </Button>
      )}
      {children}
    </Row>
  )
}
