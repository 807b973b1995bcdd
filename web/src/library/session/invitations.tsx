// SPDX-License-Identifier: Apache-2.0
// How an owner gathers a party: members by name, and guests by one lasting link.

import { PARTY_DAYS } from '@nestri/protocol/library'
import type { SessionView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { remember, remembered } from '../../shared/storage.ts'
import { act, send } from '../data/portal.ts'
import { linkTo, store, update } from '../data/store.ts'
import { Avatar } from '../parts/art.tsx'
import { Button, Steps } from '../parts/controls.tsx'
import { Confirm, Dialog, LinkDialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'
import { Row } from '../parts/page.tsx'

const DAYS = [1, 7, PARTY_DAYS.usual, 90, PARTY_DAYS.most]
const RULES =
  'Guests type a name, and you let them in. They play along with your saved games, and follow you into sandboxed games that everybody in the library may play. While you are away, the link gives nothing.'

export function InviteButton({ session }: { session: SessionView }): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button first kind="primary" onClick={() => setOpen(true)}>
        Invite a friend
      </Button>
      {isOpen && <Friends session={session} onClose={() => setOpen(false)} />}
    </>
  )
}

function Friends({ session, onClose }: { session: SessionView; onClose: () => void }): VNode {
  const { value, problem } = useAnswer(async () => await send('list-friends', {}), session.id)
  const isIn = (handle: string): boolean =>
    session.visitors.some((one) => one.handle === handle && one.role === 'player')
  return (
    <Dialog title="Invite a friend" onClose={onClose}>
      <p>
        {problem ??
          (value?.friends.length === 0
            ? 'Nobody else has this game in their library.'
            : 'They get Join in their library, and play along with your saved games and logins.')}
      </p>
      <ul class="rows">
        {value?.friends.map(({ handle, name }) => (
          <Row key={handle} icon={<Avatar name={name} />} title={name} text={[]}>
            <Button
              label={`${isIn(handle) ? 'Invited' : 'Invite'} ${name}`}
              onClick={() => act('invite-friend', { person: handle })}
            >
              {isIn(handle) ? 'Invited' : 'Invite'}
            </Button>
          </Row>
        ))}
      </ul>
      <Button onClick={onClose}>Done</Button>
    </Dialog>
  )
}

export function PartyLinkButton(): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button onClick={() => setOpen(true)}>Party link</Button>
      {isOpen && <PartyLink onClose={() => setOpen(false)} />}
    </>
  )
}

/** The portal keeps only a hash, so only the device that has made the link can show it again. */
function PartyLink({ onClose }: { onClose: () => void }): VNode {
  const [days, setDays] = useState(PARTY_DAYS.usual)
  const { party, me } = store.state ?? {}
  const key = `nestri:party-link:${me?.handle}`
  const [id, secret = ''] = remembered(key)?.split(' ') ?? []
  const make = (): void =>
    act('party-link', { days }, (made) => {
      remember(key, `${made.id} ${made.secret}`)
      update()
    })
  if (party === undefined)
    return (
      <Dialog title="Party link" onClose={onClose}>
        <p>{RULES}</p>
        <Steps label="Days" text={String(days)} onStep={(by) => setDays(DAYS[DAYS.indexOf(days) + by] ?? days)} />
        <div class="actions">
          <Button first kind="primary" onClick={make}>
            Create link
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </div>
      </Dialog>
    )
  const until = new Date(party.expiresUnixMs).toLocaleDateString(undefined, { dateStyle: 'medium' })
  const revoke = (
    <Confirm text="Revoke" question="Revoke your party link?" onConfirm={() => act('revoke-party-link', {})}>
      It stops working, and its guests leave.
    </Confirm>
  )
  if (id === party.id)
    return (
      <LinkDialog title="Party link" link={linkTo('party', secret)} actions={revoke} onClose={onClose}>
        Pin it in your chat: it lasts until {until}. {RULES}
      </LinkDialog>
    )
  return (
    <Dialog key="elsewhere" title="Party link" onClose={onClose}>
      <p>Your link lasts until {until}. Only the device that made it can show it. To make another, revoke it.</p>
      <div class="actions">
        <Button onClick={onClose}>Done</Button>
        {revoke}
      </div>
    </Dialog>
  )
}
