// SPDX-License-Identifier: Apache-2.0
// What a library keeps on this machine: the accounts, testers' records and the audit log. Only one library runs on them at a time.

import { appendFileSync, renameSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { ResultFolder } from '@nestri/homes/results'
import type { DocumentStore, HomeJobs, ResultStore } from '@nestri/portal'
import type { AuditEntry } from '@nestri/protocol/library'
import { ExitError, lockFile, makeFolder } from '@nestri/runtime'
import type { LaunchConfig } from '../../config.ts'
import { removeGameFolder } from '../../sandbox/remove-folder.ts'
import { localHomeJobs } from './home-jobs.ts'
import { keepLayersClean } from './layer-cleanup.ts'
import { OpenSessions } from './open-sessions.ts'
import type { OpenSessionsOptions } from './open-sessions.ts'
import { plainFile, reservedFile } from './reserved-file.ts'

/** A larger log replaces the one before. */
const MAX_LOG_BYTES = 10 * 1024 * 1024

export interface LibraryData extends AsyncDisposable {
  people: DocumentStore
  results: DocumentStore
  resultStore: ResultStore
  homes: () => Promise<string[]>
  homeJobs: HomeJobs
  scratchFolder: string
  audit: (entry: AuditEntry) => void
  openSessions: (records: OpenSessionsOptions['records']) => Promise<OpenSessions>
}

/** @throws {ExitError} if another library runs */
export async function openData({ dataFolder, path }: LaunchConfig, freeDisk: number | undefined): Promise<LibraryData> {
  const folder = join(dataFolder, 'library')
  const [name, log, scratchFolder] = [join(folder, 'people.json'), join(folder, 'audit.log'), join(folder, 'scratch')]
  await makeFolder(folder, { mode: 0o700 })
  const busy = new AbortController()
  const lock = await lockFile(join(folder, 'lock'), {
    env: { PATH: path },
    hint: `Make ${folder} writable.`,
    signal: busy.signal,
    onWait: () =>
      busy.abort(new ExitError(1, `Another library already runs with the accounts in ${folder}. End it first.`)),
  })
  await removeGameFolder(scratchFolder)
  const homeJobs = localHomeJobs({ dataFolder, path }, join(scratchFolder, 'transfers'), freeDisk)
  const cleanup = keepLayersClean({ dataFolder, path })
  const audit = (entry: AuditEntry): void => appendEntry(log, entry)
  return {
    people: reservedFile(name),
    results: plainFile(join(folder, 'results.json')),
    resultStore: new ResultFolder(join(folder, 'result-files'), freeDisk),
    homes: homeJobs.list,
    homeJobs,
    scratchFolder,
    audit,
    openSessions: async (records) =>
      await OpenSessions.open({ file: join(folder, 'open-sessions.log'), logs: [log, `${log}.1`], records, audit }),
    [Symbol.asyncDispose]: async () => {
      await using _held = lock
      await cleanup[Symbol.asyncDispose]()
    },
  }
}

function appendEntry(log: string, entry: AuditEntry): void {
  const sizeOf = (): number => statSync(log, { throwIfNoEntry: false })?.size ?? 0
  if (sizeOf() > MAX_LOG_BYTES) renameSync(log, `${log}.1`)
  const before = sizeOf()
  try {
    appendFileSync(log, `${JSON.stringify(entry)}\n`, { mode: 0o600 })
  } catch (error) {
    // Half a line would also spoil the next one.
    if (sizeOf() > before) truncateSync(log, before)
    throw error
  }
}
