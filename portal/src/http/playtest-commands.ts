// SPDX-License-Identifier: Apache-2.0
// The commands that a host and a token for playtests share: links for testers, and the records of their sessions.

import type { CommandBody, CommandResult, playtestCommands } from '@nestri/protocol/library'
import { addTestLink, revokeTestLink } from '../core/test-links.ts'
import { linkViews } from '../core/test-sessions.ts'
import { applyChange, authorizePlaytest } from './context.ts'
import type { Context } from './context.ts'
import { describe } from './member-commands.ts'

type PlaytestCommand = keyof typeof playtestCommands

/** A change checks the rights again, because an earlier one in the queue may have taken them away. */
export const PLAYTEST_HANDLERS: {
  [C in PlaytestCommand]: (body: CommandBody<C>, context: Context) => CommandResult<C> | Promise<CommandResult<C>>
} = {
  'add-test-link': async (body, context) => {
    const added = await applyChange(context, ({ accounts }, facts) =>
      addTestLink(accounts, body, facts, authorizePlaytest(context)),
    )
    if (added.isNew) context.exchange.target = describe(body)
    return added
  },
  'revoke-test-link': async ({ id }, context) => {
    context.exchange.target = await applyChange(context, ({ accounts }) => {
      authorizePlaytest(context)
      return revokeTestLink(accounts, id)
    })
    return {}
  },
  'list-test-links': ({ game }, { library }) => ({ links: linkViews(library.state, library.facts(), game) }),
  'list-results': async (filter, { results }) => await results.list(filter),
}
