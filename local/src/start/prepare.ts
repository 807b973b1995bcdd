// SPDX-License-Identifier: Apache-2.0
// The checks that run before any program starts: command line, room file, environment, required programs and ports.

import { readFileSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { parseArguments, UsageError } from '@nestri/cli'
import type { Arguments } from '@nestri/cli'
import {
  ERRORS,
  formatEnvProblems,
  fromRelayEnv,
  missingPrograms,
  NestriError,
  NOT_INSTALLED,
  otherSoundServer,
  SOUND_PROGRAMS,
  takeSoundServer,
} from '@nestri/protocol'
import type { Environment, NestriRoom, RelaySettings, RoomPart, SoundServer } from '@nestri/protocol'
import { EXIT_CONFIG, ExitError, findProgram, programProblem } from '@nestri/runtime'
import { ROOT } from '../config.ts'
import type { LaunchConfig } from '../config.ts'
import { claimPorts } from '../network/ports.ts'
import { localCheck } from '../room-file/local-checks.ts'
import { crdSchemaOf, formatRoomProblems, MAX_ROOM_FILE_CHARS, readRoom } from '../room-file/room-file.ts'
import { readText } from '../room-file/room-text.ts'
import { Trust } from '../sandbox/trust.ts'
import { launchCommand } from '../terminal/summary.ts'

const DEFAULT_FILE = 'examples/local-room.yaml'
/** Four bytes are the longest character. */
const MAX_FILE_BYTES = 4 * MAX_ROOM_FILE_CHARS

/**
 * Reads the command line.
 * @throws {ExitError} 78 with what is wrong and the usage
 */
export function readArguments(args: readonly string[]): Arguments {
  const parsed = parseArguments(args)
  if (parsed.ok) return parsed.value
  throw new UsageError('start', parsed.problem)
}

/** A valid room and what this machine has to say about it. */
export interface RoomToRun {
  /** The file as the user knows it. */
  file: string
  room: NestriRoom
  notes: string[]
}

export interface LoadedRoom extends RoomToRun {
  path: string
  content: Uint8Array
}

/**
 * Reads the room file.
 * @throws {ExitError} 78 with all problems
 */
export function loadRoom(file: string | undefined, workingFolder: string, isSandboxed = false): LoadedRoom {
  const path = file === undefined ? join(ROOT, DEFAULT_FILE) : resolve(workingFolder, file)
  const shown = file ?? (relative(workingFolder, path) || path)
  const content = readBytes(path, shown)
  const read = readText(content)
  if (!read.ok) throw wrongRoom(formatRoomProblems(shown, [read.problem]), 1)
  const result = readRoom(read.text, crdSchemaOf(readFileSync(join(ROOT, 'crds/nestriroom.yaml'), 'utf8')))
  if (!result.ok) throw wrongRoom(formatRoomProblems(shown, result.problems), result.problems.length)
  const { problems, notes } = localCheck(result.room, { isSandboxed })
  if (problems.length > 0) throw wrongRoom(problems.map((text) => `${shown} ${text}`).join('\n'), problems.length)
  return { file: shown, room: result.room, notes: [...result.notes, ...notes], path, content }
}

/**
 * Refuses a room file that a game may have written, unless `--confirm` accepts it, and options that would protect nothing.
 * @throws {NestriError} ERR_UNCONFIRMED_FILE
 * @throws {ExitError} 78
 */
export async function requireSafeStart(
  { file, path, content }: LoadedRoom,
  args: Arguments,
  config: LaunchConfig,
): Promise<void> {
  if (!args.sandbox && (args.network !== undefined || Object.keys(args.limits).length > 0))
    throw new ExitError(EXIT_CONFIG, '--network and --limit need a sandbox: add --sandbox')
  const trust = new Trust(config.dataFolder)
  const id = trust.unconfirmedId(path, content)
  if (id === undefined) return
  if (!args.confirm) throw new NestriError('ERR_UNCONFIRMED_FILE', { file, folder: trust.trace(path).writable ?? '' })
  await trust.confirm(id)
}

function readBytes(path: string, shown: string): Buffer {
  try {
    if (statSync(path).size > MAX_FILE_BYTES) {
      throw wrongRoom(`${shown} is too large for a room file: more than ${MAX_ROOM_FILE_CHARS} characters`, 1)
    }
    return readFileSync(path)
  } catch (error) {
    if (error instanceof ExitError) throw error
    const { code } = error as NodeJS.ErrnoException
    const reason = code === 'ENOENT' ? 'there is no such file' : code === 'EISDIR' ? 'it is a folder' : String(code)
    throw wrongRoom(`${shown} cannot be read: ${reason}`, 1)
  }
}

function wrongRoom(text: string, count: number): ExitError {
  const total = count === 1 ? 'One problem' : `${count} problems`
  return new ExitError(EXIT_CONFIG, `${text}\n${total} (ERR_ROOM_FILE). ${ERRORS.ERR_ROOM_FILE.hint}`)
}

export type RelayArguments = Pick<Arguments, 'lan' | 'port' | 'address' | 'verbose' | 'service'> &
  Partial<Pick<Arguments, 'publicUrl' | 'listen'>>

/**
 * The relay's settings: its variables in the launcher's own environment, then the command line.
 * @throws {ExitError} 78 with all problems
 */
export function relaySettings(
  { env }: LaunchConfig,
  { port, verbose }: RelayArguments,
  isPublic = false,
): RelaySettings {
  const { settings, problems } = fromRelayEnv(env)
  if (problems.length > 0) throw new ExitError(EXIT_CONFIG, formatEnvProblems(problems))
  const base = port ?? settings.endpointPort
  return {
    ...settings,
    endpointPort: base,
    // Media stands above the page, also where the page was moved.
    mediaPort: hasMediaPort(env, settings)
      ? settings.mediaPort
      : base === 0
        ? 0
        : base < 1024 && isPublic
          ? settings.mediaPort
          : base + 1,
    verbose: settings.verbose || verbose,
    // Each worker needs a port in the router or firewall, and one is enough for a home's line.
    ...(isPublic && settings.workers === 0 && { workers: 1 }),
  }
}

/** Whether somebody has chosen where media goes. */
function hasMediaPort(env: Environment, { udpStart }: RelaySettings): boolean {
  return (env['WEBRTC_UDP_MUX'] ?? '') !== '' || udpStart !== 0
}

/**
 * What a start would say of a valid room.
 * @returns sentences without a full stop
 */
export function startNotes(given: RoomToRun, config: LaunchConfig, args: Arguments): string[] {
  try {
    relaySettings(config, args)
    return withPrograms(given, config, args).notes
  } catch (error) {
    if (!(error instanceof NestriError || error instanceof ExitError)) throw error
    return [...given.notes, `it does not start on this machine: ${error.message}`]
  }
}

/**
 * Settings with the ports that will really be used.
 * @throws {NestriError} ERR_PORT_IN_USE, ERR_PORT_REFUSED or ERR_ADDRESS
 */
export async function claimRelayPorts(
  settings: RelaySettings,
  { env }: LaunchConfig,
  { lan, listen = '127.0.0.1' }: RelayArguments,
  isPublic = false,
): Promise<RelaySettings> {
  const { endpointPort, mediaPort, udpStart, workers } = settings
  const free = await claimPorts({
    endpointPort,
    mediaPort: udpStart === 0 ? mediaPort : udpStart,
    // A router or a firewall has been told the number.
    anyMediaPort: !hasMediaPort(env, settings) && !isPublic,
    workers: workers === 0 ? availableParallelism() : workers,
    address: lan ? '' : listen,
  })
  return { ...settings, ...free, mediaPort: udpStart === 0 ? free.mediaPort : mediaPort }
}

/** Where programs are looked for: Debian keeps games in folders that root's PATH leaves out. */
export function programsPath({ path }: LaunchConfig): string {
  return `${path}:/usr/local/games:/usr/games`
}

/**
 * Looks for the programs that the room needs. Where only the other sound server is installed, the room takes that and says so.
 * @throws {NestriError} ERR_PROGRAM_MISSING with all that are missing
 */
export function withPrograms(given: RoomToRun, config: LaunchConfig, { display }: Arguments): RoomToRun {
  const path = programsPath(config)
  const { room, notes } = withSoundServer(given, path)
  const { spec } = room
  const [command] = launchCommand(spec, display)
  // Only the runner knows what such a path leads to, and it checks that itself.
  const game = spec.runner.workingDirectory !== '' && /^[^/]+\//.test(command ?? '') ? undefined : command
  const { captureMethod } = spec.audio
  const needed: { part: RoomPart; program: string }[] = [
    ...(display === undefined && spec.capture !== 'test' ? [{ part: 'desktop' as const, program: 'Xvfb' }] : []),
    ...(isSoundServer(captureMethod) ? SOUND_PROGRAMS[captureMethod] : []).map((program) => ({
      part: 'sound' as const,
      program,
    })),
    ...(game === undefined ? [] : [{ part: 'game' as const, program: game }]),
  ]
  const problems = needed.flatMap(({ part, program }) => {
    const problem = programProblem(program, path, NOT_INSTALLED)
    return problem === undefined ? [] : [{ part, program, problem }]
  })
  if (problems.length > 0) throw missingPrograms(problems)
  return { ...given, room, notes }
}

function withSoundServer({ room, notes }: RoomToRun, path: string): Pick<RoomToRun, 'room' | 'notes'> {
  const { audio } = room.spec
  if (!isSoundServer(audio.captureMethod)) return { room, notes }
  const captureMethod = takeSoundServer(audio.captureMethod, (program) => findProgram(program, path) !== undefined)
  if (captureMethod === audio.captureMethod) return { room, notes }
  return {
    room: { ...room, spec: { ...room.spec, audio: { ...audio, captureMethod } } },
    notes: [...notes, otherSoundServer(audio.captureMethod, captureMethod)],
  }
}

function isSoundServer(method: string): method is SoundServer {
  return Object.hasOwn(SOUND_PROGRAMS, method)
}
