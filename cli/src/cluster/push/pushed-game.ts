// SPDX-License-Identifier: Apache-2.0
// Finds the game in a build folder, and makes the objects that run it from its image.

import { basename, posix } from 'node:path'
import { crc32 } from 'node:zlib'
import { GAME_FILE, MOUNT_PATH, pcRoom, readPcGame, titleText } from '@nestri/collections'
import type { PcGame, PcLaunch, PcRoom } from '@nestri/collections'
import { COVER_ANNOTATION, coverObject } from '@nestri/operator/api/collection'
import { smallCover } from '@nestri/operator/collection/covers'
import { PC_DEFAULTS } from '@nestri/operator/collection/game-spec'
import { NESTRI_ROOM_API_VERSION, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import type { Entry, Listing } from './build-folder.ts'
import { hasVersion, libraryFolders } from './build-layout.ts'
import type { LeftOut } from './left-out.ts'

export interface GameChoices {
  name: string
  title?: string | undefined
  program?: string | undefined
  pullSecret?: string | undefined
  isRoom: boolean
}

export interface PushedGame extends GameChoices {
  title: string
  program: string
  room: PcRoom
  collect?: string[] | undefined
  /** What may keep the game from running as its author expects. */
  warnings: string[]
  cover: Buffer | undefined
}

/** The scanner falls back on the folder's name, and these make no title. */
const PLAIN_FOLDER = /^(\P{Lu}*|Builds?|Dist|Output|Bin|Release|Debug|Exports?|Game|Linux\d*|Win(dows)?\d*)$/u
/** Keeps the image's own search path, on which some clusters mount the GPU's driver. */
const WITH_LIBRARIES = 'LD_LIBRARY_PATH=$0${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH} exec "$@"'
/** A node's first start includes the download, which gets time at this rate. */
const PULL_BYTES_PER_SECOND = 10e6
const MAX_START_SECONDS = 3_600
/** Container runtimes mount these into the init container that pulls the image (ADR 63). */
const MOUNT_POINT = /^(dev|etc|proc|run|sys)$/
const MAX_NAMED = 5

/** @throws with what keeps the game from starting */
export async function findGame(folder: string, listing: Listing, choices: GameChoices): Promise<PushedGame> {
  const game = await readGame(folder, listing, choices)
  const { launch, problem, cover = '', icon, title } = game
  if (launch === undefined) throw new Error(problem)
  assertPushed(listing, launch)
  // The image gives programs their executable bit.
  const room = pcRoom({ ...launch, unexecutable: [] }, MOUNT_PATH)
  if ('problem' in room) throw new Error(room.problem)
  // A script sets the path that its program needs.
  const libraries = launch.kind === 'windows' || !launch.bits ? [] : libraryFolders(listing.entries, launch.program)
  const path = libraries.map((one) => posix.resolve(MOUNT_PATH, one)).join(':')
  if (path !== '') room.launchCommand.unshift('sh', '-c', WITH_LIBRARIES, path)
  const image = cover || icon
  const isPlain = PLAIN_FOLDER.test(title) && basename(folder).replaceAll('_', ' ').startsWith(title)
  return {
    ...choices,
    title: titleText(choices.title ?? '') || (isPlain ? choices.name : title),
    program: launch.program,
    room,
    collect: game.collect,
    warnings: warningsOf(listing, game, launch.program),
    cover: image === undefined || choices.isRoom ? undefined : await smallCover(image),
  }
}

/** Among several programs that are pushed, it takes the one that has the game's name. */
async function readGame(folder: string, listing: Listing, { program, name }: GameChoices): Promise<PcGame> {
  const game = await readPcGame(folder, { program })
  // Even with --program, because the game would start without the file's arguments.
  if (game.gameFile.problem !== undefined) throw new Error(game.gameFile.problem)
  if (!game.needsChoice) return game
  const pushed = game.candidates.filter((path) => leftOutOf(listing, path) === undefined)
  const [chosen, ...others] =
    pushed.length > 1 ? pushed.filter((path) => posix.parse(path).name.toLowerCase() === name) : pushed
  if (chosen !== undefined && others.length === 0) return await readPcGame(folder, { program: chosen })
  throw new Error(
    pushed.length === 0
      ? `all its programs are left out: ${game.candidates.join(', ')}`
      : `it has several programs. Choose one with --program: ${pushed.join(', ')}`,
  )
}

/** What keeps a path out of the image, if anything does. It follows a link. */
function leftOutOf(listing: Listing, path: string): LeftOut | undefined {
  const isAtOrBelow = (inner: string, outer: string): boolean => `${inner}/`.startsWith(`${outer}/`)
  const entry = listing.entries.find((one) => isAtOrBelow(one.path, path))
  if (entry === undefined) return listing.leftOut.find((one) => isAtOrBelow(path, one.path))
  const isLink = entry.type === 'SymbolicLink' && entry.path === path
  return isLink ? leftOutOf(listing, posix.join(posix.dirname(path), entry.target)) : undefined
}

/** @throws if the game's command names something that is left out */
function assertPushed(listing: Listing, { program, startFolder, arguments: words }: PcLaunch): void {
  const named = words.map((word) => posix.join(startFolder, word.replace(/^-[^=]*=/, '').replaceAll('\\', '/')))
  for (const path of [program, startFolder, ...named]) {
    const { reason, path: cause } = leftOutOf(listing, path) ?? {}
    if (reason !== undefined)
      throw new Error(
        `the game starts with ${path}, but ${cause} is left out as ${reason}. See --include and --exclude`,
      )
  }
}

function warningsOf({ entries }: Listing, { gameFile }: PcGame, program: string): string[] {
  const pathsOf = (isWanted: (entry: Entry) => boolean): string[] => entries.filter(isWanted).map(({ path }) => path)
  const crlf = pathsOf((entry) => entry.type === 'File' && entry.content === 'crlfScript')
  const folder = posix.dirname(program)
  const found: [sentence: string, names: readonly string[]][] = [
    [
      'Linux cannot run a script whose lines end in CRLF. Convert these to LF',
      crlf.toSorted((a, b) => Number(b === program) - Number(a === program)),
    ],
    [`these fields of ${GAME_FILE} are ignored, because their name or value is unknown`, gameFile.ignoredFields],
    [
      `${GAME_FILE} counts only at the top of the folder, and not as`,
      pathsOf(({ path }) => path.endsWith(`/${GAME_FILE}`)),
    ],
    [
      'if the next build renames this folder, the game does not find what it saved there',
      hasVersion(folder) ? [folder] : [],
    ],
    [
      "a node may need a folder of this name at the image's top, and then cannot start the game. Rename",
      pathsOf(({ type, path }) => type !== 'Directory' && MOUNT_POINT.test(path)),
    ],
  ]
  return found
    .filter(([, names]) => names.length > 0)
    .map(
      ([sentence, names]) =>
        `${sentence}: ${names.slice(0, MAX_NAMED).join(', ')}${names.length > MAX_NAMED ? ' and more' : ''}`,
    )
}

/** A NestriRoom, or a NestriGame after its cover. Pure. */
export function objectsOf(game: PushedGame, { image, bytes }: { image: string; bytes: number }): object[] {
  const { name, title, pullSecret, cover, collect } = game
  const { flavor, launchCommand, workingDirectory, env, pauseWithoutPlayers } = game.room
  const pullSeconds = 60 * Math.floor(bytes / PULL_BYTES_PER_SECOND / 60)
  const startSeconds = Math.min(MAX_START_SECONDS, NESTRI_ROOM_DEFAULT_SPEC.session.startTimeoutSeconds + pullSeconds)
  const room = {
    flavor,
    runner: {
      launchCommand,
      workingDirectory,
      ...(env.length > 0 && { env }),
      ...(pullSecret !== undefined && { imagePullSecrets: [{ name: pullSecret }] }),
    },
    storage: { library: { image } },
    ...PC_DEFAULTS,
    sandbox: { enforce: true, network: 'none' },
    // A pipeline waits for a room's game to run, which it would not if it paused without players.
    session: {
      pauseWithoutPlayers: pauseWithoutPlayers && !game.isRoom,
      ...(pullSeconds > 0 && { startTimeoutSeconds: startSeconds }),
    },
  }
  const apiVersion = NESTRI_ROOM_API_VERSION
  if (game.isRoom) return [{ apiVersion, kind: 'NestriRoom', metadata: { name }, spec: room }]
  const metadata = { name, annotations: { [COVER_ANNOTATION]: cover ? crc32(cover).toString(36) : '' } }
  return [
    ...(cover ? [coverObject({ name }, cover)] : []),
    { apiVersion, kind: 'NestriGame', metadata, spec: { title, ...(collect && { collect }), room } },
  ]
}
