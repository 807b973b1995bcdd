// SPDX-License-Identifier: Apache-2.0
// Prepares a room for a game launcher before it starts. Steam, Heroic, Lutris and any game with `allowSandbox` get the same:
// a check of the sandbox and of the machine's limits, the room's folders inside the sandbox, and a bus.

import { basename } from 'node:path'
import { GAME_LAUNCHERS, NestriError } from '@nestri/protocol'
import type { GameResume, StreamSettings } from '@nestri/protocol'
import { isContainer, messageOf } from '@nestri/runtime'
import { no32BitDriver } from '../../doctor/findings.ts'
import { limitFindings, readLimits } from '../../doctor/launcher-limits.ts'
import { has32BitDriver } from '../../gpu/libraries.ts'
import type { DrawingGpu } from '../../gpu/choose-gpu.ts'
import { hasStatesLibrary, STATES_LIBRARY, withStatesLibrary } from '../../system/gamepad-library.ts'
import { probeSandbox } from '../../system/sandbox-probe.ts'
import { gameStart } from '../home/working-directory.ts'
import { startBus } from './bus.ts'
import { appIndex, withFlatpakGamepads } from './flatpak.ts'
import { runs } from './game-video.ts'
import { provideLocales } from './locale.ts'
import { linkBios } from './retroarch/bios.ts'
import { RetroArchConfig } from './retroarch/config-file.ts'
import { adoptDiscSave } from './retroarch/discs.ts'
import { flatpakRetroArchConfig, prepareFlatpakRetroArch } from './retroarch/flatpak.ts'
import { plugInMultitap } from './retroarch/multitap.ts'
import { prepareRetroArch, saveBeforePauses } from './retroarch/retroarch.ts'
import { romOfCommand } from './retroarch/roms.ts'
import { separateSaves } from './retroarch/saves.ts'
import { withPlainSheets } from './retroarch/sheets.ts'
import { dropStaleStates, hasAutomaticStates } from './retroarch/states.ts'
import { pacingOnlyEnv, timingEnv, wantsToFollowScreen } from './retroarch/timing.ts'
import { needsNoOpenGl } from './retroarch/video.ts'
import { sharedFolders, withSharedFolders } from './shared-folders.ts'
import { acceptSteamLicense, requireNoOtherSteam } from './steam.ts'

type Variables = Readonly<Record<string, string>>

export interface LauncherOptions {
  settings: Pick<
    StreamSettings,
    | 'flavor'
    | 'launchCommand'
    | 'allowSandbox'
    | 'acceptSteamLicense'
    | 'libraryFolder'
    | 'pauseWithoutPlayers'
    | 'workingDirectory'
  > &
    Partial<Pick<StreamSettings, 'seats' | 'onExit' | 'audioCaptureMethod'>>
  /** Environment of the game, without desktop and sound. */
  gameEnv: Variables
  /** Environment of the bus. */
  serviceEnv: Variables
  /** The variables that show the room's gamepads to a game. */
  gamepadEnv: Variables
  /** The run's private folder. */
  folder: string
  /** The GPU that draws the room. */
  gpu: Pick<DrawingGpu, 'vendor'> | undefined
  /** Once it aborts, another runner may use the home. */
  homeLost?: AbortSignal
  /** Told of what lets the launcher start but may break its games. */
  warn: (message: string) => void
}

/** How the game is started. Disposing of it stops the bus, and unplugs a multitap. */
export interface Launch extends AsyncDisposable {
  command: readonly string[]
  /** Call it before each start of the game, also after a crash. It returns what the player has to know, if anything. */
  beforeStart: () => GameResume | undefined
  /** Whether the game's environment has the library that writes checkpoints. */
  hasCheckpoints: boolean
  /** Whether the game cannot come to use OpenGL in this room, provided that the CPU draws it. */
  needsNoOpenGl?: boolean
  /** Completes the game's environment. */
  env: (game: Variables) => Variables
}

type FlavorLaunch = Omit<Launch, typeof Symbol.asyncDispose>

/**
 * Prepares what the room's game needs; for other games than launchers, Flatpaks and RetroArch that is its locale.
 * @throws {NestriError} ERR_SANDBOX, ERR_STEAM_RUNNING or ERR_WORKING_DIRECTORY
 */
export async function prepareLaunch(options: LauncherOptions): Promise<Launch> {
  const { settings, gameEnv, gamepadEnv, folder, warn } = options
  const { flavor, launchCommand, libraryFolder } = settings
  const home = gameEnv['HOME'] ?? ''
  const program = basename(launchCommand[0] ?? '')
  const gameFolder =
    settings.workingDirectory === '' ? '' : (gameStart(program, settings.workingDirectory, home).cwd ?? '')
  const ofFlavor: FlavorLaunch =
    flavor === 'retroarch'
      ? await retroArchLaunch(options, gameFolder)
      : { command: launchCommand, beforeStart: () => undefined, hasCheckpoints: false, env: withPacing(options) }
  const locales = await orWarn(warn, 'the game may not get its language', () => provideLocales(gameEnv, folder))
  const env = (game: Variables): Variables => ofFlavor.env({ ...game, ...locales })
  await orWarn(warn, 'RetroArch may ignore gamepads', () => prepareFlatpakRetroArch(launchCommand, home))
  const { command: fitted, unplug } = await fitToRom(options, ofFlavor.command, gameFolder || home)
  const command = withFlatpakGamepads(fitted, gamepadEnv)
  if (!settings.allowSandbox && ![flavor, program].some((name) => GAME_LAUNCHERS.includes(name))) {
    return { ...ofFlavor, command, env, [Symbol.asyncDispose]: unplug }
  }
  if (flavor === 'steam' || program === 'steam') requireNoOtherSteam(home)
  const hasSandbox = await checkSandbox(options, settings.allowSandbox || program === 'steam')
  warnOfLimits(options, home)
  const shared = sharedFolders(gamepadEnv, [libraryFolder, gameFolder])
  const wrappers = settings.acceptSteamLicense
    ? await orWarn(warn, "Steam's installer will ask", () => acceptSteamLicense(folder, gameEnv['PATH'] ?? ''))
    : undefined
  const bus =
    'DBUS_SESSION_BUS_ADDRESS' in gameEnv
      ? undefined
      : await orWarn(warn, 'the game has no D-Bus', async () => await startBus(folder, options.serviceEnv))
  return {
    ...ofFlavor,
    command: program === 'heroic' ? electronCommand(command, hasSandbox) : command,
    env: (game) => ({
      ...bus?.env,
      ...withSharedFolders(env(game), shared),
      ...(wrappers !== undefined && { PATH: `${wrappers}:${game['PATH'] ?? ''}` }),
    }),
    [Symbol.asyncDispose]: async () => {
      await unplug()
      await bus?.[Symbol.asyncDispose]()
    },
  }
}

async function retroArchLaunch(options: LauncherOptions, gameFolder: string): Promise<FlavorLaunch> {
  const { settings, gameEnv: env, gamepadEnv, warn } = options
  const { launchCommand: command, libraryFolder } = settings
  const [romFolder, cwd] = [gameFolder || libraryFolder, gameFolder || (env['HOME'] ?? '')]
  await orWarn(warn, 'RetroArch may ignore gamepads', () => prepareRetroArch(env, romFolder, command))
  if (settings.pauseWithoutPlayers)
    await orWarn(warn, 'RetroArch may hold a save back during a pause', () => saveBeforePauses(env))
  await orWarn(warn, 'RetroArch may miss its BIOS files', () => linkBios(env))
  const consequence = 'RetroArch may miss older saves, or mix up those of ROMs with the same name'
  let isRomChanged = false
  const saves = { env, command, cwd, romFolder, onChangedRom: () => void (isRomChanged = true) }
  const sorted = (await orWarn(warn, consequence, () => separateSaves(saves))) ?? command
  await orWarn(warn, 'RetroArch may miss the save of a single disc', () => adoptDiscSave(env, command, sorted))
  const hasStates = await orWarn(warn, 'a crash may lose progress', () => hasAutomaticStates(env, command))
  const hasCheckpoints = hasStates === true && canLoadStatesLibrary(gamepadEnv)
  if (hasStates && !hasCheckpoints)
    warn(`a crash may lose progress: ${STATES_LIBRARY} is not built, or cannot be loaded`)
  const playsByAlsa = settings.audioCaptureMethod === 'alsa'
  const timing = await orWarn(warn, 'the game has no run-ahead', () => timingEnv(env, command, playsByAlsa))
  const beforeStart = (): GameResume | undefined => {
    const resume = dropStaleStates(env, warn, romOfCommand(sorted, cwd))
    if (!isRomChanged) return resume
    isRomChanged = false
    return { cause: 'changed-rom' }
  }
  return {
    command: sorted,
    beforeStart,
    hasCheckpoints,
    // A game that restarts in its room may do so with a video driver that the player has chosen meanwhile.
    needsNoOpenGl: settings.onExit === 'end' && needsNoOpenGl(env, command),
    env: hasCheckpoints ? (game) => withStatesLibrary({ ...game, ...timing }, gamepadEnv) : withPacing(options),
  }
}

/** Gives a RetroArch without checkpoints the states library, only to pace its frames. Other games stay as they are. */
function withPacing({ settings, gameEnv, gamepadEnv }: LauncherOptions): Launch['env'] {
  const isWanted = runs(settings.launchCommand, 'retroarch') && wantsToFollowScreen(gameEnv)
  if (!isWanted || !canLoadStatesLibrary(gamepadEnv)) return (game) => game
  const pacing = pacingOnlyEnv(gameEnv, settings.audioCaptureMethod === 'alsa')
  return (game) => withStatesLibrary({ ...game, ...pacing }, gamepadEnv)
}

/** Our libraries are installed together with that of the gamepads. */
function canLoadStatesLibrary(gamepadEnv: Variables): boolean {
  return 'LD_PRELOAD' in gamepadEnv && hasStatesLibrary()
}

/** Gives RetroArch or its Flatpak sheets that it can read, and a multitap for the room's seats. */
async function fitToRom(
  { settings: { flavor, launchCommand, seats = 1 }, gameEnv, homeLost, warn }: LauncherOptions,
  command: readonly string[],
  cwd: string,
): Promise<{ command: readonly string[]; unplug: () => Promise<void> }> {
  const app = appIndex(command)
  const config = await orWarn(warn, "RetroArch's settings cannot be read", () =>
    app === undefined && flavor === 'retroarch'
      ? new RetroArchConfig(gameEnv)
      : flatpakRetroArchConfig(command, gameEnv['HOME'] ?? ''),
  )
  if (config === undefined) return { command, unplug: async () => undefined }
  // The words after a Flatpak's name are RetroArch's own.
  const native = (words: readonly string[]): readonly string[] =>
    app === undefined ? words : ['retroarch', ...words.slice(app + 1)]
  const plain =
    (await orWarn(warn, 'the core may refuse its playlist or cue sheet', () =>
      withPlainSheets(config, native(launchCommand), native(command), cwd),
    )) ?? native(command)
  const multitap = await orWarn(warn, 'only two seats may control a player', () =>
    plugInMultitap({ config, command: plain, cwd, seats, warn }),
  )
  const fitted = multitap?.command ?? plain
  return {
    command: app === undefined ? fitted : [...command.slice(0, app + 1), ...fitted.slice(1)],
    unplug: async () => {
      if (homeLost?.aborted !== true) await orWarn(warn, 'the multitap stays plugged in', () => multitap?.unplug())
    },
  }
}

/** Heroic and Lutris run native and Wine games without a sandbox, so they start unless the room has asked for one. */
async function checkSandbox({ gameEnv, warn }: LauncherOptions, isRequired: boolean): Promise<boolean> {
  const problem = await probeSandbox(gameEnv)
  if (problem === undefined) return true
  const { detail, remedy, isCertain } = problem
  if (isRequired && isCertain) throw new NestriError('ERR_SANDBOX', { detail, remedy })
  warn(`games that use Proton need a sandbox, which is refused here. ${remedy} (${detail})`)
  return false
}

function warnOfLimits({ gameEnv, gpu, warn }: LauncherOptions, home: string): void {
  const inContainer = isContainer(gameEnv)
  const isNvidia = gpu?.vendor === 'nvidia'
  const lacksDriver = gpu !== undefined && process.arch === 'x64' && !has32BitDriver(isNvidia, gameEnv)
  const findings = [
    ...limitFindings(readLimits(home), inContainer),
    ...(lacksDriver ? [no32BitDriver(isNvidia, inContainer)] : []),
  ]
  for (const { problem, remedy } of findings) warn(`${problem}. ${remedy}`)
}

/** Electron ends at once if it cannot create its own sandbox, or if it runs as root with one. */
function electronCommand(command: readonly string[], hasSandbox: boolean): readonly string[] {
  return hasSandbox && process.getuid?.() !== 0 ? command : command.toSpliced(1, 0, '--no-sandbox')
}

/** Runs a preparation that the room can do without. */
async function orWarn<T>(
  warn: LauncherOptions['warn'],
  consequence: string,
  prepare: () => T | Promise<T>,
): Promise<T | undefined> {
  try {
    return await prepare()
  } catch (error) {
    warn(`${consequence}: ${messageOf(error)}`)
    return undefined
  }
}
