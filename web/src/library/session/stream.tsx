// SPDX-License-Identifier: Apache-2.0
// Shows a session's room inside the library. It gets a pass, and a new one whenever the relay asks for it.

import type { Pass } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { NO_ROOM, publishDiagnostics } from '../../room/diagnostics.ts'
import { RoomPage } from '../../room/room-page.ts'
import type { Visit } from '../../room/visit.ts'
import { go } from '../data/store.ts'
import { MENU_EVENT } from '../input/navigation.ts'
import { useAnswer } from '../parts/hooks.ts'
import { Refused } from '../screens/sign-in.tsx'

const REJOIN_MS = 500
/** The button that closed a dialog should be up before the game reads the gamepad again. */
const RESUME_MS = 200

interface StreamProps extends Pick<Visit, 'onVideo' | 'onInput'> {
  getPass: () => Promise<Pass>
  /** Whether a dialog has the input. */
  isPaused: boolean
  /** Whether another screen lies over it. */
  isCovered?: boolean
  onMenu: () => void
}

export function Stream({ getPass, isPaused, isCovered = false, ...handlers }: StreamProps): VNode {
  const [attempt, setAttempt] = useState(0)
  const { value: pass, problem } = useAnswer(getPass, attempt)
  const root = useRef<HTMLDivElement>(null)
  const page = useRef<RoomPage>(null)
  useLayoutEffect(() => {
    if (pass === undefined || root.current === null) return undefined
    const end = new AbortController()
    const { signal } = end
    const onPassRefused = (): void =>
      void setTimeout(() => setAttempt(attempt + 1), REJOIN_MS * Math.min(10, attempt + 1))
    page.current = new RoomPage(root.current, pass, {
      ...handlers,
      title: pass.title,
      signal,
      onPassRefused,
      onLeave: () => go('./'),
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
  if (pass === undefined)
    return isCovered ? <div /> : <Refused title="You cannot join this session" problem={problem} />
  return <div key="room" ref={root} class="stream" inert={isCovered} />
}
