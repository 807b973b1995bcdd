// SPDX-License-Identifier: Apache-2.0
// Shows a session's room inside the library, with its menu. It gets a pass, and a new one whenever the relay asks for it.

import type { Pass } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { NO_ROOM, publishDiagnostics } from '../../room/diagnostics.ts'
import { RoomPage } from '../../room/room-page.ts'
import type { Question, Visit } from '../../room/visit.ts'
import { chosenLayout } from '../data/device.ts'
import { openRequests } from '../data/requests.ts'
import { go, store } from '../data/store.ts'
import { GameMenu, type MenuExtras, useMenu } from '../menu/game-menu.tsx'
import { useAnswer } from '../parts/hooks.ts'
import { KeyboardPicker } from '../parts/keyboard-picker.tsx'
import { QualityButton } from '../parts/quality-button.tsx'
import { Refused } from '../screens/sign-in.tsx'

const REJOIN_MS = 500

interface StreamProps
  extends Pick<Visit, 'mode' | 'isTester' | 'isOwner' | 'onVideo' | 'onUndecodable' | 'onInput' | 'onSample'> {
  /** The first one waits beside the game, with the first request to play along. The menu has them all. */
  questions: readonly Question[]
  /** `close` closes the menu. */
  extras: (close: () => void) => MenuExtras
  getPass: () => Promise<Pass>
  /** Whether a dialog other than the menu has the input. */
  hasDialog?: boolean
  /** Whether another screen lies over it. */
  isCovered?: boolean
  onMenu?: () => void
  /** By default, it opens the library. */
  onLeave?: (() => void) | undefined
}

export function Stream(props: StreamProps): VNode {
  const { getPass, questions, extras, mode, hasDialog = false, isCovered = false, onLeave, onMenu, ...handlers } = props
  const [attempt, setAttempt] = useState(0)
  const [page, setPage] = useState<RoomPage>()
  const { value, problem } = useAnswer(getPass, `${attempt} ${mode} ${chosenLayout()}`)
  // A tester stays on the room's neutral screen, until there is a new pass or the portal says how the session has ended.
  const lastPass = useRef(value)
  const pass = (lastPass.current = value ?? (props.isTester ? lastPass.current : undefined))
  const root = useRef<HTMLDivElement>(null)
  // Also between two passes, so that Back never leaves a game that only reconnects.
  const menu = useMenu(page, { takesBack: !isCovered && problem === undefined, hasDialog })
  useLayoutEffect(() => {
    if (pass === undefined || root.current === null) return undefined
    const end = new AbortController()
    // A phone's pass ends with each change of game, which should not read as a removal.
    const waits = mode === 'gamepad' ? attempt : attempt + 1
    const onPassRefused = (): void => void setTimeout(() => setAttempt(attempt + 1), REJOIN_MS * Math.min(10, waits))
    const { title, system, description } = pass
    const visit = { ...handlers, title, system, description, mode, signal: end.signal, onPassRefused }
    const opened = new RoomPage(root.current, pass, menu.open, { ...visit, onLeave: onLeave ?? (() => go('./')) })
    setPage(opened)
    publishDiagnostics(opened.diagnostics())
    return () => {
      end.abort()
      setPage(undefined)
      publishDiagnostics(NO_ROOM)
    }
  }, [pass])
  useEffect(() => (menu.at === undefined ? undefined : onMenu?.()), [menu.at === undefined])
  useEffect(() => askBesideGame(page, menu.at !== 'first', questions))
  useEffect(() => {
    if (store.notice !== '' && !isCovered) page?.view.notice.show(store.notice)
  }, [store.notice, isCovered, page])
  const waiting = isCovered ? <div /> : <Refused title="You cannot join this session" problem={problem} />
  const usual = {
    questions: [...questions, ...openRequests()],
    quality: <QualityButton />,
    controls: mode === undefined && <KeyboardPicker />,
  }
  return (
    <>
      {pass === undefined ? waiting : <div key="room" ref={root} class="stream" inert={isCovered} />}
      {menu.at !== undefined && (
        <GameMenu title={pass?.title ?? 'Menu'} page={page} menu={menu} extras={{ ...usual, ...extras(menu.close) }} />
      )}
    </>
  )
}

function askBesideGame(page: RoomPage | undefined, isShown: boolean, [question]: readonly Question[]): void {
  if (page === undefined) return
  page.view.request = isShown ? openRequests()[0] : undefined
  page.ask(isShown ? question : undefined)
}
