// SPDX-License-Identifier: Apache-2.0
// The visitors of one's own session, each with the buttons to answer or remove them.

import type { VisitorView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { nameOf } from '../data/group.ts'
import { findGame } from '../data/play.ts'
import { act } from '../data/portal.ts'
import { requestOf } from '../data/requests.ts'
import { store } from '../data/store.ts'
import { Answers, Button } from '../parts/controls.tsx'
import { Row } from '../parts/page.tsx'

interface VisitorRowsProps {
  visitors: readonly VisitorView[]
  excluded?: readonly VisitorView[] | undefined
}

export function VisitorRows({ visitors, excluded = [] }: VisitorRowsProps): VNode {
  return (
    <ul class="rows">
      {[...visitors, ...excluded].map((visitor) => (
        <Row
          key={visitor.id}
          title={nameOf(visitor)}
          text={
            excluded.includes(visitor) && !visitor.asks ? ['Sits this game out, and joins the next'] : describe(visitor)
          }
        >
          {visitor.asks ? <Answers question={requestOf(visitor)} /> : <RemoveButton visitor={visitor} />}
        </Row>
      ))}
    </ul>
  )
}

export function RemoveButton({ visitor }: { visitor: VisitorView | undefined }): VNode | null {
  if (visitor === undefined) return null
  return (
    <Button label={`Remove ${nameOf(visitor)}`} onClick={() => act('remove-visitor', { id: visitor.id })}>
      Remove
    </Button>
  )
}

function describe(visitor: VisitorView): (string | false)[] {
  const { guestName, phone, role, isHere, asks, lacksCodec, isGuest, isInvited } = visitor
  if (asks) return ['Asks to play, with your saved games']
  if (isInvited) return ['Invited']
  // Several people may use one guest link, and each has a row of their own once they have a seat.
  const isLink = guestName !== undefined && !isGuest && phone === undefined
  const doing = role === 'player' ? placeOf(visitor) : 'Watches'
  return [
    isLink ? `Guest link to ${role === 'player' ? 'play' : 'watch'}` : doing,
    phone !== undefined && 'phone',
    !isHere && 'not here',
    lacksCodec === true && 'gets no video',
  ]
}

function placeOf({ phone, player, isHere }: VisitorView): string {
  if (player === undefined) return phone !== undefined && isHere ? 'Waits for a seat' : 'Plays along'
  const seats = findGame(store.state?.session?.game)?.seats ?? Infinity
  return player < seats ? `Player ${player + 1}` : 'Waits for a free player'
}
