// SPDX-License-Identifier: Apache-2.0
// The downloaded games that the host adds, changes and removes on the page.

import { existsSync } from 'node:fs'
import { chmod, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { installerKind, readProgram } from '@nestri/collections'
import type { Program, ProgramFacts, ProgramList } from '@nestri/protocol/library'
import { isWithin } from '@nestri/runtime'
import { findPrograms } from '../../discovery/programs.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import { typedPath } from './added-folders.ts'
import { foundId } from './found-game.ts'
import type { FoundRecords, ProgramRecord } from './found-records.ts'
import type { LocalGame } from './game-files.ts'
import { ADDED_SOURCE, nearestFolder, placeProblem, programGame, proposedFolder } from './program-game.ts'
import { changedSettings } from './program-settings.ts'
import type { ProgramPlaces } from './program-settings.ts'

const MAX_PROGRAMS = 500

export interface AddedProgramsOptions {
  records: FoundRecords
  places: () => ProgramPlaces
  /** Runs a task while nothing else uses the records. */
  inTurn: <T>(task: () => Promise<T>) => Promise<T>
}

/** `layersFolder` has a folder for each home. */
type OwnOptions = AddedProgramsOptions & { layersFolder: string }

export class AddedPrograms {
  readonly #options: OwnOptions

  constructor(options: OwnOptions) {
    this.#options = options
  }

  /** As their files are now: all of them, or only the one with this id. */
  games(id?: string): LocalGame[] {
    const records = this.#options.records.programs.filter(({ key }) => id === undefined || idOf(key) === id)
    if (records.length === 0) return []
    const places = this.#options.places()
    return records.map((record) => programGame(record, places))
  }

  get(id: string): Program | undefined {
    const record = this.#recordOf(id)
    if (record === undefined) return undefined
    const { path, startFolder = '', variables = '', wine = '', language = '', pauses = false } = record
    const folder = record.folder ?? nearestFolder(record, this.#options.places()) ?? ''
    return { path, arguments: record.arguments, folder, startFolder, variables, wine, language, pauses }
  }

  /** Leaves out what a game may have written. */
  async search(): Promise<ProgramList> {
    const { gameFolders, trust } = this.#options.places()
    return await findPrograms(gameFolders, (folder) => trust.trace(folder).writable !== undefined)
  }

  /**
   * What a new game, or the one with this id, would get with this program.
   * @throws with a sentence for the host
   */
  async examine(typed: string, id?: string): Promise<ProgramFacts> {
    const places = this.#options.places()
    const path = realOrSame(typedPath(typed, places))
    if (await isInstaller(path, this.#recordOf(id))) return { folder: '', isInstaller: true }
    const record = await this.#check({ path, arguments: '', folder: '' }, this.#recordOf(id))
    return { folder: record.folder ?? nearestFolder(record, places) ?? '', isInstaller: false }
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
      const earlier =
        this.#recordOf(id) ??
        removedRecord(program, records, this.#options.places()) ??
        (await this.#forgotten(program))
      const record = await this.#check(program, earlier)
      const { problem } = programGame(record, this.#options.places())
      if (problem !== undefined) throw new Error(problem)
      if (others.some((one) => one.path === record.path && one.arguments === record.arguments))
        throw new Error(`${record.path} is already added with these arguments`)
      let { key } = earlier ?? record
      while (others.some((one) => one.key === key)) key += '\n'
      if (record.kind !== 'windows') await makeExecutable(record.path)
      const removed = records.removedPrograms.filter((one) => one.key !== key)
      await records.save({ programs: [...others, { ...record, key }], removedPrograms: removed })
      return idOf(key)
    })
  }

  async remove(id: string): Promise<void> {
    const { records, inTurn } = this.#options
    await inTurn(async () => {
      const others = records.programs.filter(({ key }) => idOf(key) !== id)
      const removed = [...records.removedPrograms, ...records.programs.filter((one) => !others.includes(one))]
      await records.save({ programs: others, removedPrograms: removed.slice(-MAX_PROGRAMS) })
    })
  }

  /** Release 0.2.0 kept no record of a removed game. Its layers show that people have saves, which are in `~/.wine`. */
  async #forgotten(program: Program): Promise<ProgramRecord | undefined> {
    const { records, places, layersFolder } = this.#options
    const path = realOrSame(typedPath(program.path, places()))
    if ([...records.programs, ...records.removedPrograms].some(({ key }) => key === path)) return undefined
    const homes = await readdir(layersFolder).catch(() => [])
    const wasPlayed = /\.exe$/i.test(path) && homes.some((home) => existsSync(join(layersFolder, home, idOf(path))))
    return wasPlayed ? { key: path, path, kind: 'windows', arguments: program.arguments } : undefined
  }

  #recordOf(id: string | undefined): ProgramRecord | undefined {
    return this.#options.records.programs.find(({ key }) => idOf(key) === id)
  }

  /** @param earlier its prefix and its folder stay, because the players' saves are there */
  async #check(program: Program, earlier: ProgramRecord | undefined): Promise<ProgramRecord> {
    const places = this.#options.places()
    const path = realOrSame(typedPath(program.path, places))
    const misplaced = placeProblem(path, places)
    if (misplaced !== undefined) throw new Error(misplaced)
    if (await isInstaller(path, earlier))
      throw new Error(`${path} is an archive or an installer; choose Install for it`)
    const kind = (await stat(path)).isFile() ? (await readProgram(path))?.kind : undefined
    if (kind === undefined)
      throw new Error(`${path} is not a Linux program, script, AppImage or .exe; if it is an archive, unpack it first`)
    const folder = folderOf({ path, kind }, { typed: program.folder, earlier }, places)
    const hasOwnPrefix = earlier?.kind === 'windows' ? earlier.hasOwnPrefix : kind === 'windows' || undefined
    return {
      key: path,
      path,
      kind,
      arguments: program.arguments,
      ...(folder !== undefined && { folder }),
      ...(hasOwnPrefix && { hasOwnPrefix }),
      ...changedSettings(earlier ?? {}, program, false),
    }
  }
}

/** Undefined stores none, so that the game gets its `nearestFolder`. */
function folderOf(
  program: Pick<ProgramRecord, 'path' | 'kind'>,
  { typed, earlier }: { typed: string | undefined; earlier: ProgramRecord | undefined },
  places: ProgramPlaces,
): string | undefined {
  const chosen = typed ? realOrSame(typedPath(typed, places)) : undefined
  if (earlier !== undefined && earlier.folder === undefined)
    return chosen === nearestFolder(program, places) ? undefined : chosen
  if (typed !== undefined) return chosen ?? proposedFolder(program, places)
  // A client that names no folder has not shown the wider one to the host.
  return earlier?.folder && isWithin(earlier.folder, program.path) ? earlier.folder : undefined
}

/** A game that an earlier release has accepted stays one. */
async function isInstaller(path: string, earlier: ProgramRecord | undefined): Promise<boolean> {
  return earlier?.path !== path && (await installerKind(path).catch(() => undefined)) !== undefined
}

/** A removed game with this program passes its key on, and so its saves. The same arguments count first. */
function removedRecord(program: Program, records: FoundRecords, places: ProgramPlaces): ProgramRecord | undefined {
  const real = realOrSame(typedPath(program.path, places))
  const taken = new Set(records.programs.map(({ key }) => key))
  const earlier = records.removedPrograms.filter(({ path, key }) => path === real && !taken.has(key))
  return earlier.findLast((one) => one.arguments === program.arguments) ?? earlier.at(-1)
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
