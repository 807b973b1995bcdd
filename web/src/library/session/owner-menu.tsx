// SPDX-License-Identifier: Apache-2.0
// What a session's owner has in the game's menu: who may join, and how to leave.

import type { Role } from '@nestri/protocol'
import type { SessionView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { Question } from '../../room/visit.ts'
import { restart } from '../data/play.ts'
import { act } from '../data/portal.ts'
import { linkTo, store } from '../data/store.ts'
import type { MenuExtras } from '../menu/game-menu.tsx'
import { Button, Link, Switch } from '../parts/controls.tsx'
import { Confirm, LinkDialog } from '../parts/dialog.tsx'
import { QualityButton } from '../parts/quality-button.tsx'
import { LOSES_PLACE, progressText } from '../screens/change-game.tsx'
import { EndButton } from '../screens/game.tsx'
import { InviteButton, PartyLinkButton } from './invitations.tsx'
import { RemoveButton, VisitorRows } from './visitor-rows.tsx'

interface OwnerMenu {
  session: SessionView
  /** Somebody who plays gets no video, and the room does not change its codec for them. */
  offersRestart: boolean
  /** Replaces the menu by the code for phones. */
  onPhones: () => void
}

export function ownerExtras({ session, offersRestart, onPhones }: OwnerMenu): MenuExtras {
  return {
    actionsFor: (viewer) => <RemoveButton visitor={session.visitors.find(({ id }) => id === viewer)} />,
    people: (listed) => <People session={session} listed={listed} onPhones={onPhones} />,
    quality: (
      <>
        <QualityButton />
        {offersRestart && <RestartButton session={session} />}
      </>
    ),
    quit: (
      <>
        <p>
          {session.isWanted && 'Somebody is waiting for a free place. '}
          {leavingText(session)} You can continue on any device.
        </p>
        <div class="actions even">
          <Link first class="button" href="./">
            Library
          </Link>
          <EndButton />
        </div>
      </>
    ),
  }
}

function People({
  session,
  listed,
  onPhones,
}: Omit<OwnerMenu, 'offersRestart'> & { listed: readonly string[] }): VNode {
  const [guest, setGuest] = useState<{ role: Role; secret: string } | undefined>(undefined)
  const invite = (role: Role): void => act('guest-link', { role }, ({ secret }) => setGuest({ role, secret }))
  const makesLinks = store.state?.me.playsOnly === false
  return (
    <>
      <VisitorRows visitors={session.visitors.filter(({ id }) => !listed.includes(id))} excluded={session.excluded} />
      <div class="actions even">
        <InviteButton session={session} />
        {makesLinks && <PartyLinkButton />}
        <Button onClick={onPhones}>Phones as gamepads</Button>
        {makesLinks && <Button onClick={() => invite('spectator')}>Guest link to watch</Button>}
        {makesLinks && <Button onClick={() => invite('player')}>Guest link to play</Button>}
      </div>
      <Switch label="Friends can watch" value={session.isOpen} onChange={(isOpen) => act('open', { isOpen })} />
      {guest && (
        <LinkDialog title="Guest link" link={linkTo('guest', guest.secret)} onClose={() => setGuest(undefined)}>
          Whoever has it can {guest.role === 'player' ? 'play along, with your saved games and logins' : 'watch'}. It
          ends with this session.
        </LinkDialog>
      )}
    </>
  )
}

/** For a room that cannot change its codec. */
export function RestartButton({ session }: { session: SessionView }): VNode {
  return (
    <Confirm text="Restart the game" question={`Restart ${session.title}?`} onConfirm={() => restart(session)}>
      {restartText(session)}
    </Confirm>
  )
}

/** The same offer, beside a room page that has no video. */
export function restartQuestion(session: SessionView): Question {
  const answers = [{ label: 'Restart the game', onChoose: () => restart(session) }]
  return { title: `Restart ${session.title}?`, text: restartText(session), answers }
}

function restartText(session: SessionView): string {
  return `It starts with video that every player's browser can show, if the game's settings allow that. Phones and friends who play come along. ${progressText(session)}${session.isWanted ? LOSES_PLACE : ''}`
}

function leavingText({ isWanted, pauseSeconds }: SessionView): string {
  if (pauseSeconds === undefined)
    return `${isWanted ? 'If you leave' : 'When all players have left'}, the game runs on for up to ${isWanted ? 2 : 5} minutes.`
  const minutes = Math.min(Math.ceil(pauseSeconds / 60), isWanted ? 2 : Infinity)
  return `When all players have left, the game pauses and waits up to ${minutes} min for you.`
}
