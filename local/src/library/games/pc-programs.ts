// SPDX-License-Identifier: Apache-2.0
// The PC games that were found in folders, with what the host has chosen for them.

import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { hasChanged, listPcPrograms, pcRoom, readPcGame } from '@nestri/collections'
import type { PcChoice, PcGame, PcLaunch, PcRoom } from '@nestri/collections'
import type { Program, ProgramList } from '@nestri/protocol/library'
import { sessionSpec } from '@nestri/room'
import { fileProblem, findProgram, isWithin, messageOf } from '@nestri/runtime'
import type { PcFound } from '../../discovery/pc-games.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import { sharesOf } from '../../sandbox/shares.ts'
import { typedPath } from './added-folders.ts'
import type { AddedProgramsOptions } from './added-programs.ts'
import { gameOf, withRoom } from './found-game.ts'
import type { PcRecord } from './found-records.ts'
import type { LocalGame } from './game-files.ts'
import { changeGameFile } from './pc-game-file.ts'
import { changedSettings, choiceOf, folderProblem, joinWords, splitWords } from './program-settings.ts'
import type { ProgramPlaces } from './program-settings.ts'

interface Listed {
  found: PcFound
  record: PcRecord | undefined
  /** Read with the record's choices. */
  game: PcGame
}

export class PcPrograms {
  readonly #options: AddedProgramsOptions
  #listed = new Map<string, Listed>()

  constructor(options: AddedProgramsOptions) {
    this.#options = options
  }

  /** By id. */
  get games(): Map<string, PcGame> {
    return new Map([...this.#listed].map(([id, { game }]) => [id, game]))
  }

  /** Replaces the list with the games of a scan. */
  async update(games: readonly { id: string; found: PcFound }[]): Promise<void> {
    const listed = new Map<string, Listed>()
    for (const { id, found } of games) {
      const [record, last] = [this.#options.records.pcGames[id], this.#listed.get(id)]
      const isCurrent = last?.found.pc === found.pc && last.record === record && !(await hasChanged(last.game.stamps))
      const game = isCurrent ? last.game : record === undefined ? found.pc : await reread(found.pc, record)
      listed.set(id, { found, record, game })
    }
    this.#listed = listed
  }

  /** Reads a game's folder again if that has changed since the last scan. */
  async recheck(id: string): Promise<void> {
    const listed = this.#listed.get(id)
    if (listed !== undefined && (await hasChanged(listed.game.stamps)))
      listed.game = await reread(listed.game, listed.record)
  }

  /** It has a `problem` unless it can run in a sandbox with only its own files. Undefined for any other game. */
  game(id: string, places?: ProgramPlaces): LocalGame | undefined {
    const listed = this.#listed.get(id)
    return listed && localGame(id, listed, places ?? this.#options.places())
  }

  get(id: string): Program | undefined {
    const { game, record = {} } = this.#listed.get(id) ?? {}
    if (game === undefined) return undefined
    const { program = game.launch?.program, startFolder = '', variables = '', wine = '', pauses = true } = record
    const text = record.arguments ?? joinWords(game.launch?.arguments ?? [])
    const path = program ? join(game.folder, program) : ''
    return { path, arguments: text, startFolder, variables, wine, language: languageOf(record, game), pauses }
  }

  async search(id: string): Promise<ProgramList> {
    const { folder } = this.#require(id).game
    const paths = (await listPcPrograms(folder).catch(() => [])).map((path) => join(folder, path))
    return { folders: [folder], paths, isComplete: true }
  }

  /**
   * Stores only what differs from the folder's own description, so that the rest follows a patch.
   * @throws with a sentence for the host
   */
  async set(change: Program, id: string): Promise<string> {
    const { records, inTurn, places } = this.#options
    return await inTurn(async () => {
      const { found } = this.#require(id)
      const { folder } = found.pc
      if (change.folder && change.folder !== folder) throw new Error(`this game always gets its folder ${folder}`)
      const own = await readPcGame(folder)
      const path = /^["']?[/~]/.test(change.path) ? typedPath(change.path, places()) : join(folder, change.path)
      if (!isWithin(folder, realOrSame(path))) throw new Error(`${path} is not in the game's folder ${folder}`)
      const program = relative(folder, isWithin(folder, path) ? path : realOrSame(path))
      const usual = program === own.launch?.program ? own : await readPcGame(folder, { program })
      const record: PcRecord = {
        ...(usual !== own && { program }),
        ...(change.arguments !== joinWords(usual.launch?.arguments ?? []) && { arguments: change.arguments }),
        ...changedSettings(records.pcGames[id] ?? {}, change, true),
      }
      const { problem } = localGame(id, { found, record, game: await reread(own, record) }, places())
      if (problem !== undefined) throw new Error(problem)
      const stored = await withLanguageInFolder(record, usual, change.language)
      await records.save({ pcGames: { ...records.pcGames, [id]: stored } })
      return id
    })
  }

  /** Drops choices of the host, so that the game's folder decides them again. */
  async forget(id: string, fields: readonly (keyof PcRecord)[]): Promise<void> {
    const { records, inTurn } = this.#options
    await inTurn(async () => {
      const record = { ...records.pcGames[id] }
      if (!fields.some((field) => field in record)) return
      for (const field of fields) delete record[field]
      await records.save({ pcGames: { ...records.pcGames, [id]: record } })
    })
  }

  #require(id: string): Listed {
    const listed = this.#listed.get(id)
    if (listed === undefined) throw new Error('the game is no longer in the library')
    return listed
  }
}

/** The language travels with the game's folder. Only if that cannot be written does the record keep it. */
async function withLanguageInFolder(record: PcRecord, game: PcGame, language: string | undefined): Promise<PcRecord> {
  if (language === undefined) return record
  const { language: _, ...rest } = record
  try {
    if (language !== (game.launch?.language ?? ''))
      await changeGameFile(game.folder, { language: language || undefined })
    return rest
  } catch {
    return record
  }
}

function languageOf(record: PcRecord, { launch }: PcGame): string {
  return record.language ?? launch?.language ?? ''
}

function launchChoice(folder: string, { program, arguments: text, startFolder }: PcRecord = {}): PcChoice {
  return {
    program,
    arguments: text === undefined ? undefined : splitWords(text, 'arguments'),
    startFolder: startFolder?.startsWith('/') ? relative(folder, startFolder) : startFolder,
  }
}

/** Never rejects. The art beside the folder stays. */
async function reread(last: PcGame, record: PcRecord | undefined): Promise<PcGame> {
  try {
    const game = await readPcGame(last.folder, launchChoice(last.folder, record))
    if (game.folder !== last.folder) throw new Error(`${last.folder} leads through a link now`)
    return { ...game, cover: game.cover ?? last.cover }
  } catch (error) {
    return { ...last, launch: undefined, problem: fileProblem(error) ?? messageOf(error) }
  }
}

function localGame(id: string, { found, record = {}, game }: Listed, places: ProgramPlaces): LocalGame {
  const { folder, launch, icon, collect } = game
  const cover = found.cover ?? found.pc.cover
  const plain = gameOf({ ...found, command: [], cover: cover ?? icon }, id)
  const bare = { ...plain, spec: { ...plain.spec, ...(collect && { collect }) }, isPcGame: true, hasIcon: !cover }
  const roomOf = (one: PcLaunch): PcRoom => {
    const emulator = one.emulator && findProgram(one.emulator, places.path) ? one.emulator : undefined
    // Without the emulator, Wine runs the game's own build of it. With it, this machine needs no Wine.
    const room = pcRoom({ ...one, emulator }, folder, { ...launchChoice(folder, record), ...choiceOf(record, places) })
    if ('problem' in room) throw new Error(room.problem)
    return emulator && !record.wine ? { ...room, flavor: 'custom' } : room
  }
  const untrusted = !existsSync(folder) ? `${folder} does not exist` : folderProblem(found.path, places)
  if (untrusted !== undefined) return { ...bare, coverFile: undefined, problem: untrusted }
  try {
    if (!places.hasSandbox) throw new Error('a PC game needs the sandbox, which does not work on this machine')
    if (realOrSame(folder) !== folder) throw new Error(`${folder} leads through a link now`)
    if (launch === undefined) throw new Error(game.problem)
    const whole = withRoom(bare, roomOf(launch))
    // The folder's own files choose the arguments, and a program that is named like an interpreter would get any script's folder.
    const [shares, without] = [whole, withRoom(bare, roomOf({ ...launch, arguments: [] }))].map(({ spec }) =>
      sharesOf(sessionSpec(spec), places),
    )
    if (!isDeepStrictEqual(shares, without)) throw new Error("the arguments name a file outside the game's folder")
    return whole
  } catch (error) {
    return { ...bare, problem: messageOf(error) }
  }
}
