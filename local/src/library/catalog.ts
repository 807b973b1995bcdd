// SPDX-License-Identifier: Apache-2.0
// The games of a library on one machine: those of its folder and those that are installed. It follows changes of both.

import { createHash } from 'node:crypto'
import { stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Game } from '@nestri/portal'
import { NESTRI_GAME_DEFAULT_SPEC, NESTRI_ROOM_API_VERSION, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import type { NestriRoom } from '@nestri/protocol'
import { MAX_COVER_BYTES } from '@nestri/protocol/library'
import type { Wish } from '@nestri/protocol/library'
import { sessionSpec } from '@nestri/room'
import { messageOf, pause, printable } from '@nestri/runtime'
import type { Arguments } from '../arguments.mjs'
import type { LaunchConfig } from '../config.ts'
import { withDemo } from '../demo.ts'
import { discover } from '../discovery/discover.ts'
import { readSmall } from '../discovery/files.ts'
import type { Found } from '../discovery/scan.ts'
import { programsPath, withPrograms } from '../prepare.ts'
import { localCheck } from '../room-file/local-checks.ts'
import { CoverChecks } from './cover-checks.ts'
import { GameFiles } from './game-files.ts'
import type { LocalGame } from './game-files.ts'

const SCAN_MS = 3_000
/** Games need the CPU. A scan is followed by a pause of this many times its length. */
const REST_FACTOR = 100
const NEEDS_FLAG = "it runs in the host's own home, so the host has to start the library with --without-sandbox"

export class Catalog {
  games: readonly Game[] = []
  problems: readonly string[] = []
  readonly #folder: string
  readonly #files: GameFiles
  readonly #covers = new CoverChecks()
  readonly #args: Arguments
  readonly #config: LaunchConfig
  #byId = new Map<string, LocalGame>()

  constructor(folder: string, args: Arguments, config: LaunchConfig) {
    this.#folder = folder
    this.#files = new GameFiles(folder, args.file ?? folder)
    this.#args = args
    this.#config = config
  }

  /** The longest time that one of its games may take to save. */
  get graceMs(): number {
    const specs = [NESTRI_ROOM_DEFAULT_SPEC, ...[...this.#byId.values()].map(({ spec }) => sessionSpec(spec))]
    return Math.max(...specs.map(({ session }) => session.terminationGracePeriodSeconds)) * 1_000
  }

  /** Returns the problems of the folder's own files. */
  async scan(): Promise<string[]> {
    const { homeFolder: home, env } = this.#config
    const own = await this.#files.read()
    const installed = await discover({ home, env, path: programsPath(this.#config), library: this.#folder })
    const problems = [...own.problems, ...installed.problems]
    const byId = new Map([...own.games, ...installed.games.map(gameOf)].map((game) => [game.id, game]))
    const games: Game[] = []
    for (const game of byId.values()) games.push(await this.#describe(game, problems))
    this.#byId = byId
    if (!isDeepStrictEqual(games, this.games)) this.games = games
    this.problems = problems.map(printable)
    return own.problems
  }

  /** Scans until the signal aborts, and reports the problems that are new. */
  async follow(signal: AbortSignal, onScan: (problems: string[]) => void): Promise<void> {
    let restMs = SCAN_MS
    for (await pause(restMs, signal); !signal.aborted; await pause(restMs, signal)) {
      const [known, before] = [new Set(this.problems), process.cpuUsage()]
      await this.scan().catch((error: unknown) => (this.problems = [messageOf(error)]))
      const { user, system } = process.cpuUsage(before)
      restMs = Math.max(SCAN_MS, ((user + system) / 1_000) * REST_FACTOR)
      onScan(this.problems.filter((problem) => !known.has(problem)))
    }
  }

  async cover(id: string): Promise<Uint8Array | undefined> {
    // The file may have gone since the last scan.
    return await readSmall(this.#byId.get(id)?.coverFile ?? '', MAX_COVER_BYTES).catch(() => undefined)
  }

  /** @throws if the game is gone or cannot run here */
  roomFor(wish: Wish): { room: NestriRoom; game: LocalGame } {
    const game = this.#byId.get(wish.game)
    if (game === undefined) throw new Error('the game is no longer in the library')
    return { room: this.#roomOf(game, wish), game }
  }

  #roomOf({ id, spec }: LocalGame, wish?: Wish): NestriRoom {
    const room: NestriRoom = {
      apiVersion: NESTRI_ROOM_API_VERSION,
      kind: 'NestriRoom',
      metadata: { name: wish?.room ?? id },
      spec: sessionSpec(spec, wish),
    }
    const [problem] = spec.home.of === 'host' && this.#args.sandbox ? [NEEDS_FLAG] : localCheck(room).problems
    if (problem !== undefined) throw new Error(problem)
    const given = withDemo({ file: id, room, notes: [] }, programsPath(this.#config), false)
    return withPrograms(given, this.#config, this.#args).room
  }

  async #describe(game: LocalGame, problems: string[]): Promise<Game> {
    const { id, spec, source, coverFile } = game
    const stats = coverFile === undefined ? undefined : await stat(coverFile).catch(() => undefined)
    // The covers of found games are in other programs' caches, where the host should change nothing.
    const coverProblem = source === undefined && coverFile && stats && (await this.#covers.problemOf(coverFile, stats))
    if (coverProblem) problems.push(coverProblem)
    const { title, groups, home } = spec
    const described = {
      id,
      title,
      groups,
      home,
      source,
      seats: sessionSpec(spec).session.seats,
      cover: stats?.ctimeMs.toFixed(),
    }
    try {
      this.#roomOf(game)
      return described
    } catch (error) {
      if (source === undefined) problems.push(`${title} cannot be played: ${messageOf(error)}`)
      return { ...described, problem: messageOf(error) }
    }
  }
}

/** The accounts say which ids are shared, so the rule for them must not change. */
function gameOf({
  source,
  key,
  title,
  command,
  cover,
  launcher,
  folders = [],
  workingDirectory = '',
}: Found): LocalGame {
  const { runner, storage, session } = NESTRI_ROOM_DEFAULT_SPEC
  const room = {
    // The flavor gives RetroArch a profile for the players' gamepads.
    flavor: basename(command[0] ?? '') === 'retroarch' ? 'retroarch' : 'custom',
    // A launcher ends before or after its game.
    runner: { ...runner, launchCommand: command, workingDirectory, onExit: launcher === 'store' ? 'restart' : 'end' },
    storage: { ...storage, folders: folders.map((path) => ({ path, readOnly: true })) },
    session: { ...session, seats: 4 },
  }
  return {
    id: `found-${createHash('sha256').update(`${source}\n${key}`).digest('hex').slice(0, 12)}`,
    source,
    coverFile: cover,
    spec: {
      title: printable(title).slice(0, 120),
      groups: [],
      room,
      home: { ...NESTRI_GAME_DEFAULT_SPEC.home, of: launcher ? 'host' : 'person' },
    },
  }
}
