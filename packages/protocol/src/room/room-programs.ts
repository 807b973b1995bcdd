// SPDX-License-Identifier: Apache-2.0
// Which programs a room needs on the machine that runs it, which sound server it takes, and what is said of those that are
// missing. Pure: whoever asks looks for the programs.

import { NestriError } from '../errors/errors.ts'

/** Part of a room that needs a program. */
export type RoomPart = 'desktop' | 'sound' | 'streamer' | 'game' | 'relay'

/** A program that cannot be run. */
export interface ProgramProblem {
  program: string
  part: RoomPart
  /** The end of a sentence that begins with the program: NOT_INSTALLED, or why it cannot be run although it is there. */
  problem: string
}

export const NOT_INSTALLED = 'is not installed'

/**
 * What Wine starts once for all programs of a prefix, by the names that the kernel knows. They carry the mark of whichever room
 * came first but may serve programs outside it, and they exit by themselves after the last of those. No sweep kills them.
 */
export const WINE_SERVICES: readonly string[] = [
  'wineserver',
  'wineserver32',
  'wineserver64',
  'services.exe',
  'winedevice.exe',
  'plugplay.exe',
  'svchost.exe',
  'rpcss.exe',
  'explorer.exe',
]

/** The sound servers that a room can start for itself. */
export type SoundServer = 'pipewire' | 'pulseaudio'

/** What each sound server consists of; pactl asks either whether it is ready. */
export const SOUND_PROGRAMS: Readonly<Record<SoundServer, readonly string[]>> = {
  pipewire: ['pipewire', 'wireplumber', 'pipewire-pulse', 'pactl'],
  pulseaudio: ['pulseaudio', 'pactl'],
}

/** The wanted sound server, or the other one where only that can be run. Games notice no difference. */
export function takeSoundServer(wanted: SoundServer, canRun: (program: string) => boolean): SoundServer {
  const isThere = (server: SoundServer): boolean => SOUND_PROGRAMS[server].every(canRun)
  const other = wanted === 'pipewire' ? 'pulseaudio' : 'pipewire'
  return !isThere(wanted) && isThere(other) ? other : wanted
}

/** One sentence, without a full stop, about a sound server that was taken instead of the wanted one. */
export function otherSoundServer(wanted: SoundServer, taken: SoundServer): string {
  return `${wanted} is not installed here, so ${taken} carries the sound`
}

/** Debian packages of programs that rooms start by themselves or by an example, where they are called otherwise. */
const PACKAGES: Readonly<Record<string, string>> = {
  Xvfb: 'xvfb',
  pactl: 'pulseaudio-utils',
  // The game does not bring its data.
  'chocolate-doom': 'chocolate-doom freedoom',
  steam: 'steam-installer',
  etr: 'extremetuxracer',
  // It plays nothing without cores.
  retroarch: 'retroarch libretro-bsnes-mercury-performance libretro-gambatte libretro-mgba libretro-nestopia',
}
const SAME_NAME: ReadonlySet<string> = new Set([
  ...['pipewire', 'wireplumber', 'pipewire-pulse', 'pulseaudio', 'openssl', 'xterm', 'lutris', 'supertuxkart', 'wine'],
])

/** One error about all programs that cannot be run, with what to do about them. */
export function missingPrograms(problems: readonly ProgramProblem[]): NestriError {
  const kinds = [...new Set(problems.map(({ problem }) => problem))]
  const sentences = kinds.map((problem) => {
    const programs = problems.filter((one) => one.problem === problem).map(({ program }) => program)
    return `${listOf(programs)} ${programs.length > 1 ? problem.replace(/^is /, 'are ') : problem}`
  })
  return new NestriError('ERR_PROGRAM_MISSING', { problems: sentences.join('; '), remedy: remedyOf(problems) })
}

function remedyOf(problems: readonly ProgramProblem[]): string {
  const packages = problems.flatMap(({ program }) => packageOf(program) ?? [])
  const game = problems.find(({ program, part }) => part === 'game' && packageOf(program) === undefined)
  const setting = 'spec.runner.launchCommand (NESTRI_LAUNCH_CMD)'
  return [
    ...(packages.length > 0 ? [`apt-get install --no-remove ${[...new Set(packages)].join(' ')}`] : []),
    ...(game === undefined ? [] : [game.problem === NOT_INSTALLED ? `install ${game.program}` : `change ${setting}`]),
    ...(game?.problem === NOT_INSTALLED ? [`or change ${setting}`] : []),
    ...(problems.some(({ part }) => part === 'sound')
      ? ['or do without sound: spec.audio.captureMethod: none (AUDIO_CAPTURE_METHOD=none)']
      : []),
  ].join(', ')
}

function packageOf(program: string): string | undefined {
  return PACKAGES[program] ?? (SAME_NAME.has(program) ? program : undefined)
}

function listOf(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`
}
