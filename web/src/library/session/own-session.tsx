// SPDX-License-Identifier: Apache-2.0
// One's own session, from the queue to the game, with its warnings.

import {
  endingText,
  INSTALL_PREFIX,
  isJoinable,
  timeWarning,
  UNTOUCHED_GRACE_MS,
  UNTOUCHED_MS,
} from '@nestri/protocol/library'
import type { SessionView, VisitorView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Question } from '../../room/visit.ts'
import { isTv } from '../../shared/browser-needs.ts'
import { decodableCodecs, deviceTraits } from '../data/device.ts'
import { groupOf, isScreenOnly, nameOf } from '../data/group.ts'
import { findGame, pending } from '../data/play.ts'
import { act, send } from '../data/portal.ts'
import { keepStill } from '../data/stills.ts'
import { go, notify, query, store } from '../data/store.ts'
import { Activity } from '../input/activity.ts'
import type { MenuExtras } from '../menu/game-menu.tsx'
import { Button, Link } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useNowMs } from '../parts/hooks.ts'
import { Gate } from '../parts/page.tsx'
import { continues } from '../screens/change-game.tsx'
import { ownerExtras, RestartButton, restartQuestion } from './owner-menu.tsx'
import { PhonesDialog } from './phones-dialog.tsx'
import { Starting } from './starting.tsx'
import { Stream } from './stream.tsx'

/** How long the state may lag behind the answer to `play`. */
const PENDING_MS = 3_000
/** A change of codec takes about a second, and several on a busy machine. */
const CODEC_CHANGE_MS = 6_000
const STILL_EVERY_MS = 60_000

/** Leads back to the library when there is no session, or after an installer to the host's games. */
export function OwnSession({ session }: { session: SessionView | undefined }): VNode {
  if (session?.game === pending.game?.id) delete pending.game
  const current = pending.game === undefined ? session : undefined
  const next = useScreenAfter(session)
  useEffect(() => {
    if (current !== undefined) return undefined
    const timer = setTimeout(() => go(next, 'replaceState'), pending.game === undefined ? 0 : PENDING_MS)
    return () => {
      clearTimeout(timer)
      delete pending.game
    }
  }, [current?.id])
  const codecs = useMemo(decodableCodecs, [])
  if (current !== undefined && isUndecodable(current, codecs)) return <Undecodable session={current} />
  return current === undefined ? (
    <Gate title={pending.game?.title ?? 'The session has ended'} art={pending.game} />
  ) : (
    <Running key={current.id} session={current} />
  )
}

function isUndecodable({ codec, otherCodecs = [] }: SessionView, decodable: string[] | undefined): boolean {
  return codec !== undefined && decodable?.some((one) => one === codec || otherCodecs.includes(one)) === false
}

function useScreenAfter(session: SessionView | undefined): string {
  const lastGame = useRef('')
  lastGame.current = pending.game?.id ?? session?.game ?? lastGame.current
  return lastGame.current.startsWith(INSTALL_PREFIX) ? '?host=games' : './'
}

function needsNoInput({ game, isPaused, visitors }: SessionView): boolean {
  // This page does not see the others' input. The portal does, and announces the end.
  const hasCompany = visitors.some(({ role, isHere }) => role === 'player' && isHere)
  return isPaused === true || hasCompany || game.startsWith(INSTALL_PREFIX)
}

function Running({ session }: { session: SessionView }): VNode {
  const [video, setVideo] = useState<'awaited' | 'shown' | 'refused'>('awaited')
  const [hasAnswer, isRefused] = [video !== 'awaited', video === 'refused']
  const [hasPhones, setPhones] = useState(false)
  useArrival(video === 'shown', () => setPhones(true))
  const isScreen = useRef(false)
  isScreen.current = isScreenOnly(session, store.state?.me.device) ?? isScreen.current
  const isStarting = !hasAnswer && session.step !== 'ready'
  const blind = useBlindPlayer(session)
  const { activity, isAsked, stay } = useUntouched(needsNoInput(session))
  const nowMs = useNowMs()
  useNotices(session, blind, nowMs)
  const takeStill = useStills(session)
  const extras = (close: () => void): MenuExtras => {
    const onPhones = (): void => {
      close()
      setPhones(true)
    }
    return ownerExtras({ session, offersRestart: isRefused || blind !== undefined, onPhones })
  }
  return (
    <>
      {(hasAnswer || isJoinable(session)) && (
        <Stream
          isOwner
          getPass={async () => await send('pass', await deviceTraits())}
          mode={isScreen.current ? 'screen' : undefined}
          questions={questionsOf(session, isRefused, nowMs)}
          extras={extras}
          onMenu={takeStill}
          hasDialog={hasPhones || isAsked}
          isCovered={isStarting}
          onVideo={() => setVideo('shown')}
          onUndecodable={() => setVideo('refused')}
          onInput={(event) => activity.take(event, Date.now())}
        />
      )}
      {isStarting && <Starting session={session} nowMs={nowMs} onCancel={() => act('end', {})} />}
      {hasPhones && (
        <PhonesDialog session={session} isPlayedHere={activity.hasPlayed} onClose={() => setPhones(false)} />
      )}
      <StillThere isAsked={isAsked} onStay={stay} />
    </>
  )
}

/** Keeps a picture of a game that continues where it stopped: now and then, and whenever the result is called. */
function useStills({ game, step }: SessionView): () => void {
  const take = (): void => {
    if (step === 'ready' && continues(findGame(game))) keepStill(game, document.querySelector('.stream #video'))
  }
  useEffect(() => {
    const timer = setInterval(take, STILL_EVERY_MS)
    addEventListener('pagehide', take)
    return () => {
      clearInterval(timer)
      removeEventListener('pagehide', take)
    }
  }, [step])
  return take
}

function StillThere({ isAsked, onStay }: { isAsked: boolean; onStay: () => void }): VNode | null {
  if (!isAsked) return null
  return (
    <Dialog title="Are you still there?" onClose={onStay}>
      <p>Nobody has played for a while. The session ends within a minute.</p>
      <Button first kind="primary" onClick={onStay}>
        Keep playing
      </Button>
    </Dialog>
  )
}

/** When the video appears, shows the QR code that **Play with phones** has asked for, or tells a TV the way to it. */
function useArrival(hasVideo: boolean, showPhones: () => void): void {
  useEffect(() => {
    if (!hasVideo) return
    if (query('play') === 'phones') {
      go('?play', 'replaceState')
      showPhones()
    } else if (isTv() && store.notice === '') notify("The remote's Back opens the menu.")
  }, [hasVideo])
}

/** For a room that cannot change to any codec of this browser. It does not connect, so the device that shows the game keeps it. */
function Undecodable({ session }: { session: SessionView }): VNode {
  return (
    <Gate title="This browser cannot show the game" art={findGame(session.game)}>
      <p>The game runs with a video format that this browser lacks. Restart it here, or continue in another browser.</p>
      <RestartButton session={session} />
      <Link first class="button" href="./">
        Library
      </Link>
    </Gate>
  )
}

function questionsOf(session: SessionView, isRefused: boolean, nowMs: number): Question[] {
  const { ending } = session
  const isEnding = ending?.reason === 'untouched' || ending?.closedMessage !== undefined
  return [
    ...(isEnding ? [{ ...endingText(ending, nowMs), answers: [] }] : []),
    ...(isRefused ? [restartQuestion(session)] : []),
  ]
}

function useNotices(session: SessionView, blind: VisitorView | undefined, nowMs: number): void {
  useNotice(session.step === 'ready' ? session.isWanted && 'Somebody is waiting for a free place.' : undefined)
  useNotice(session.ending?.closedMessage === undefined ? timeWarning(session, nowMs) : undefined)
  useNotice(
    store.state?.isDiskFull && "The host's disk is full. Do not overwrite a saved game until there is space again.",
  )
  const here = session.visitors.filter(({ isHere }) => isHere).map(nameOf)
  const advice = blind?.isHere ? ` ${nameOf(blind)} gets no video until you restart the game under Settings.` : ''
  useNotice(here.length === 0 ? undefined : `Here with you: ${here.join(', ')}.${advice}`)
}

/** A player who gets no video. In a room that can change its codec, they count only once it has had time to. */
function useBlindPlayer(session: SessionView): VisitorView | undefined {
  const players = groupOf(session).filter(({ lacksCodec }) => lacksCodec)
  const blind = players.find(({ isHere }) => isHere) ?? players[0]
  const [overdueId, setOverdueId] = useState<string>()
  useEffect(() => {
    setOverdueId(undefined)
    const timer = setTimeout(() => setOverdueId(blind?.id), CODEC_CHANGE_MS)
    return () => clearTimeout(timer)
  }, [blind?.id])
  return session.otherCodecs === undefined || blind?.id === overdueId ? blind : undefined
}

function useNotice(text: string | undefined): void {
  useEffect(() => {
    if (text !== undefined) notify(text)
  }, [text])
}

/** Asks, and then ends the session, when this page gets no input. Its caller renders each second. */
function useUntouched(isExempt: boolean): { activity: Activity; isAsked: boolean; stay: () => void } {
  const [activity] = useState(() => new Activity(Date.now()))
  const [askedMs, setAskedMs] = useState<number | undefined>(undefined)
  const stay = (): void => {
    activity.atMs = Date.now()
    setAskedMs(undefined)
  }
  // A locked phone freezes the page before it learns of the pause.
  useEffect(() => {
    document.addEventListener('visibilitychange', stay)
    return () => document.removeEventListener('visibilitychange', stay)
  }, [])
  useEffect(() => {
    // Without video, the person waits, or has moved on to another device.
    if (isExempt || document.querySelector('.stream video') === null) stay()
    else if (askedMs === undefined && Date.now() - activity.atMs >= UNTOUCHED_MS) setAskedMs(Date.now())
    else if (Date.now() - (askedMs ?? Infinity) >= UNTOUCHED_GRACE_MS) act('end', { untouched: true })
  }, [Math.floor(Date.now() / 1_000)])
  return { activity, isAsked: askedMs !== undefined, stay }
}
