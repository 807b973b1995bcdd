// SPDX-License-Identifier: Apache-2.0
// The owner's menu in a game: who may join, and how to leave.

import type { Role } from '@nestri/protocol'
import type { SessionView, VisitorView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { linkTo, store } from '../data/store.ts'
import { Button, Link, Switch } from '../parts/controls.tsx'
import { Dialog, LinkDialog } from '../parts/dialog.tsx'
import { Row } from '../parts/page.tsx'
import { QualityButton } from '../parts/quality-button.tsx'
import { EndButton } from '../screens/game.tsx'

export function SessionMenu({ session, onClose }: { session: SessionView; onClose: () => void }): VNode {
  const [guest, setGuest] = useState<{ role: Role; secret: string } | undefined>(undefined)
  const invite = (role: Role): void => act('guest-link', { role }, ({ secret }) => setGuest({ role, secret }))
  return (
    <Dialog title={session.title} onClose={onClose}>
      <Button first kind="primary" onClick={onClose}>
        Back to the game
      </Button>
      <div class="actions even">
        <Link class="button" href="./">
          Library
        </Link>
        <QualityButton />
        <EndButton />
      </div>
      <p>
        {session.isWanted && 'Somebody is waiting for a free place. '}
        {leavingText(session)} You can continue on any device.
      </p>
      <Switch label="Friends can watch" value={session.isOpen} onChange={(isOpen) => act('open', { isOpen })} />
      <ul class="rows">
        {session.visitors.map((visitor) => (
          <Visitor key={visitor.id} visitor={visitor} />
        ))}
      </ul>
      {store.state?.me.playsOnly === false && (
        <div class="actions even">
          <Button onClick={() => invite('spectator')}>Guest link to watch</Button>
          <Button onClick={() => invite('player')}>Guest link to play</Button>
        </div>
      )}
      {guest && (
        <LinkDialog title="Guest link" link={linkTo('guest', guest.secret)} onClose={() => setGuest(undefined)}>
          Whoever has it can {guest.role === 'player' ? 'play along, with your saved games and logins' : 'watch'}. It
          ends with this session.
        </LinkDialog>
      )}
    </Dialog>
  )
}

function Visitor({ visitor: { id, name = 'Guest link', role, isHere, asks } }: { visitor: VisitorView }): VNode {
  return (
    <Row
      title={name}
      text={
        asks
          ? ['Asks to play, with your saved games']
          : [role === 'player' ? 'Plays along' : 'Watches', !isHere && 'not here']
      }
    >
      {asks ? (
        <Answer id={id} />
      ) : (
        <Button label={`Remove ${name}`} onClick={() => act('remove-visitor', { id })}>
          Remove
        </Button>
      )}
    </Row>
  )
}

export function Answer({ id }: { id: string }): VNode {
  return (
    <>
      <Button kind="primary" onClick={() => act('answer', { id, yes: true })}>
        Let them play
      </Button>
      <Button onClick={() => act('answer', { id, yes: false })}>Not now</Button>
    </>
  )
}

function leavingText({ isWanted, pauseSeconds }: SessionView): string {
  if (pauseSeconds === undefined) return `If you leave, the game runs on for up to ${isWanted ? 2 : 5} minutes.`
  const minutes = Math.min(Math.ceil(pauseSeconds / 60), isWanted ? 2 : Infinity)
  return `When all players have left, the game pauses and waits up to ${minutes} min for you.`
}
