// SPDX-License-Identifier: Apache-2.0
// A tester's connection to the portal: the polls for their view, and commands that wait their turn in a crowd.

import type { Refusal } from '@nestri/protocol'
import type { Command, CommandBody, CommandResult, TestView } from '@nestri/protocol/library'
import { useEffect, useRef, useState } from 'preact/hooks'
import { send } from '../data/portal.ts'
import { store } from '../data/store.ts'
import { lagSampleOf, type Second } from './lag-sample.ts'
import type { LinkEnd } from './texts.ts'

/** A page without a session asks only to learn that a refusal has passed. */
const POLL_MS = { starting: 500, session: 2_000, none: 15_000 }
/** A restart of the portal or a relay is over before anybody has to know. */
const QUIET_MS = 3_000
const BUSY_MS = { first: 1_000, most: 8_000 }
const FINAL = /^ERR_(TEST_LINK|TOO_OFTEN|NOT_FOUND|MESSAGE_)/

export interface Visitor {
  secret: string
  tester: string
}

export interface TestState {
  /** The last one stays while the portal is away, and after the link's end. */
  view?: TestView | undefined
  isAway?: boolean
  linkEnd?: LinkEnd | undefined
}

/** `refresh` asks again at once, and meanwhile shows the view that a command has returned. */
export function useTest(
  visitor: Visitor,
  measured: () => Second | undefined,
): TestState & { refresh: (view?: TestView) => void } {
  const [state, setState] = useState<TestState>({})
  const polls = useRef({ round: 0, failedMs: Infinity, maxSkewMs: 0 }).current
  const poll = async (round: number): Promise<void> => {
    if (round !== polls.round) return
    const [askedMs, lag] = [performance.now(), lagSampleOf(measured(), performance.now())]
    const askedUnixMs = Date.now()
    const answer = await send('read-test', { ...visitor, ...(lag && { lag }) }).catch(
      (error: unknown) => (error as Partial<Refusal>).code ?? '',
    )
    // A command's answer is newer.
    if (round !== polls.round) return
    if (typeof answer !== 'string') {
      polls.failedMs = Infinity
      store.skewMs = answer.nowUnixMs - Date.now()
      // `skewMs` is too low by the time that the answer took, which can be seconds on a busy device.
      polls.maxSkewMs = answer.nowUnixMs - askedUnixMs
      setState({ view: answer })
      return void setTimeout(() => void poll(round), pollMs(answer))
    }
    if (FINAL.test(answer)) return setState(({ view }) => ({ view, linkEnd: concludedEnd(view, polls.maxSkewMs) }))
    polls.failedMs = answer === 'ERR_PORTAL_BUSY' ? Infinity : Math.min(polls.failedMs, askedMs)
    setState((before) => ({ ...before, isAway: performance.now() - polls.failedMs >= QUIET_MS }))
    setTimeout(() => void poll(round), spread(POLL_MS.session))
  }
  const refresh = (view?: TestView): void => {
    if (view !== undefined) setState({ view })
    void poll(++polls.round)
  }
  useEffect(() => {
    refresh()
    return () => void polls.round++
  }, [])
  return { ...state, refresh }
}

/** The portal gives one answer for both ends, so that it reveals nothing to somebody who guesses. */
function concludedEnd(view: TestView | undefined, maxSkewMs: number): LinkEnd {
  if (view?.expiresUnixMs === undefined) return 'gone'
  return Date.now() + maxSkewMs >= view.expiresUnixMs ? 'expired' : 'revoked'
}

function pollMs({ session }: TestView): number {
  if (session === undefined) return POLL_MS.none
  return session.step === 'queue' || session.step === 'ready' ? POLL_MS.session : POLL_MS.starting
}

/** A crowd that was refused together must not come back together. */
function spread(ms: number): number {
  return ms * (0.5 + Math.random())
}

/**
 * Repeats a command for as long as the server is busy with other testers.
 * @throws an error that is a Refusal
 */
export async function sendInCrowd<C extends Command>(
  command: C,
  body: CommandBody<C>,
  onBusy?: () => void,
): Promise<CommandResult<C>> {
  for (let waitMs = BUSY_MS.first; ; waitMs = Math.min(BUSY_MS.most, 2 * waitMs)) {
    try {
      return await send(command, body)
    } catch (error) {
      if ((error as Refusal).code !== 'ERR_PORTAL_BUSY') throw error
    }
    onBusy?.()
    await new Promise((resolve) => setTimeout(resolve, spread(waitMs)))
  }
}
