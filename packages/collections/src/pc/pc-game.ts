// SPDX-License-Identifier: Apache-2.0
// Says what one game's folder is: its title, its program with arguments and start folder, and its cover.

import { realpath } from 'node:fs/promises'
import { posix } from 'node:path'
import { findLanguage } from '@nestri/protocol/library'
import { fileProblem, messageOf } from '@nestri/runtime'
import { titleText } from '../read/text.ts'
import type { Stamps } from '../roms/disk.ts'
import { GameFolder } from './game-folder.ts'
import { hasIcon } from './icon.ts'
import { GAME_FILE, readGameFile } from './manifests.ts'
import type { GameFile, Launch, PcEmulator } from './manifests.ts'
import type { ProgramKind } from './program.ts'
import { isDosProgram, ProgramSearch } from './search.ts'
import type { FoundLaunch, Program } from './search.ts'
import { findUnexecutable } from './unexecutable.ts'

const MAX_CANDIDATES = 20
const MAX_NAMED_CANDIDATES = 5
const COVER_NAMES = ['cover', 'folder'].flatMap((stem) =>
  ['png', 'jpg', 'jpeg', 'webp'].map((type) => `${stem}.${type}`),
)
const NAME_SUFFIX = /(?<=.)([-_. ](linux\d*|win(dows|32|64)|x86(_64)?|x64|amd64))+$/i

/** How a game starts. Paths count from its folder, which is ''. */
export interface PcLaunch {
  program: string
  kind: ProgramKind
  /** Undefined for a script. */
  bits?: 32 | 64 | undefined
  arguments: string[]
  startFolder: string
  /** The Linux programs that lack the executable bit: `program`, and those that it may start, the likeliest first. */
  unexecutable: string[]
  /** The code of one of `LANGUAGES`. */
  language?: string | undefined
  /** The system's program that runs instead of `program`. */
  emulator?: PcEmulator | undefined
}

export interface PcGame {
  /** Absolute, and without links. */
  folder: string
  title: string
  /** Undefined if the game cannot start. It then has a `problem`. */
  launch: PcLaunch | undefined
  problem: string | undefined
  /** If there is no `launch`: the programs among which the host can choose, outermost first. */
  candidates: string[]
  /** Whether its only problem is that nothing says which of the candidates to start. */
  needsChoice: boolean
  /** What is wrong with `nestri-game.json`, even if the host's choice lets the game start. */
  gameFile: { problem: string | undefined; ignoredFields: string[] }
  /** The files that it names for testers' sessions. */
  collect?: string[]
  /** The absolute path of an image. */
  cover: string | undefined
  /** For want of a cover: the absolute path of a file for `readIcon`. */
  icon: string | undefined
  stamps: Stamps
  /** How many folders and names were read. */
  cost: { folders: number; names: number }
}

/**
 * Reads a bounded part of the folder. Whatever is wrong in it becomes the game's `problem`.
 * @param choice the host's, which replaces what the folder says. Paths may have backslashes and any case.
 * @throws if the folder does not exist
 */
export async function readPcGame(path: string, choice: Launch = {}): Promise<PcGame> {
  const folder = new GameFolder(await realpath(path))
  const search = new ProgramSearch(folder)
  const found = await search.find()
  const own = await readGameFile(folder).catch(
    (error: unknown) => new Error(`${GAME_FILE} is broken: ${messageOf(error)}`),
  )
  const launch = await chooseLaunch({ folder, search }, found, [own, choice]).catch((error: unknown) =>
    messageOf(error),
  )
  const isPlayable = typeof launch !== 'string'
  const cover = await coverOf(folder)
  return {
    folder: folder.root,
    title:
      [own instanceof Error ? '' : own.title, search.title, folderTitle(path)]
        .map((one = '') => titleText(one))
        .find(Boolean) ?? '?',
    launch: isPlayable ? launch : undefined,
    problem: isPlayable ? undefined : launch,
    candidates: isPlayable ? [] : pathsOf(search.candidates),
    needsChoice: search.candidates.length > 0 && launch === missingProgram({ folder, search }),
    ...fileFields(own),
    cover,
    icon: cover === undefined ? await iconOf(folder, search.icon, isPlayable ? launch : undefined) : undefined,
    stamps: folder.stamps,
    cost: folder.cost,
  }
}

/**
 * The programs that the host can choose for a game, outermost first, even if its folder names one.
 * @throws if the folder does not exist
 */
export async function listPcPrograms(path: string): Promise<string[]> {
  const search = new ProgramSearch(new GameFolder(await realpath(path)))
  await search.findAll()
  return pathsOf(search.candidates)
}

/**
 * The batch file that seems to start a game, even if the folder has only one program.
 * @throws if the folder does not exist
 */
export async function findStartBatch(path: string): Promise<string | undefined> {
  const search = new ProgramSearch(new GameFolder(await realpath(path)))
  await search.find()
  return search.batch?.path
}

interface Reading {
  folder: GameFolder
  search: ProgramSearch
}

function pathsOf(programs: readonly Program[]): string[] {
  return programs.slice(0, MAX_CANDIDATES).map(({ path }) => path)
}

function folderTitle(path: string): string {
  return posix.basename(path).replace(NAME_SUFFIX, '').replaceAll('_', ' ')
}

/**
 * Arguments and start folder belong to a program, so they do not pass to another one that the host chooses.
 * @throws with the game's problem
 */
async function chooseLaunch(
  reading: Reading,
  found: FoundLaunch | undefined,
  [own, choice]: [GameFile | Error, Launch],
): Promise<PcLaunch> {
  const { folder } = reading
  if (own instanceof Error && !choice.program) throw own
  const written = own instanceof Error ? {} : own
  const name = choice.program || written.program
  const program = name ? await namedProgram(reading, name) : found?.program
  if (program === undefined) throw new Error(missingProgram(reading))
  const isForProgram = !written.program || (await folder.find(written.program, 'files')) === program.path
  const sources = [choice, isForProgram ? written : {}, found?.program.path === program.path ? found : {}]
  const isUsual = written.program ? isForProgram : found?.program.path === program.path
  return {
    ...(await launchOf(program, sources, folder)),
    ...settingsOf(written, isUsual && program.kind === 'windows'),
  }
}

/** @param mayEmulate false if the host has chosen another program than the one that the emulator replaces */
function settingsOf({ language, emulator }: GameFile, mayEmulate: boolean): Pick<PcLaunch, 'language' | 'emulator'> {
  return { ...(findLanguage(language) && { language }), ...(mayEmulate && emulator && { emulator }) }
}

/** The first source that has a field decides it. */
async function launchOf(program: Program, sources: Omit<Launch, 'program'>[], folder: GameFolder): Promise<PcLaunch> {
  const start = sources.find((one) => one.startFolder !== undefined)?.startFolder ?? posix.dirname(program.path)
  const startFolder = await folder.find(start, 'folders')
  if (startFolder === undefined) throw new Error(`the start folder ${start} is not in the game's folder`)
  return {
    program: program.path,
    kind: program.kind,
    bits: program.bits,
    arguments: sources.find((one) => one.arguments !== undefined)?.arguments ?? [],
    startFolder,
    unexecutable: await findUnexecutable(program, folder),
  }
}

async function namedProgram({ folder, search }: Reading, name: string): Promise<Program> {
  const path = await folder.find(name, 'files')
  if (path === undefined) throw new Error(`the program ${name} is not in the game's folder`)
  const program = await search.programAt(path)
  if (program === undefined) throw new Error(failureOf(folder) ?? `${path} is no program for Windows or Linux`)
  if (program.installer !== undefined || program.isForeign || isDosProgram(program)) throw new Error(rejection(program))
  return program
}

function failureOf({ failure }: GameFolder): string | undefined {
  return failure === undefined ? undefined : (fileProblem(failure) ?? messageOf(failure))
}

function rejection(program: Program): string {
  if (isDosProgram(program))
    return `${program.path} is for DOS or Windows 3; put a DOS game among the ROMs, in a folder dos`
  if (program.isForeign) return `${program.path} is not a program for this machine's CPU`
  return `${program.path} is an installer; install the game first`
}

function missingProgram({ folder, search: { candidates, rejected } }: Reading): string {
  const named = pathsOf(candidates).slice(0, MAX_NAMED_CANDIDATES).join(', ')
  const more = candidates.length > MAX_NAMED_CANDIDATES ? ' and more' : ''
  if (candidates.length > 0) return `it has several programs, so the host has to choose one: ${named}${more}`
  const [first] = rejected
  return failureOf(folder) ?? (first ? rejection(first) : 'no program for Windows or Linux was found in its folder')
}

function fileFields(own: GameFile | Error): Pick<PcGame, 'gameFile' | 'collect'> {
  if (own instanceof Error) return { gameFile: { problem: own.message, ignoredFields: [] } }
  const { ignoredFields = [], collect } = own
  return { gameFile: { problem: undefined, ignoredFields }, ...(collect && { collect }) }
}

async function coverOf(folder: GameFolder): Promise<string | undefined> {
  const { files, folders } = await folder.list('')
  const [wrapper, ...others] = folders.filter((name) => !/^(\.|__MACOSX$)/.test(name))
  const at = wrapper !== undefined && others.length === 0 && files.length === 0 ? wrapper : ''
  for (const name of COVER_NAMES) {
    const path = await folder.find(name, 'files', at)
    if (path !== undefined) return await folder.use(path)
  }
  return undefined
}

async function iconOf(folder: GameFolder, ofStore: string | undefined, launch?: PcLaunch): Promise<string | undefined> {
  const { dir, name } = posix.parse(launch?.program ?? '')
  const paths = [ofStore, launch?.kind === 'windows' ? launch.program : undefined]
  // The last is where Unity keeps the icon of a Linux game.
  for (const near of [`${name}.ico`, 'icon.png', 'icon.ico', `${name}.png`, `${name}_Data/Resources/UnityPlayer.png`])
    paths.push(await folder.find(near, 'files', dir))
  for (const path of paths.filter((one) => one !== undefined)) {
    const file = await folder.use(path)
    if (await hasIcon(file).catch(() => false)) return file
  }
  return undefined
}
