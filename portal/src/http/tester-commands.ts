// SPDX-License-Identifier: Apache-2.0
// The commands of the visitors of a link for testers. A wrong secret is refused before it takes a turn among the changes.

import { NestriError } from '@nestri/protocol'
import type { CommandBody, CommandResult, testerCommands, TestView } from '@nestri/protocol/library'
import { admitTester } from '../core/admissions.ts'
import { endSession } from '../core/sessions.ts'
import {
  assertMayPlay,
  countTester,
  QUEUE_IS_FULL,
  queueTester,
  testView,
  visitOf,
  isQueueFull,
} from '../core/test-sessions.ts'
import type { Visit } from '../core/test-sessions.ts'
import { testerHandle, unrevokedLinkOf } from '../core/test-links.ts'
import { applyChange, guess, signPass } from './context.ts'
import type { Context } from './context.ts'

export type TesterCommand = keyof typeof testerCommands

function checkedVisit(body: CommandBody<'read-test'>, context: Context): Visit {
  return guess(context, () => visitOf(context.library.state, body, context.now()))
}

function read(body: CommandBody<'read-test'>, context: Context): TestView {
  const { library, results, testerTurns } = context
  const visit = checkedVisit(body, context)
  const { handle, session } = visit
  if (session !== undefined) library.pages.touch(handle)
  if (body.lag !== undefined && session?.readyAt !== undefined && session.pausedAt === undefined)
    results.addLag(session.room, body.lag)
  const { last, ended, ...view } = testView(library.state, visit, library.facts(), results.toRate(handle))
  // While Play is being stored, the new session already counts as interrupted.
  return testerTurns.pending.has(handle) ? view : { ...view, ...(last && { last }), ...(ended && { ended }) }
}

async function play(body: CommandBody<'play-test'>, context: Context): Promise<TestView> {
  const { library, rates, testerTurns } = context
  const visit = checkedVisit(body, context)
  // Tabs of one browser that press Play together share one start.
  const pending = testerTurns.pending.get(visit.handle)
  if (visit.session !== undefined || pending !== undefined) {
    await pending
    return read(body, context)
  }
  assertMayPlay(library.state, visit, library.facts())
  if (isQueueFull(library.state, visit.link, testerTurns.pending.size))
    throw new NestriError('ERR_TEST_REFUSED', { detail: QUEUE_IS_FULL })
  rates.take('starts', visit.handle)
  // One tester at a time, so that a member's change waits for one write and not for those of a crowd.
  await testerTurns.run(visit.handle, async () => {
    await applyChange(context, (state, facts) => countTester(state, body, facts))
    await applyChange(context, (state, facts) => queueTester(state, body, facts))
  })
  return read(body, context)
}

export const TESTER_HANDLERS: {
  [C in TesterCommand]: (body: CommandBody<C>, context: Context) => CommandResult<C> | Promise<CommandResult<C>>
} = {
  'read-test': read,
  'play-test': play,
  'test-pass': async (body, context) => {
    const { session, handle } = checkedVisit(body, context)
    const admission = admitTester(session, body, context.library.facts())
    context.rates.take('guest joins', handle)
    return await signPass(context, admission)
  },
  'end-test': async (body, context) => {
    if (checkedVisit(body, context).session !== undefined)
      await applyChange(context, (state, facts) => {
        const { session } = visitOf(state, body, facts.nowMs)
        if (session !== undefined) endSession(state, session, { reason: 'left' }, facts)
      })
    return read(body, context)
  },
  'rate-test': async ({ secret, tester, session, ...answer }, context) => {
    const link = guess(context, () => unrevokedLinkOf(context.library.state.accounts, secret))
    const handle = testerHandle(link, tester)
    context.rates.take('ratings', handle)
    await context.results.rate(session, handle, answer)
    return {}
  },
}
