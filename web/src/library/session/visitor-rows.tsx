// SPDX-License-Identifier: Apache-2.0
// The visitors of one's own session, each with the buttons to answer or remove them.

import type { VisitorView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import type { Question } from '../../room/visit.ts'
import { nameOf } from '../data/group.ts'
import { act } from '../data/portal.ts'
import { Button } from '../parts/controls.tsx'
import { Row } from '../parts/page.tsx'

export function VisitorRows({ visitors }: { visitors: readonly VisitorView[] }): VNode {
  return (
    <ul class="rows">
      {visitors.map((visitor) => (
        <Row key={visitor.id} title={nameOf(visitor)} text={describe(visitor)}>
          {visitor.asks ? (
            requestOf(visitor).answers.map(({ label, onChoose }, at) => (
              <Button key={label} {...(at === 0 && { kind: 'primary' })} onClick={onChoose}>
                {label}
              </Button>
            ))
          ) : (
            <Button label={`Remove ${nameOf(visitor)}`} onClick={() => act('remove-visitor', { id: visitor.id })}>
              Remove
            </Button>
          )}
        </Row>
      ))}
    </ul>
  )
}

/** A friend's request to play along. */
export function requestOf(visitor: VisitorView): Question {
  const { id } = visitor
  return {
    title: `${nameOf(visitor)} asks to play along`,
    text: 'They would use your saved games and logins.',
    answers: [
      { label: 'Let them play', onChoose: () => act('answer', { id, yes: true }) },
      { label: 'Not now', onChoose: () => act('answer', { id, yes: false }) },
    ],
  }
}

function describe({ guestName, phone, role, player, isHere, asks, lacksCodec }: VisitorView): (string | false)[] {
  if (asks) return ['Asks to play, with your saved games']
  const unseated = phone !== undefined && isHere ? 'Waits for a seat' : 'Plays along'
  const playing = player === undefined ? unseated : `Player ${player + 1}`
  return [
    role === 'player' ? playing : 'Watches',
    guestName !== undefined && (phone === undefined ? 'guest link' : 'phone'),
    !isHere && 'not here',
    lacksCodec === true && 'gets no video',
  ]
}
