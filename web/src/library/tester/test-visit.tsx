// SPDX-License-Identifier: Apache-2.0
// The page of a link for testers: its game with Play, the session, and the feedback after it. In a frame, it tells the page
// around it when a session starts and ends.

import type { TestEnd, TestView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { browserProblem } from '../../shared/browser-needs.ts'
import { remember, remembered } from '../../shared/storage.ts'
import { sentence } from '../../shared/text.ts'
import { videoRequest } from '../../shared/video-choice.ts'
import { deviceTraits } from '../data/device.ts'
import { playerScreen } from '../data/screen.ts'
import { notify, pageHistory } from '../data/store.ts'
import { Button } from '../parts/controls.tsx'
import { Gate } from '../parts/page.tsx'
import { QualityButton } from '../parts/quality-button.tsx'
import { Feedback } from './feedback.tsx'
import type { Second } from './lag-sample.ts'
import { Away, Running } from './running.tsx'
import { AWAY, endText, problemText, recordText, termsText } from './texts.ts'
import { sendInCrowd, type TestState, useTest, type Visitor } from './use-test.ts'

const TESTER_KEY = 'nestri.tester'
const BUSY = 'Many people are starting right now. This page keeps trying, so leave it open.'

/**
 * The browser keeps it, so that a reload or a second tab is the same visitor. A frame in a private window has no
 * storage, and loses its history when the outer page reloads, but it may have a partitioned cookie.
 */
function testerId(): string {
  const inCookie = parent === window ? undefined : /(?:^|; )nestri-tester=([\d-]+)/.exec(document.cookie)?.[1]
  const id = remembered(TESTER_KEY) ?? inCookie ?? pageHistory.tabId()
  remember(TESTER_KEY, id)
  if (parent !== window) document.cookie = `nestri-tester=${id}; Secure; SameSite=None; Partitioned`
  return id
}

/** The relay's `frame-ancestors` decides who can receive this, and it holds no secret. */
function tellParent(message: { type: 'nestri:started' } | { type: 'nestri:ended'; end: TestEnd }): void {
  if (parent !== window) parent.postMessage(message, '*')
}

export function TestVisit({ secret }: { secret: string }): VNode {
  const [lack] = useState(browserProblem)
  if (lack === undefined) return <Visit secret={secret} />
  return (
    <Gate title="This browser cannot play">
      <p>{lack}</p>
    </Gate>
  )
}

function Visit({ secret }: { secret: string }): VNode {
  const [visitor] = useState(() => ({ secret, tester: testerId() }))
  const measured = useRef<Second>(undefined)
  const { refresh, ...state } = useTest(visitor, () => measured.current)
  const { view, linkEnd, isAway = false } = state
  const { isHere, isBusy, play } = usePlay(visitor, view, refresh)
  const session = isHere && linkEnd === undefined ? view?.session : undefined
  useEndEvent(session?.id, linkEnd === 'gone' ? 'revoked' : (linkEnd ?? view?.last?.end ?? 'left'))
  if (view === undefined && linkEnd === undefined) return isAway ? <Away /> : <Gate title="One moment" />
  if (session === undefined) return <Lobby {...state} visitor={visitor} isBusy={isBusy} onPlay={play} />
  const end = (): void =>
    void sendInCrowd('end-test', visitor).then(refresh, (error: unknown) => notify(problemText(error as Error)))
  const onVideo = (): void => tellParent({ type: 'nestri:started' })
  return <Running key={session.id} {...{ session, visitor, isAway, measured, onVideo }} onEnd={end} />
}

/** Joining takes the game from other tabs. So a tab joins only the session that it finds when it loads, or after Play. */
function usePlay(
  visitor: Visitor,
  view: TestView | undefined,
  refresh: (view?: TestView) => void,
): { isHere: boolean; isBusy: boolean; play: () => void } {
  const tab = useRef({ isHere: true, isSending: false }).current
  const [isBusy, setBusy] = useState(false)
  if (view !== undefined && view.session === undefined) tab.isHere = tab.isSending
  const play = async (): Promise<void> => {
    if (tab.isSending) return
    tab.isHere = tab.isSending = true
    const screen = playerScreen()
    const body = { ...visitor, ...(await deviceTraits()), video: videoRequest(), ...(screen && { screen }) }
    const answer = await sendInCrowd('play-test', body, () => setBusy(true)).catch(
      (error: unknown) => void notify(problemText(error as Error)),
    )
    tab.isSending = false
    setBusy(false)
    refresh(answer)
  }
  return { isHere: tab.isHere, isBusy, play: () => void play() }
}

function useEndEvent(session: string | undefined, end: TestEnd): void {
  const shown = useRef(session)
  useEffect(() => {
    if (shown.current !== undefined) tellParent({ type: 'nestri:ended', end })
    shown.current = session
  }, [session])
}

interface LobbyProps extends TestState {
  visitor: Visitor
  isBusy: boolean
  onPlay: () => void
}

/** One screen before and after a session, so that no change of state takes a text away that is being written. */
function Lobby({ visitor, isBusy, onPlay, ...state }: LobbyProps): VNode {
  const { view, linkEnd, isAway } = state
  const open = linkEnd === undefined ? view : undefined
  const [ended, rated] = [endText(view, linkEnd), ratedSession(state)]
  const notice = isAway ? `${AWAY.title}. ${AWAY.text}` : isBusy ? BUSY : sentence(open?.refusal ?? '')
  return (
    <Gate title={open?.title ?? 'This link no longer works'}>
      {ended !== '' && (
        <p role="status">
          <strong>{ended}</strong>
        </p>
      )}
      <p class="callout" role="status">
        {notice || null}
      </p>
      {rated && <Feedback key={rated.session} visitor={visitor} {...rated} />}
      {open && <Offer view={open} onPlay={onPlay} />}
    </Gate>
  )
}

/** The session that takes feedback. If the link expires during play, the portal no longer says which one that is. */
function ratedSession({ view, linkEnd }: TestState): { session: string; isRated: boolean } | undefined {
  const { session, last } = view ?? {}
  if (linkEnd === 'revoked') return undefined
  if (linkEnd === 'expired' && session?.step === 'ready') return { session: session.id, isRated: false }
  return last?.session === undefined ? undefined : { session: last.session, isRated: last.isRated }
}

function Offer({ view, onPlay }: { view: TestView; onPlay: () => void }): VNode {
  const { description, session, last, refusal } = view
  if (session !== undefined)
    return (
      <>
        <p>Your game is already running, perhaps in another tab.</p>
        <Button kind="primary" onClick={onPlay}>
          Use this tab
        </Button>
      </>
    )
  return (
    <>
      {description !== '' && last === undefined && <p>{description}</p>}
      {refusal === undefined && (
        <>
          <p>{termsText(view)}</p>
          <small>{recordText(view)}</small>
          <div class="actions even">
            {/* A button that is still being pressed when the game ends must not start the next one. */}
            <Button first={last === undefined} kind="primary large" onClick={onPlay}>
              Play
            </Button>
            <QualityButton />
          </div>
        </>
      )}
    </>
  )
}
