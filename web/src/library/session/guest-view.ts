// SPDX-License-Identifier: Apache-2.0
// Keeps a guest's page informed about its session. Guests have no event stream, so it polls.

import type { GuestView } from '@nestri/protocol/library'
import type { Refusal } from '@nestri/protocol/viewer'
import { useEffect, useState } from 'preact/hooks'
import { send } from '../data/portal.ts'
import { store } from '../data/store.ts'

const POLL_MS = 2_000
/** Only wrong secrets are too many, and a portal of an earlier release lacks the route. */
const FINAL = /^ERR_(GUEST_LINK|TOO_OFTEN|NOT_FOUND|MESSAGE_)/

/** The last view stays while the portal is away. `refresh` asks at once, and never rejects. */
export function useGuestView(secret: string): {
  view: GuestView | undefined
  isOver: boolean
  refresh: () => Promise<void>
} {
  const [view, setView] = useState<GuestView>()
  const [isOver, setOver] = useState(false)
  const refresh = async (): Promise<void> => {
    try {
      const answer = await send('read-guest', { secret })
      store.skewMs = answer.nowUnixMs - Date.now()
      setView(answer)
    } catch (error) {
      if (FINAL.test((error as Refusal).code)) setOver(true)
    }
  }
  useEffect(() => {
    let isWanted = !isOver
    const poll = (): void => {
      if (isWanted) void refresh().then(() => setTimeout(poll, POLL_MS))
    }
    poll()
    return () => void (isWanted = false)
  }, [secret, isOver])
  return { view, isOver, refresh }
}
