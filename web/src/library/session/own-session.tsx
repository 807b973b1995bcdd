// SPDX-License-Identifier: Apache-2.0
// One's own session, from the queue to the game, with its warnings.

import {
  isJoinable,
  STEPS,
  stepText,
  timeWarning,
  UNTOUCHED_GRACE_MS,
  UNTOUCHED_MS,
  waitText,
} from '@nestri/protocol/library'
import type { SessionView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { findGame, pending } from '../data/play.ts'
import { act, send } from '../data/portal.ts'
import { go, notify, store } from '../data/store.ts'
import { Activity } from '../input/activity.ts'
import { Button } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useNowMs } from '../parts/hooks.ts'
import { Gate } from '../parts/page.tsx'
import { Answer, SessionMenu } from './session-menu.tsx'
import { Stream } from './stream.tsx'

/** How long the state may lag behind the answer to `play`. */
const PENDING_MS = 3_000

/** Leads back to the library when there is no session. */
export function OwnSession({ session }: { session: SessionView | undefined }): VNode {
  if (session?.game === pending.game?.id) delete pending.game
  const current = pending.game === undefined ? session : undefined
  useEffect(() => {
    if (current !== undefined) return undefined
    const timer = setTimeout(() => go('./', 'replaceState'), pending.game === undefined ? 0 : PENDING_MS)
    return () => {
      clearTimeout(timer)
      delete pending.game
    }
  }, [current?.id])
  return current === undefined ? (
    <Gate title={pending.game?.title ?? 'The session has ended'} art={pending.game} />
  ) : (
    <Running key={current.id} session={current} />
  )
}

function Running({ session }: { session: SessionView }): VNode {
  const [hasVideo, setHasVideo] = useState(false)
  const [isMenuOpen, setMenuOpen] = useState(false)
  const isStarting = !hasVideo && session.step !== 'ready'
  const { activity, isAsked, stay } = useUntouched(session.isPaused === true)
  const nowMs = useNowMs()
  useNotice(session.step === 'ready' ? session.isWanted && 'Somebody is waiting for a free place.' : undefined)
  useNotice(timeWarning(session, nowMs))
  useNotice(
    store.state?.isDiskFull && "The host's disk is full. Do not overwrite a saved game until there is space again.",
  )
  const here = session.visitors.filter(({ isHere }) => isHere).map(({ name = 'a guest' }) => name)
  useNotice(here.length === 0 ? undefined : `Here with you: ${here.join(', ')}.`)
  const asker = session.visitors.find(({ asks }) => asks)
  return (
    <>
      {(hasVideo || isJoinable(session)) && (
        <Stream
          getPass={async () => await send('pass', {})}
          isPaused={isMenuOpen || isAsked}
          isCovered={isStarting}
          onMenu={() => setMenuOpen(true)}
          onVideo={() => setHasVideo(true)}
          onInput={(event) => activity.take(event, Date.now())}
        />
      )}
      {isStarting && <Starting session={session} nowMs={nowMs} />}
      {asker !== undefined && !isMenuOpen && (
        <aside class="request panel stack" aria-label="Request">
          <strong role="alert">
            <bdi>{asker.name}</bdi> asks to play along
          </strong>
          <p>They would use your saved games and logins.</p>
          <p class="keys">Ctrl+Alt+Q frees the mouse. On a gamepad, press both shoulders, Back and Start.</p>
          <div class="actions">
            <Answer id={asker.id} />
          </div>
        </aside>
      )}
      {isMenuOpen && <SessionMenu session={session} onClose={() => setMenuOpen(false)} />}
      {isAsked && (
        <Dialog title="Are you still there?" onClose={stay}>
          <p>Nobody has played for a while. The session ends within a minute.</p>
          <Button first kind="primary" onClick={stay}>
            Keep playing
          </Button>
        </Dialog>
      )}
    </>
  )
}

function useNotice(text: string | undefined): void {
  useEffect(() => {
    if (text !== undefined) notify(text)
  }, [text])
}

/** Asks, and then ends the session, when this page gets no input. Its caller renders each second. */
function useUntouched(isPaused: boolean): { activity: Activity; isAsked: boolean; stay: () => void } {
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
    if (isPaused || document.querySelector('.stream video') === null) stay()
    else if (askedMs === undefined && Date.now() - activity.atMs >= UNTOUCHED_MS) setAskedMs(Date.now())
    else if (Date.now() - (askedMs ?? Infinity) >= UNTOUCHED_GRACE_MS) act('end', { untouched: true })
  }, [Math.floor(Date.now() / 1_000)])
  return { activity, isAsked: askedMs !== undefined, stay }
}

function Starting({ session, nowMs }: { session: SessionView; nowMs: number }): VNode {
  const { step, title, game } = session
  return (
    <Gate title={title} art={findGame(game)}>
      <div class="progress" aria-hidden="true">
        {STEPS.slice(0, -1).map((one, i) => (
          <span key={one} data-state={one === step ? 'now' : i < STEPS.indexOf(step) ? 'done' : 'later'} />
        ))}
      </div>
      <div role="status">
        <h2>{stepText(session)}</h2>
        <p>{waitText(session, nowMs)}</p>
      </div>
      {step === 'queue' && <p>Keep this page open. Your game starts by itself.</p>}
      <Button onClick={() => act('end', {})}>{step === 'queue' ? 'Leave the line' : 'Cancel'}</Button>
    </Gate>
  )
}
