// SPDX-License-Identifier: Apache-2.0
// The streamer's configuration: the runner's variables (packages/protocol/src/env/streamer-env.ts), the equivalent flags,
// and properties of the machine. The only file here that reads process.env.

import { availableParallelism } from 'node:os'
import { formatEnvProblems, fromStreamerEnv, nearestName, relayEnv, streamerEnv, variableNames } from '@nestri/protocol'
import type {
  EmulatorAnswer,
  EmulatorCommand,
  Environment,
  GameFrame,
  GpuVerdict,
  StreamSettings,
  StreamStats,
} from '@nestri/protocol'
import { EXIT_CONFIG, ExitError } from '@nestri/runtime'
import type { LogLevel } from '@nestri/runtime'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { withGbmBackends } from '../gpu/libraries.ts'
import type { NativeGamepads } from '../addon/options.ts'
import type { EncoderProcess, EncoderProcessOptions } from '../encoder/encoder-process.ts'
import type { Audience } from './audience.ts'
import type { SoftwareMode } from './hardware-mode.ts'
import type { SharedScreen } from './shared-screen.ts'

export interface StreamerConfig {
  settings: StreamSettings
  logLevel: LogLevel
  machine: Machine
  /** What draws the desktop, where the room has one of its own; see EncoderInfo. */
  renderer?: string
  rendererReason?: string
  drawing?: GameFrame[]
  direct3d?: string
  /** Why the room's desktop cannot pass its frames on the GPU. */
  zeroCopyObstacle?: string
  /** Where the encoder takes frames directly from the game. */
  directSocket?: string
  /** For the doctor: see `decodeTo` of the session request. */
  decodeTo?: string
  /** For `nestri check`: see `lastFrameTo` of the session request. */
  lastFrameTo?: string
  /** The GPU that was chosen for the room: it encodes, too. */
  gpu?: DrawingGpu
  /** What it did in its trial. */
  verdict?: GpuVerdict | undefined
  /** Present if `settings` are those of the room's hardware mode. */
  softwareMode?: SoftwareMode | undefined
  /** Used in place of `new EncoderProcess`, so that a process may be started before the stream. */
  spawnEncoder?: ((options: EncoderProcessOptions) => EncoderProcess) | undefined
  /** Where players' gamepads are plugged in, for the room's own game. */
  gamepads?: NativeGamepads
  /** The evdev code of the key that opens the emulator's menu, for a gamepad's guide button. */
  menuKey?: number
  /** Size and viewport of the room's own desktop. */
  screen?: SharedScreen
  /** Adds `gameOverloaded` to each second's stats, for the room's own game. */
  withGameLoad?: (stats: StreamStats) => StreamStats
  /** Lets the room's own game run at the rate of a player's screen, while `canFollow` is true. */
  gameClock?: { readonly canFollow: boolean; follow: (screen: { refreshNs: number; laterUs: number }) => void }
  /** Called each time that a relay admits the room. */
  onAdmitted?: () => void
  onAudience?: (audience: Audience) => void
  /** Carries out a player's request for the emulator's controls. */
  onEmulatorRequest?: (command: EmulatorCommand, answer: (result: Omit<EmulatorAnswer, 'type' | 'id'>) => void) => void
  /** Gives the room's own X server a keyboard layout, before the encoder is told. Never rejects. */
  setDesktopLayout?: ((name: string) => Promise<void>) | undefined
  /** Environment of the encoder process: ours without what it needs not know. */
  encoderEnv: Readonly<Record<string, string>>
}

/** What the streamer takes from where it runs. */
export interface Machine {
  /** Processor cores that may be used. */
  cores: number
  /** Address of the sound server, or empty for the default one. */
  pulseServer: string
}

export type CommandLine =
  | { kind: 'run'; config: StreamerConfig }
  | { kind: 'help' }
  | { kind: 'capabilities'; json: boolean; config: StreamerConfig }

/**
 * The command line and environment of this process.
 * @throws {ExitError} 78 with all problems, one per line
 */
export function readCommandLine(): CommandLine {
  return makeCommandLine(process.argv.slice(2), withGbmBackends(process.env), availableParallelism())
}

/** What this machine can do is asked without a relay, and with the environment as it is. */
export function capabilitiesConfig(): StreamerConfig {
  return makeConfig({ ...WITHOUT_RELAY, ...withGbmBackends(process.env) }, availableParallelism())
}

/** The variables that settings require, for programs that dial no relay. */
export const WITHOUT_RELAY: Environment = { RELAY_URL: 'ws://none', NESTRI_ROOM: 'none', NESTRI_AUTH: 'open' }

/**
 * What `args` and `env` mean. Flags win over variables. Pure.
 * @throws {ExitError} 78 with all problems, one per line
 */
export function makeCommandLine(args: readonly string[], env: Environment, cores: number): CommandLine {
  if (args.includes('--help') || args.includes('-h')) return { kind: 'help' }
  const switches = new Set(['--capabilities', '--json'])
  const overrides = readFlags(args.filter((arg) => !switches.has(arg)))
  if (args.includes('--capabilities')) {
    const config = makeConfig({ ...WITHOUT_RELAY, ...env, ...overrides }, cores)
    return { kind: 'capabilities', json: args.includes('--json'), config }
  }
  return { kind: 'run', config: makeConfig({ ...env, ...overrides }, cores) }
}

/** What a streamer with this environment does. @throws {ExitError} 78 with all problems */
export function makeConfig(env: Environment, cores: number): StreamerConfig {
  const { settings, problems } = fromStreamerEnv(env)
  if (problems.length > 0) throw new ExitError(EXIT_CONFIG, formatEnvProblems(problems))
  return {
    settings,
    logLevel: settings.debug || settings.verbose ? 'debug' : 'info',
    machine: { cores, pulseServer: env['PULSE_SERVER'] ?? '' },
    encoderEnv: encoderEnvOf(env),
  }
}

/** Variables of ours carry tokens and say nothing to libraries. */
function encoderEnvOf(env: Environment): Record<string, string> {
  const ours = new Set([...variableNames(streamerEnv), ...variableNames(relayEnv)])
  const entries = Object.entries(env).flatMap(([name, value]) =>
    value === undefined || name.startsWith('NESTRI_') || (ours.has(name) && name !== 'DISPLAY')
      ? []
      : [[name, value] as const],
  )
  // Found by whoever looks for what a run has left behind.
  const runId = env['NESTRI_RUN_ID']
  const drivers = {
    // CUDA would count from the fastest GPU, and we go by their addresses.
    CUDA_DEVICE_ORDER: 'PCI_BUS_ID',
    // GStreamer's OpenGL would look for a display, and what it draws is seen by nobody.
    GST_GL_PLATFORM: 'egl',
    GST_GL_WINDOW: 'surfaceless',
  }
  // Mesa has no other switch for the low-latency mode of AMD's encoders.
  const amd = { AMD_DEBUG: [env['AMD_DEBUG'], 'lowlatencyenc'].filter(Boolean).join(',') }
  return {
    ...drivers,
    ...Object.fromEntries(entries),
    ...amd,
    ...(runId === undefined ? {} : { NESTRI_RUN_ID: runId }),
  }
}

/** `--video-bitrate 4000` and `--video-bitrate=4000` are VIDEO_BITRATE; NESTRI_ is left out of flags. */
function readFlags(args: readonly string[]): Record<string, string> {
  const names = new Map(Object.values(streamerEnv).map(({ name }) => [flagOf(name), name]))
  const values: Record<string, string> = {}
  const problems: string[] = []
  for (let i = 0; i < args.length; i++) {
    const [flag = '', ...rest] = (args[i] ?? '').split('=')
    const name = names.get(flag)
    const value = rest.length > 0 ? rest.join('=') : args[++i]
    if (name === undefined) {
      const nearest = nearestName(flag, [...names.keys()])
      problems.push(`${flag} is not a flag${nearest === undefined ? '' : `; did you mean ${nearest}?`} See --help.`)
    } else if (value === undefined) {
      problems.push(`${flag} needs a value`)
    } else {
      values[name] = value
    }
  }
  if (problems.length > 0) throw new ExitError(EXIT_CONFIG, problems.join('\n'))
  return values
}

function flagOf(name: string): string {
  return `--${name
    .replace(/^NESTRI_/, '')
    .toLowerCase()
    .replaceAll('_', '-')}`
}

/** What `--help` prints: every variable with its flag, values and default. */
export function helpText(): string {
  const lines = Object.values(streamerEnv).flatMap(({ name, description, expected, unit, secret, ...variable }) => {
    const value = variable.format(variable.default as never)
    const byDefault = value === '' || secret === true ? '' : `, default ${value}${unit === undefined ? '' : ` ${unit}`}`
    return [`  ${flagOf(name)}  (${name})`, `      ${description} Expected: ${expected}${byDefault}.`]
  })
  return [
    "Captures and encodes a room's desktop and publishes it to a relay.",
    '',
    'node --conditions=source streamer/src/main.ts [FLAG VALUE ...]',
    '',
    '  --capabilities [--json]',
    '      Tries every known encoder with the given video settings, prints what works and why the rest does not, and ends.',
    '  --help',
    '      Prints this.',
    '',
    'Each flag may be given as the variable in brackets instead; flags win.',
    '',
    ...lines,
    '',
  ].join('\n')
}
