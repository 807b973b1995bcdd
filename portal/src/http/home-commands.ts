// SPDX-License-Identifier: Apache-2.0
// The host's commands for everybody's homes. None of them shows what is in one.

import type { HomeView, hostSavesCommands } from '@nestri/protocol/library'
import { refusal } from '../core/facts.ts'
import { assignHome, counterpartOf, ownerOf, releaseHandle } from '../core/home-owners.ts'
import { findPerson, noteChangedSaves } from '../core/people.ts'
import { applyChange, authorize } from './context.ts'
import type { Context } from './context.ts'
import type { Handlers } from './saves-commands.ts'
import { homeJobsOf, isInUse, orderJob, requireUnused } from './saves-jobs.ts'

export const HOME_HANDLERS: Handlers<keyof typeof hostSavesCommands> = {
  'list-homes': async (_, context) => ({
    homes: (await homeJobsOf(context).list()).toSorted().map((home) => viewOf(context, home)),
  }),
  'measure-home': async ({ home }, context) => {
    await requireHome(context, home)
    return await orderJob(context, {
      action: 'measure-home',
      home,
      work: async (file, signal) => {
        const { diskBytes = 0 } = await homeJobsOf(context).run({ home, job: { kind: 'measure' }, file, signal })
        if (!isInUse(context, home)) context.savesJobs.sizes.set(home, diskBytes)
        return { copies: [], diskBytes }
      },
    })
  },
  'assign-home': async ({ home, person }, context) => {
    await requireHome(context, home)
    await applyChange(context, ({ accounts }) => {
      authorize(context)
      for (const one of [home, counterpartOf(accounts, person, home)]) requireUnused(context, one)
      for (const handle of [ownerOf(accounts, home), person]) noteChangedSaves(findPerson(accounts, handle))
      assignHome(accounts, home, person)
    })
    context.exchange.target = `${home} to ${person}`
    return {}
  },
  'delete-home': async ({ home }, context) => {
    await requireHome(context, home)
    return await orderJob(context, {
      action: 'delete-home',
      home,
      work: async (_, signal) => {
        await homeJobsOf(context).remove(home, signal)
        const homes = await homeJobsOf(context).list()
        const { library } = context
        const owner = ownerOf(library.state.accounts, home)
        if (owner !== undefined) await library.updateNow(({ accounts }) => releaseHandle(accounts, owner, homes))
        return { copies: [] }
      },
    })
  },
}

async function requireHome(context: Context, home: string): Promise<void> {
  if (!(await homeJobsOf(context).list()).includes(home)) throw refusal(`the library has no home ${home}`)
}

function viewOf({ library: { state }, savesJobs }: Context, home: string): HomeView {
  const owner = ownerOf(state.accounts, home)
  const person = findPerson(state.accounts, owner)
  const diskBytes = savesJobs.sizes.get(home)
  return {
    home,
    ...(person && { person: person.handle }),
    isOfRemovedPerson: owner !== undefined && person === undefined,
    ...(diskBytes !== undefined && { diskBytes }),
  }
}
