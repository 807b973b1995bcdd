// SPDX-License-Identifier: Apache-2.0
// The downloaded games that the host adds, changes and removes on the page.

import { chmod, stat } from 'node:fs/promises'
import type { Program, ProgramList } from '@nestri/protocol/library'
import { findPrograms, programKind } from '../../discovery/programs.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import type { Trust } from '../../sandbox/trust.ts'
import { typedPath } from './added-folders.ts'
import { foundId, gameOf } from './found-game.ts'
import type { FoundRecords, ProgramRecord } from './found-records.ts'
import type { LocalGame } from './game-files.ts'
import { ADDED_SOURCE, placeProblem, programGame } from './program-game.ts'
import type { ProgramPlaces } from './program-game.ts'

const MAX_PROGRAMS = 500

export interface AddedProgramsOptions {
  records: FoundRecords
  trust: Trust
  places: () => ProgramPlaces
  /** Runs a task while nothing else uses the records. */
  inTurn: <T>(task: () => Promise<T>) => Promise<T>
}

export class AddedPrograms {
  readonly #options: AddedProgramsOptions

  constructor(options: AddedProgramsOptions) {
    this.#options = options
  }

  /** As their files are now: all of them, or only the one with this id. */
  games(id?: string): LocalGame[] {
    const records = this.#options.records.programs.filter(({ key }) => id === undefined || idOf(key) === id)
    if (records.length === 0) return []
    const places = this.#options.places()
    return records.map((record) => gameOf(programGame(record, places)))
  }

  get(id: string): Program | undefined {
    const record = this.#options.records.programs.find(({ key }) => idOf(key) === id)
    return record && { path: record.path, arguments: record.arguments }
  }

  /** Leaves out what a game may have written. */
  async search(): Promise<ProgramList> {
    const { places, trust } = this.#options
    return await findPrograms(places().gameFolders, (folder) => trust.trace(folder).writable !== undefined)
  }

  /**
   * Adds a game, or changes the one with this id. Returns the id.
   * @throws with a sentence for the host
   */
  async set(program: Program, id?: string): Promise<string> {
    const { records, inTurn } = this.#options
    return await inTurn(async () => {
      const others = records.programs.filter(({ key }) => idOf(key) !== id)
      if (others.length >= MAX_PROGRAMS) throw new Error(`at most ${MAX_PROGRAMS} games can be added; remove one first`)
      const record = await this.#check(program)
      if (others.some((one) => one.path === record.path && one.arguments === record.arguments))
        throw new Error(`${record.path} is already added with these arguments`)
      const key = records.programs.find((one) => !others.includes(one))?.key ?? newKey(record, records)
      if (record.kind !== 'windows') await makeExecutable(record.path)
      const removed = records.removedPrograms.filter((one) => one.key !== key)
      await records.save(records.folders, [...others, { ...record, key }], removed)
      return idOf(key)
    })
  }

  async remove(id: string): Promise<void> {
    const { records, inTurn } = this.#options
    await inTurn(async () => {
      const others = records.programs.filter(({ key }) => idOf(key) !== id)
      const removed = [...records.removedPrograms, ...records.programs.filter((one) => !others.includes(one))]
      await records.save(records.folders, others, removed.slice(-MAX_PROGRAMS))
    })
  }

  async #check(program: Program): Promise<ProgramRecord> {
    const places = this.#options.places()
    const path = realOrSame(typedPath(program.path, places))
    const misplaced = placeProblem(path, places)
    if (misplaced !== undefined) throw new Error(misplaced)
    const kind = await programKind(path)
    if (kind === undefined)
      throw new Error(`${path} is not a Linux program, script, AppImage or .exe; if it is an archive, unpack it first`)
    const record = { key: path, path, kind, arguments: program.arguments }
    const { problem } = programGame(record, places)
    if (problem !== undefined) throw new Error(problem)
    return record
  }
}

/** A removed game with this program passes its key on, and so its saves. The same arguments count first. */
function newKey(record: ProgramRecord, { programs, removedPrograms }: FoundRecords): string {
  const taken = new Set(programs.map(({ key }) => key))
  const earlier = removedPrograms.filter(({ path, key }) => path === record.path && !taken.has(key))
  let { key } = earlier.findLast((one) => one.arguments === record.arguments) ?? earlier.at(-1) ?? record
  while (taken.has(key)) key += '\n'
  return key
}

function idOf(key: string): string {
  return foundId(ADDED_SOURCE, key)
}

/** Browsers and zip files drop that mode. Whoever can read the file gets it. */
async function makeExecutable(path: string): Promise<void> {
  const { mode } = await stat(path)
  if ((mode & 0o111) !== 0) return
  await chmod(path, (mode & 0o777) | ((mode & 0o444) >> 2)).catch((cause: unknown) => {
    throw new Error(`${path} is not executable, and the library cannot change that; run chmod +x on it`, { cause })
  })
}
