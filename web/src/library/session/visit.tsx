// SPDX-License-Identifier: Apache-2.0
// Somebody else's session, as a friend or by a guest link.

import { timeWarning } from '@nestri/protocol/library'
import type { FriendView, Pass } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { send } from '../data/portal.ts'
import { notify, store } from '../data/store.ts'
import { Button, Link, type Parent } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { QualityButton } from '../parts/quality-button.tsx'
import { AskButton } from '../screens/home.tsx'
import { Refused } from '../screens/sign-in.tsx'
import { Stream } from './stream.tsx'

export function FriendVisit({ friend }: { friend: FriendView | undefined }): VNode {
  const { minutesLeftToday = Infinity } = store.state?.me ?? {}
  const warning = friend?.access === 'player' ? timeWarning({ endsUnixMs: minutesLeftToday * 60_000 }, 0) : undefined
  const notice = minutesLeftToday === 0 ? 'Your minutes for today are used up, so you cannot play along.' : warning
  useEffect(() => {
    if (notice !== undefined) notify(notice)
  }, [notice])
  if (friend?.access === undefined)
    return (
      <Refused title="This session is over for you" problem={notice ?? 'It has ended, or its owner has closed it.'} />
    )
  return (
    <Visit
      key={friend.access}
      title={`With ${friend.name}`}
      getPass={async () => await send('pass', { owner: friend.handle })}
    >
      {friend.request === 'declined' && <p role="status">The answer was: not now.</p>}
      <AskButton friend={friend} />
    </Visit>
  )
}

export function GuestVisit({ secret }: { secret: string }): VNode {
  return <Visit title="You are a guest" getPass={async () => await send('guest-pass', { secret })} />
}

function Visit({ title, getPass, children }: Parent & { title: string; getPass: () => Promise<Pass> }): VNode {
  const [isMenuOpen, setMenuOpen] = useState(false)
  return (
    <>
      <Stream getPass={getPass} isPaused={isMenuOpen} onMenu={() => setMenuOpen(true)} />
      {isMenuOpen && (
        <Dialog title={title} onClose={() => setMenuOpen(false)}>
          <Button first kind="primary" onClick={() => setMenuOpen(false)}>
            Back to the game
          </Button>
          {children}
          <QualityButton />
          <Link class="button" href="./">
            Leave
          </Link>
        </Dialog>
      )}
    </>
  )
}
