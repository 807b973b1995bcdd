// SPDX-License-Identifier: Apache-2.0
// Shows a session's room inside the library. It gets a pass, and a new one whenever the relay asks for it.

import type { Pass } from '@nestri/protocol/library'
import type { RefObject, VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { NO_ROOM, publishDiagnostics } from '../../room/diagnostics.ts'
import { RoomPage } from '../../room/room-page.ts'
import type { Question, Visit } from '../../room/visit.ts'
import { chosenLayout } from '../data/device.ts'
import { go, store } from '../data/store.ts'
import { useBack } from '../input/back.ts'
import { MENU_EVENT } from '../input/navigation.ts'
import { useAnswer } from '../parts/hooks.ts'
import { Refused } from '../screens/sign-in.tsx'

const REJOIN_MS = 500
/** The button that closed a dialog should be up before the game reads the gamepad again. */
const RESUME_MS = 200

interface StreamProps extends Pick<Visit, 'mode' | 'onVideo' | 'onUndecodable' | 'onInput' | 'onMessage'> {
  /** Gets the room's page, for its dialogs. */
  page: RefObject<RoomPage | null>
  question: Question | undefined
  getPass: () => Promise<Pass>
  /** Whether a dialog has the input. */
  isPaused: boolean
  /** Whether another screen lies over it. */
  isCovered?: boolean
  onMenu: () => void
  /** By default, it opens the library. */
  onLeave?: (() => void) | undefined
}

export function Stream({
  getPass,
  page,
  question,
  mode,
  isPaused,
  isCovered = false,
  ...handlers
}: StreamProps): VNode {
  const [attempt, setAttempt] = useState(0)
  const { value: pass, problem } = useAnswer(getPass, `${attempt} ${mode} ${chosenLayout()}`)
  const root = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (pass === undefined || root.current === null) return undefined
    const end = new AbortController()
    const { signal } = end
    // A phone's pass ends with each change of game, which should not read as a removal.
    const waits = mode === 'gamepad' ? attempt : attempt + 1
    const onPassRefused = (): void => void setTimeout(() => setAttempt(attempt + 1), REJOIN_MS * Math.min(10, waits))
    page.current = new RoomPage(root.current, pass, {
      ...handlers,
      title: pass.title,
      system: pass.system,
      mode,
      signal,
      onPassRefused,
      onLeave: handlers.onLeave ?? (() => go('./')),
    })
    publishDiagnostics(page.current.diagnostics())
    addEventListener(MENU_EVENT, handlers.onMenu, { signal })
    return () => {
      end.abort()
      page.current = null
      publishDiagnostics(NO_ROOM)
    }
  }, [pass])
  useEffect(() => {
    const timer = setTimeout(() => page.current?.setPaused(isPaused), isPaused ? 0 : RESUME_MS)
    return () => clearTimeout(timer)
  }, [isPaused, pass])
  // Also between two passes, so that Back never leaves a game that only reconnects.
  useBack(isCovered || problem !== undefined ? undefined : handlers.onMenu)
  useEffect(() => page.current?.ask(question))
  useEffect(() => {
    if (store.notice !== '' && !isCovered) page.current?.notify(store.notice)
  }, [store.notice, isCovered, pass])
  if (pass === undefined)
    return isCovered ? <div /> : <Refused title="You cannot join this session" problem={problem} />
  return <div key="room" ref={root} class="stream" inert={isCovered} />
}
