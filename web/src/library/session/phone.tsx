// SPDX-License-Identifier: Apache-2.0
// A phone as a gamepad, from the scanned code through each game of its group.

import type { Pass } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect } from 'preact/hooks'
import { remember, remembered } from '../../shared/storage.ts'
import { gamepadAddress } from '../data/play.ts'
import { send } from '../data/portal.ts'
import { go } from '../data/store.ts'
import { useAnswer } from '../parts/hooks.ts'
import { Gate } from '../parts/page.tsx'
import { Refused } from '../screens/sign-in.tsx'
import { useGuestView } from './guest-view.ts'
import { Closed, NextGame, Visit } from './visit.tsx'

/** A second scan opens a new tab, which should be the same player. */
const SECRET_KEY = 'nestri:phone'

export function ScannedCode({ code }: { code: string }): VNode {
  const earlier = remembered(SECRET_KEY)
  const { value, problem } = useAnswer(
    async () => await send('join-phone', { code, ...(earlier && { earlier }) }),
    code,
  )
  useEffect(() => {
    if (value === undefined) return
    remember(SECRET_KEY, value.secret)
    go(gamepadAddress(value.secret), 'replaceState')
  }, [value])
  return <Refused title="This phone cannot join" problem={problem} />
}

export function PhoneVisit({ secret }: { secret: string }): VNode {
  const { view, isOver, reason = 'The session has ended, or goes on without it.', refresh } = useGuestView(secret)
  const getPass = async (): Promise<Pass> => {
    // The last pass may have ended because the game has changed.
    await refresh()
    return await send('guest-pass', { secret })
  }
  if (isOver && view?.ending?.closedMessage !== undefined) return <Closed message={view.ending.closedMessage} />
  if (isOver)
    return (
      <Refused
        title="This phone is no longer a gamepad"
        problem={`${reason} To join again, scan the code on the screen.`}
      />
    )
  if (view === undefined) return <Gate title="One moment" />
  if (view.isWaiting) return <NextGame title={view.title} outside={view.outside} />
  return (
    <Visit key={view.sessionId} mode="gamepad" title={`You are ${view.name}`} ending={view.ending} getPass={getPass} />
  )
}
