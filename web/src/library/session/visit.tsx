// SPDX-License-Identifier: Apache-2.0
// Somebody else's session, as a friend or by a guest link.

import { closedText, DEPARTURE_TEXTS, endingText, timeWarning } from '@nestri/protocol/library'
import type { Ending, FriendView, GuestView, Pass } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useMemo, useRef } from 'preact/hooks'
import { deviceTraits } from '../data/device.ts'
import { findGame } from '../data/play.ts'
import { send } from '../data/portal.ts'
import { notify, pageHistory, store } from '../data/store.ts'
import { Button, Link, type Parent } from '../parts/controls.tsx'
import { useNowMs } from '../parts/hooks.ts'
import { Gate } from '../parts/page.tsx'
import { AskButton } from '../screens/home.tsx'
import { Refused } from '../screens/sign-in.tsx'
import { useGuestView } from './guest-view.ts'
import { Stream } from './stream.tsx'

export function FriendVisit({ friend }: { friend: FriendView | undefined }): VNode {
  const { minutesLeftToday = Infinity } = store.state?.me ?? {}
  const warning = friend?.access === 'player' ? timeWarning({ endsUnixMs: minutesLeftToday * 60_000 }, 0) : undefined
  const notice = minutesLeftToday === 0 ? 'Your minutes for today are used up, so you cannot play along.' : warning
  useEffect(() => {
    if (notice !== undefined) notify(notice)
  }, [notice])
  const reason = useDeparture(friend)
  if (friend?.access === undefined) return <Outside friend={friend} notice={reason ?? notice} />
  if (friend.isWaiting) return <NextGame title={findGame(friend.game)?.title ?? 'The next game'} />
  return (
    <Visit
      key={`${friend.access} ${friend.sessionId}`}
      ending={friend.ending}
      title={`With ${friend.name}`}
      getPass={async () => await send('pass', { owner: friend.handle, ...(await deviceTraits()) })}
    >
      {friend.request === 'declined' && <p role="status">The answer was: not now.</p>}
      <AskButton friend={friend} />
    </Visit>
  )
}

/** Why the person has no access to the friend's session any more, if that is known. */
function useDeparture(friend: FriendView | undefined): string | undefined {
  const visited = useRef<string>(undefined)
  visited.current = friend?.sessionId ?? visited.current
  const wasOffline = useMemo(() => store.followsOutage === true, [friend === undefined])
  const { departure } = store.state ?? {}
  if (friend?.request === 'declined') return DEPARTURE_TEXTS.declined
  if (visited.current === undefined) return undefined
  if (departure?.sessionId === visited.current) return DEPARTURE_TEXTS[departure.reason]
  return friend === undefined && wasOffline ? DEPARTURE_TEXTS.offline : undefined
}

function Outside({ friend, notice }: { friend: FriendView | undefined; notice: string | undefined }): VNode {
  const { closed } = store.state ?? {}
  if (friend?.request === 'asked') return <NextGame title="" outside="asking" />
  if (friend?.isExcluded && friend.request === undefined) return <NextGame title="" outside="excluded" />
  if (friend === undefined && closed !== undefined) return <Closed message={closed.message} />
  return (
    <Refused title="This session is over for you" problem={notice ?? 'It has ended, or its owner has closed it.'} />
  )
}

export function GuestVisit({ secret }: { secret: string }): VNode {
  const { view, isOver, reason, refresh } = useGuestView(secret)
  const getPass = async (): Promise<Pass> => {
    // The last pass may have ended with the link.
    if (view !== undefined) await refresh()
    return await send('guest-pass', { secret, tab: pageHistory.tabId(), ...(await deviceTraits()) })
  }
  if (isOver && view?.ending?.closedMessage !== undefined) return <Closed message={view.ending.closedMessage} />
  if (reason !== undefined) return <Refused title="This guest link has ended" problem={reason} />
  return (
    <Visit title={`You are ${view?.name ?? 'a guest'}`} ending={isOver ? undefined : view?.ending} getPass={getPass} />
  )
}

/** What visitors see when the closing of the library has ended their session. */
export function Closed({ message }: { message: string }): VNode {
  return <Refused title="This session has ended" problem={closedText(message)} />
}

const OUTSIDE = {
  asking: ['Waiting to be let in', 'Your friend has been asked. Keep this page open.'],
  excluded: ['You sit this game out', 'It is not open to you. Keep this page open, and you join the next one.'],
} as const

interface NextGameProps {
  title: string
  outside?: GuestView['outside']
  /** Replaces the way back to the library. */
  onLeave?: () => void
}

/** What a group sees between two games, and those who are not in this one. */
export function NextGame({ title, outside, onLeave }: NextGameProps): VNode {
  const [heading, text] = outside
    ? OUTSIDE[outside]
    : [title, 'Keep this page open. You join as soon as the game is ready.']
  return (
    <Gate title={heading}>
      <p role="status">{text}</p>
      <Leave onLeave={onLeave} />
    </Gate>
  )
}

function Leave({ onLeave }: { onLeave: (() => void) | undefined }): VNode {
  if (onLeave !== undefined) return <Button onClick={onLeave}>Leave</Button>
  return (
    <Link first class="button" href="./">
      Leave
    </Link>
  )
}

interface VisitProps extends Parent {
  /** Below the game's title in the menu. */
  title: string
  mode?: 'gamepad'
  ending: Ending | undefined
  getPass: () => Promise<Pass>
  /** Replaces the way back to the library, for somebody who has none. */
  onLeave?: () => void
}

export function Visit({ title, ending, children, ...stream }: VisitProps): VNode {
  const nowMs = useNowMs()
  return (
    <Stream
      {...stream}
      questions={ending ? [{ ...endingText(ending, nowMs), answers: [] }] : []}
      extras={() => ({ subtitle: title, people: () => children, quit: <Leave onLeave={stream.onLeave} /> })}
    />
  )
}
