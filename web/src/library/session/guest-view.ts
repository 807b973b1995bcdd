// SPDX-License-Identifier: Apache-2.0
// Keeps a guest's page informed about its session. Guests have no event stream, so it polls.

import type { Refusal } from '@nestri/protocol'
import { type Departure, DEPARTURE_TEXTS, type GuestView } from '@nestri/protocol/library'
import { useEffect, useRef, useState } from 'preact/hooks'
import { send } from '../data/portal.ts'
import { store } from '../data/store.ts'

const POLL_MS = 2_000
/** Refusals that asking again cannot cure. Only wrong secrets cause ERR_TOO_OFTEN. */
const FINAL = /^ERR_(GUEST_LINK|PARTY_LINK|TOO_OFTEN|NOT_FOUND|MESSAGE_)/

interface Polled<T> {
  /** The last one stays while the portal is away, and after the end. */
  value: T | undefined
  isOver: boolean
  /** Why it is over, as a sentence, if that is known. */
  reason: string | undefined
  /** Asks at once, and never rejects. */
  refresh: () => Promise<void>
}

/** Asks again and again, until the portal says that the secret in `key` has ended. */
export function usePolled<T extends object>(ask: () => Promise<T & { departure?: Departure }>, key: string): Polled<T> {
  const [value, setValue] = useState<T>()
  const [end, setEnd] = useState<{ reason?: string }>()
  const wasAway = useRef(false)
  const isOver = end !== undefined
  const refresh = async (): Promise<void> => {
    try {
      const answer = await ask()
      wasAway.current = false
      if (answer.departure === undefined) setValue(answer)
      else setEnd({ reason: DEPARTURE_TEXTS[answer.departure] })
    } catch (error) {
      const { code } = error as Refusal
      const isForgotten = wasAway.current && code === 'ERR_GUEST_LINK'
      if (!FINAL.test(code)) wasAway.current = true
      else setEnd((before) => before ?? (isForgotten ? { reason: DEPARTURE_TEXTS.offline } : {}))
    }
  }
  useEffect(() => {
    let isWanted = !isOver
    const poll = (): void => {
      if (isWanted) void refresh().then(() => setTimeout(poll, POLL_MS))
    }
    poll()
    return () => void (isWanted = false)
  }, [key, isOver])
  return { value, isOver, reason: end?.reason, refresh }
}

export function useGuestView(secret: string): Omit<Polled<never>, 'value'> & { view: GuestView | undefined } {
  const { value: view, ...rest } = usePolled(async () => {
    const answer = await send('read-guest', { secret, explains: true })
    store.skewMs = answer.nowUnixMs - Date.now()
    return answer
  }, secret)
  return { view, ...rest }
}
