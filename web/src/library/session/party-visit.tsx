// SPDX-License-Identifier: Apache-2.0
// The page of a party link: a guest asks to be let in, and then follows the owner from game to game.

import { MAX_GUEST_NAME_CHARS } from '@nestri/protocol/library'
import type { Pass } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { NAME_KEY } from '../../room/room-settings.ts'
import { remember, remembered } from '../../shared/storage.ts'
import { deviceTraits } from '../data/device.ts'
import { act, send } from '../data/portal.ts'
import { Button, Field, Form } from '../parts/controls.tsx'
import { Gate } from '../parts/page.tsx'
import { useGuestView, usePolled } from './guest-view.ts'
import { NextGame, Visit } from './visit.tsx'

/** A reload is the same guest. */
const GUEST_KEY = 'nestri:party-guest'

export function PartyVisit({ link }: { link: string }): VNode {
  const [secret, setSecret] = useState(() => {
    const [earlierLink, earlier] = remembered(GUEST_KEY)?.split(' ') ?? []
    return earlierLink === link ? earlier : undefined
  })
  const [reason, setReason] = useState<string>()
  const change = (next: string | undefined, why?: string): void => {
    setReason(why)
    remember(GUEST_KEY, next === undefined ? '' : `${link} ${next}`)
    setSecret(next)
  }
  if (secret === undefined) return <Door link={link} reason={reason} onAsked={change} />
  return (
    <Guest key={secret} secret={secret} onOver={(why = 'You are not in the party now.') => change(undefined, why)} />
  )
}

interface DoorProps {
  link: string
  /** Why somebody who was a guest, or had asked, is here again. */
  reason: string | undefined
  onAsked: (secret: string) => void
}

function Door({ link, reason, onAsked }: DoorProps): VNode {
  const { value, isOver } = usePolled(async () => await send('read-party', { secret: link }), link)
  const [name, setName] = useState(remembered(NAME_KEY) ?? '')
  const ask = (): void => {
    remember(NAME_KEY, name.trim())
    act('join-party', { secret: link, name }, ({ secret }) => onAsked(secret))
  }
  if (isOver)
    return (
      <Gate title="This link no longer works">
        <p>It has expired or was revoked. Ask your friend for a new one.</p>
      </Gate>
    )
  if (value === undefined) return <Gate title="One moment" />
  if (value.owner === undefined)
    return (
      <Gate title="Nobody plays right now">
        {reason && <p role="status">{reason}</p>}
        <p role="status">Keep this page open, or come back later. You can join as soon as your friend plays.</p>
      </Gate>
    )
  return (
    <Gate title={`Play with ${value.owner}`}>
      {reason && <p role="status">{reason} You can ask again.</p>}
      <Form onSubmit={ask}>
        <Field required label="Your name" maxLength={MAX_GUEST_NAME_CHARS} value={name} onChange={setName} />
        <Button kind="primary">Ask to join</Button>
      </Form>
    </Gate>
  )
}

function Guest({ secret, onOver }: { secret: string; onOver: (reason?: string) => void }): VNode {
  const { view, isOver, reason, refresh } = useGuestView(secret)
  useEffect(() => (isOver ? onOver(reason) : undefined), [isOver])
  const getPass = async (): Promise<Pass> => {
    // The last pass may have ended because the game has changed.
    await refresh()
    return await send('guest-pass', { secret, ...(await deviceTraits()) })
  }
  const leave = (): void =>
    void send('leave-party', { secret })
      .catch(() => undefined)
      .then(() => onOver())
  if (view === undefined) return <Gate title="One moment" />
  if (view.isWaiting) return <NextGame title={view.title} outside={view.outside} onLeave={leave} />
  return (
    <Visit key={view.sessionId} title={`You are ${view.name}`} ending={view.ending} getPass={getPass} onLeave={leave} />
  )
}
