// SPDX-License-Identifier: Apache-2.0
// Starts a job on a home for a request: checks that it may run, and logs its outcome.

import { NestriError } from '@nestri/protocol'
import type { Command } from '@nestri/protocol/library'
import type { HomeJobs } from '../backend.ts'
import { refusal } from '../core/facts.ts'
import { ownerOf } from '../core/home-owners.ts'
import { findPerson, noteChangedSaves } from '../core/people.ts'
import type { JobRequest } from '../saves/jobs.ts'
import { authorize } from './context.ts'
import type { Context } from './context.ts'

interface Order extends Omit<JobRequest, 'person'> {
  action: Command
  /** For the audit log, after the home's name. */
  detail?: string
}

const CHANGES: readonly Command[] = ['restore-saves', 'upload-saves', 'attach-saves', 'delete-home']

/** @throws {NestriError} if the backend has none */
export function homeJobsOf({ backend }: Context): HomeJobs {
  if (backend.homeJobs === undefined) throw refusal('this library cannot manage saved games')
  return backend.homeJobs
}

/** Whether a session has the home. One that has ended and is still saving does not count: jobs wait for it. */
export function isInUse({ library }: Context, home: string): boolean {
  return library.state.play.sessions.some((session) => session.home === home)
}

/** @throws {NestriError} if a session has the home */
export function requireUnused(context: Context, home: string): void {
  if (isInUse(context, home)) throw refusal('a running game is using these saved games; end its session first')
}

/** Adds a job, which checks the caller and the home again when its turn comes. */
export async function orderJob(
  context: Context,
  { action, detail = '', work, ...request }: Order,
): Promise<{ job: string }> {
  const { audit, exchange, library, savesJobs, onError } = context
  const { home } = request
  const onlyLooks = action === 'read-saves' || action === 'measure-home'
  const check = (): string => {
    if (!(onlyLooks && homeJobsOf(context).looksDuringPlay)) requireUnused(context, home)
    return authorize(context).person.handle
  }
  const person = check()
  const record = (result: string, problem?: string): void => {
    if (onlyLooks) return
    savesJobs.sizes.delete(home)
    const entry = { actor: person, action, target: `${home} ${detail}`.trim(), address: exchange.address, result }
    audit.record(entry, problem === undefined ? {} : { problem })
  }
  const audited: JobRequest['work'] = async (...args) => {
    try {
      check()
      const result = await work(...args)
      if (result.preview !== undefined) return result
      record('ok')
      if (CHANGES.includes(action))
        await library
          .updateNow(({ accounts }) =>
            noteChangedSaves(findPerson(accounts, ownerOf(accounts, home)), result.lastChange?.games),
          )
          .catch(onError)
      return result
    } catch (error) {
      const known = error instanceof NestriError ? error : new NestriError('ERR_INTERNAL')
      if (known.cause !== undefined) onError(known.cause)
      record(known.code, known.message)
      throw error
    }
  }
  return { job: (await savesJobs.add({ ...request, person, work: audited })).id }
}
