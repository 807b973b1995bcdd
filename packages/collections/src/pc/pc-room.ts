// SPDX-License-Identifier: Apache-2.0
// Turns a PC game and the host's choices into the fields of its room, on one machine and on a cluster. Pure.

import { posix } from 'node:path'
import { findLanguage } from '@nestri/protocol/library'
import type { Language } from '@nestri/protocol/library'
import { isWithin } from '@nestri/runtime'
import type { Launch } from './manifests.ts'
import type { PcLaunch } from './pc-game.ts'

/** The limits of `runner.launchCommand`. */
const [MAX_WORDS, MAX_WORD_CHARS] = [32, 1_024]
/** A sandbox shows the folder of such an argument, because it takes it for the game's program. */
const SCRIPT = /\.(exe|com|bat|sh|py|jar)$/i
/** Makes the files before `--` executable in the player's own layer or mirror, and runs the rest. */
const START_SCRIPT = 'while [ "$1" != -- ]; do [ -x "$1" ] || chmod +x "$1"; shift; done; shift; exec "$@"'
/** ScummVM for Linux refuses this option. */
const WINDOWS_ONLY_OPTION = /^--?no-?console$/i

/** What the host can set for a game. `readPcGame` applies program, arguments and start folder. */
export interface PcChoice extends Launch {
  env?: readonly { name: string; value: string }[] | undefined
  /** Replaces the language of the game's folder. */
  language?: string | undefined
  /** True by default. */
  pauseWithoutPlayers?: boolean | undefined
  /** The absolute path of another Wine's top folder, which has `bin/wine`. */
  wine?: string | undefined
  /** The absolute path of a Proton's top folder, for `umu-run`. It wins over `wine`. */
  proton?: string | undefined
  /** The absolute path of `umu-run`, if that is not on the room's PATH. */
  umuRun?: string | undefined
}

export interface PcRoom {
  /** A game for an emulator has the flavor `windows` too, because that flavor's image has the emulators. */
  flavor: 'windows' | 'custom'
  launchCommand: string[]
  workingDirectory: string
  env: { name: string; value: string }[]
  allowSandbox: boolean
  /** What the room reads besides the game's folder. */
  folders: string[]
  pauseWithoutPlayers: boolean
}

/**
 * Every path in the command is absolute, so none can be read as an option.
 * @param launch from `readPcGame` with the same choice
 * @param folder the absolute path at which the room sees the game's folder
 */
export function pcRoom(launch: PcLaunch, folder: string, choice: PcChoice = {}): PcRoom | { problem: string } {
  const isWindows = launch.kind === 'windows'
  const start = posix.resolve(folder, launch.startFolder)
  const enter = start === posix.resolve(folder) ? [] : ['env', '-C', start]
  const { command, env, folders } = isWindows ? windowsStart(choice) : linuxStart(launch, folder, enter.length)
  const own = [...command, posix.join(folder, launch.program), ...launch.arguments]
  const launchCommand = [...enter, ...(emulatorCommand(launch, choice) ?? own)]
  const outside = isWindows ? undefined : outsideArgument(launch, folder, choice)
  if (outside !== undefined) return { problem: `the argument ${outside} names a file outside the game's folder` }
  if (enter.length > 0 && command[0]?.includes('='))
    return { problem: `the path ${command[0]} must not contain an equals sign; rename that folder` }
  if (
    launchCommand.length > MAX_WORDS ||
    launchCommand.some((word) => word.length > MAX_WORD_CHARS || word.includes('\0'))
  )
    return { problem: `its command must have at most ${MAX_WORDS} words of ${MAX_WORD_CHARS} characters, and no NUL` }
  return {
    flavor: isWindows ? 'windows' : 'custom',
    launchCommand,
    workingDirectory: folder,
    env: variablesOf(env, launch, choice),
    allowSandbox: isWindows && Boolean(choice.proton),
    folders,
    pauseWithoutPlayers: choice.pauseWithoutPlayers ?? true,
  }
}

/** A host who chooses a Wine or Proton gets the game's own program. */
function emulatorCommand({ emulator, arguments: words }: PcLaunch, { wine, proton }: PcChoice): string[] | undefined {
  if (emulator === undefined || wine || proton) return undefined
  return [emulator, ...words.filter((word) => !WINDOWS_ONLY_OPTION.test(word))]
}

/** What a game or installer in this language gets. The runner generates the locale that LANG names. */
export function languageVariables(language: Language | undefined): PcRoom['env'] {
  return language ? [{ name: 'LANG', value: `${language.locale}.UTF-8` }] : []
}

/** The host's own variables win. */
function variablesOf(ofStart: PcRoom['env'], launch: PcLaunch, choice: PcChoice): PcRoom['env'] {
  const ofLanguage = languageVariables(findLanguage(choice.language ?? launch.language))
  return [...new Map([...ofStart, ...ofLanguage, ...(choice.env ?? [])].map((one) => [one.name, one])).values()]
}

/** What comes before the program. */
type Start = Pick<PcRoom, 'env' | 'folders'> & { command: string[] }

function windowsStart({ wine, proton, umuRun }: PcChoice): Start {
  if (!proton) return { command: [wine ? posix.join(wine, 'bin/wine') : 'wine'], env: [], folders: wine ? [wine] : [] }
  return {
    command: [umuRun || 'umu-run'],
    env: [{ name: 'PROTONPATH', value: proton }],
    folders: umuRun && !isWithin(proton, umuRun) ? [proton, umuRun] : [proton],
  }
}

/** @param wordsBefore those of `env`, if the command begins with it */
function linuxStart(launch: PcLaunch, folder: string, wordsBefore: number): Start {
  const { program, kind, unexecutable } = launch
  const shell = ['sh', '-c', START_SCRIPT, 'sh']
  const spareWords = MAX_WORDS - wordsBefore - [...shell, '--', program, ...launch.arguments].length
  // A helper that does not fit into the command must not keep the game from starting.
  const files = unexecutable
    .filter((path, at) => path === program || at < spareWords)
    .map((path) => posix.join(folder, path))
  // `env` takes a path with an equals sign for a variable.
  const needsShell = files.length > 0 || (wordsBefore > 0 && posix.join(folder, program).includes('='))
  return {
    command: needsShell ? [...shell, ...files, '--'] : [],
    // Neither a sandbox nor a pod has FUSE.
    env: kind === 'app-image' ? [{ name: 'APPIMAGE_EXTRACT_AND_RUN', value: '1' }] : [],
    folders: [],
  }
}

/** The game's own files may name nothing outside, and the host nothing that would be mounted. */
function outsideArgument(launch: PcLaunch, folder: string, choice: PcChoice): string | undefined {
  const leaves = (word: string): boolean =>
    ['', launch.startFolder].some((from) => !isWithin(folder, posix.resolve(folder, from, word)))
  return launch.arguments.find((word) => (choice.arguments === undefined || SCRIPT.test(word)) && leaves(word))
}
