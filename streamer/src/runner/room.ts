// SPDX-License-Identifier: Apache-2.0
// Prepares one room's steps (desktop, sound server, streamer and game) and hands them to the supervisor. Their
// processes share a private folder and a *mark*: a prefix of NESTRI_RUN_ID by which they can be found and killed.

import { randomBytes } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { sessionIn } from '@nestri/homes'
import { gamepadBindings, IGNORED_STREAMER_NAMES } from '@nestri/protocol'
import type { Environment, StreamSettings } from '@nestri/protocol'
import { standardOutput, untilAborted } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { withoutRescan } from '../encoder/encoder-registry.ts'
import { makeConfig } from '../stream/config.ts'
import type { StreamerConfig } from '../stream/config.ts'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { withDriverEnv } from '../gpu/game-drivers.ts'
import { hasMicrophone, sessionRequest } from '../stream/session-request.ts'
import { SharedScreen } from '../stream/shared-screen.ts'
import type { StreamStatus } from '../stream/stream-host.ts'
import { audioStep, chooseSoundServer } from './audio.ts'
import { killLeftovers, killMarked, noteDisplay, startReaper } from './game/reaper.ts'
import type { RunnerConfig } from './config.ts'
import { desktopStep, expectedOffers } from './desktop/desktop.ts'
import { requireSockets } from './desktop/display-files.ts'
import { wineModeReader } from './desktop/wine-modes.ts'
import type { EarlyEncoder } from './early-encoder.ts'
import { EmulatorClock } from './emulator/emulator-clock.ts'
import { EmulatorRequests } from './emulator/emulator-requests.ts'
import { gameEnv, hostEnv, serviceEnv } from './environments.ts'
import type { Mark } from './environments.ts'
import { FrameLimiter } from './game/frame-limiter.ts'
import type { GameHealthTracker } from './game/game-health.ts'
import { GameLoad } from './game/game-load.ts'
import { GameLog } from './game/game-log.ts'
import { GamePauser } from './game/game-pauser.ts'
import { GameReporter } from './game/game-reporter.ts'
import { openGamepads, wantsKernelGamepads, withGamepads } from './game/gamepads.ts'
import type { Gamepads } from './game/gamepads.ts'
import { startGamepadServer } from './game/gamepad-server.ts'
import type { GamepadServer } from './game/gamepad-server.ts'
import { gameGraceMs, gameStep } from './game/game.ts'
import type { GameOptions } from './game/game.ts'
import { serveMirror } from './game/mirror-server.ts'
import type { MirrorServer } from './game/mirror-server.ts'
import { examineCard } from './gpu-verdict.ts'
import type { Examined } from './gpu-verdict.ts'
import { takeHome } from './home/room-home.ts'
import { gameStart } from './home/working-directory.ts'
import { prepareLaunch } from './launcher/launcher.ts'
import type { Launch } from './launcher/launcher.ts'
import { retroArchMenuKey } from './launcher/retroarch/input.ts'
import { roomRules } from './steps/plan.ts'
import type { RoomParts } from './steps/plan.ts'
import { makePrivateFolder } from './private-folder.ts'
import { chooseDesktop, drawingOf, existingDesktop, givenOffers, ownLayoutSwitcher } from './room-desktop.ts'
import type { Drawing } from './room-desktop.ts'
import { withoutRepeatedReady } from './steps/step-change.ts'
import type { StepChange } from './steps/step-change.ts'
import { requirePrograms } from './steps/step.ts'
import type { Offers, Step } from './steps/step.ts'
import { streamStep } from './stream-step.ts'
import type { Stream } from './stream-step.ts'
import { Supervisor } from './steps/supervisor.ts'
import { prepareWindows } from './windows/launch.ts'
import type { WindowsLaunch } from './windows/launch.ts'
import { requireFreePrefix } from './windows/wine-prefix.ts'

const MAX_RUN_ID_CHARS = 40
const MARK_RANDOM_BYTES = 6

export interface RoomOptions extends RunnerConfig {
  /** Creates the streamer, which captures the desktop and sends it to the relay. */
  openStream: OpenStream
  /** Starts the encoder process ahead of the streamer. Undefined if the streamer needs none. */
  encoder?: EarlyEncoder | undefined
  onChange: (change: StepChange) => void
  /** Follows the game's health. */
  tracker: GameHealthTracker
  /** Whether to ignore the verdict of a GPU trial that this pod has already run. `--try-room` sets it. */
  repeatsTrial?: boolean
}

export type OpenStream = (config: StreamerConfig, onStatus: (status: StreamStatus) => void) => Stream

/** Runs a room until `signal` aborts or, with `onExit: end`, its game quits. Rejects if the room fails for good. */
export async function runRoom(options: RoomOptions, { signal, stack, log }: App): Promise<void> {
  const { settings, env, temporary } = options
  for (const line of ignoredNames(env)) log.warn(line)
  const reporter = new GameReporter(options.tracker)
  const report = withoutRepeatedReady(options.onChange)
  const onChange = (change: StepChange): void => {
    reporter.onChange(change)
    report(change)
  }
  const parts = partsOf(settings)
  const given = await givenOffers(settings, env)
  const path = serviceEnv(env, { runId: '', folder: '' }, '')['PATH'] ?? ''
  const runId = settings.runId === '' ? 'nestri-room' : settings.runId.slice(0, MAX_RUN_ID_CHARS)
  // Kill what an earlier runner with this run ID left behind, unless it is the default ID, which other rooms share.
  if (settings.runId !== '') await killLeftovers(`${runId}-`, path)
  const markId = `${runId}-${randomBytes(MARK_RANDOM_BYTES).toString('hex')}`
  const onLowSpace = reporter.onLowSpace.bind(reporter)
  // Lock the home first, so that it is unlocked only after everything else has stopped.
  const home = stack.use(await takeHome({ settings, env, mark: markId, path, signal, onChange, onLowSpace, log }))
  // The launcher hides the runner's own warnings, but shows those of a logger with another name.
  const gpuLog = log.child({ name: 'gpu' })
  const preferredDesktop = parts.desktop ? await chooseDesktop(settings, env, gpuLog) : { kinds: [], reason: '' }
  const folder = stack.use(await makePrivateFolder(settings.runDir, temporary))
  const mark: Mark = { runId: markId, folder: folder.path }
  if (parts.desktop) requireSockets()
  // The reaper cleans up if the runner is killed. It must start before the GPU trial, which already starts desktops.
  stack.use(startReaper(mark.runId, folder.path, path))
  const room = {
    ...options,
    ...(await examineCard(options, { chosen: preferredDesktop, mark, onChange, signal, log: gpuLog })),
  }
  const { encoderEnv } = streamConfig({ ...room, env: { ...room.env, ...home.env } }, mark, {
    ...given,
    ...expectedOffers(room.chosen.kinds, mark.folder),
  })
  stack
    .use(options.encoder)
    ?.start({ env: encoderEnv, log: log.child({ name: 'streamer', room: settings.room, epoch: settings.epoch }) })
  const gamepads = stack.use(openGamepads(folder.path))
  const limiter = stack.use(parts.desktop ? FrameLimiter.open(gamepads) : undefined)
  const mirror = stack.use(home.mirror && (await serveMirror(home.mirror, gamepads)))
  const withDevices = { ...room, gamepads, limiter, mirror, homeLost: home.lost }
  const launch = parts.game ? stack.use(await prepareGameLaunch(withDevices, mark, log)) : undefined
  const withLaunch = { ...withDevices, env: { ...room.env, ...home.env }, onChange, launch }
  const windows = stack.use(await prepareWindowsGame(withLaunch, mark, signal))
  const startGame = (): void => supervisor.open('admission')
  const allSteps = makeSteps({ ...withLaunch, windows, startGame }, reporter, mark, log)
  const steps = allSteps.filter(({ id }) => id === 'streamer' || parts[id])
  requirePrograms(steps)
  if (windows === undefined) await requireFreePrefix(settings.launchCommand, gameEnv(env, mark, {}), signal)
  stack.defer(async () => await killMarked(mark.runId, path))
  const gamepadServer = stack.use(serveGamepads(gamepads, options, mark, log))
  const supervisor: Supervisor = stack.use(
    new Supervisor({ rules: roomRules(parts, settings.onExit), steps, given, onChange, log }),
  )
  supervisor.start()
  void Promise.resolve(gamepadServer?.started).then(() => supervisor.open('gamepads'))
  await Promise.race([supervisor.ended, untilAborted(signal), untilAborted(home.unusable)])
  home.unusable.throwIfAborted()
}

function streamConfig({ env, ofCard }: Examined, mark: Mark, offers: Offers): StreamerConfig {
  const config = makeConfig(hostEnv(env, mark, offers), availableParallelism())
  const needsNoDriver = config.settings.gpuMode === 'none' || ofCard.verdict?.withoutEncoder !== undefined
  return needsNoDriver ? { ...config, encoderEnv: withoutRescan(config.encoderEnv) } : config
}

function serveGamepads(
  { ofStream, folder, reason }: Gamepads,
  { settings, env }: RunnerConfig,
  mark: Mark,
  runnerLog: App['log'],
): GamepadServer | undefined {
  // The launcher hides the runner's own warnings, but shows those of a logger with another name.
  const log = runnerLog.child({ name: 'gamepads' })
  if (reason !== '') log.warn(`players cannot use gamepads: ${reason}`)
  const byKernel = wantsKernelGamepads(settings, env)
  const { game } = partsOf(settings)
  // If the runner starts no game, only kernel gamepads work, because no other program preloads our gamepad code.
  if (ofStream.gamepads === undefined || !(game || byKernel)) return undefined
  const hasUnmappedSeat = gamepadBindings(settings.gamepadMapping).some((bindings) => bindings.length === 0)
  return startGamepadServer({
    ...ofStream.gamepads,
    folder,
    atStart: game && hasUnmappedSeat ? settings.gamepads : 0,
    byKernel,
    // The name is `pads` because marks match by prefix: `gamepads` would count as one of the game's processes.
    env: serviceEnv(env, mark, 'pads'),
    log,
  })
}

async function prepareGameLaunch(
  { settings, env, gamepads, limiter, chosen, homeLost }: Omit<StepOptions, 'launch' | 'windows' | 'startGame'>,
  mark: Mark,
  runnerLog: App['log'],
): Promise<Launch> {
  // The logger gets its own name, so that the launcher shows its warnings.
  const log = runnerLog.child({ name: settings.flavor })
  return await prepareLaunch({
    settings,
    gameEnv: gameEnv(env, mark, {}),
    serviceEnv: serviceEnv(env, mark, 'bus'),
    gamepadEnv: limiter?.flatpakEnv(gamepads.env) ?? gamepads.env,
    folder: mark.folder,
    gpu: chosen.gpu,
    homeLost,
    warn: (message) => log.warn(message),
  })
}

async function prepareWindowsGame(
  { settings, env, chosen, homeLost }: Pick<StepOptions, 'settings' | 'env' | 'chosen' | 'homeLost'>,
  mark: Mark,
  signal: AbortSignal,
): Promise<WindowsLaunch | undefined> {
  const { flavor, launchCommand: command, workingDirectory } = settings
  if (flavor !== 'windows' || !partsOf(settings).game) return undefined
  const baseEnv = gameEnv(env, mark, {})
  const gameFolder = workingDirectory && (gameStart('', workingDirectory, baseEnv['HOME'] ?? '').cwd ?? '')
  const { game, prefix } = sessionIn(env) ?? {}
  return await prepareWindows({
    command,
    gameFolder,
    game,
    prefixName: prefix,
    env: baseEnv,
    desktop: chosen.kinds[0],
    signal,
    homeLost,
  })
}

/** Returns a warning for each variable in `env` that an earlier streamer read and this one ignores. */
export function ignoredNames(env: Environment): string[] {
  return IGNORED_STREAMER_NAMES.filter((name) => (env[name] ?? '') !== '').map(
    (name) => `${name} has no effect here; docs/configuration.md lists the variables that have one`,
  )
}

/** Returns which of desktop, sound server and game the runner must start for these settings. */
export function partsOf(settings: StreamSettings): RoomParts {
  const { capture, launchCommand, audioCaptureMethod } = settings
  return {
    desktop: capture !== 'test' && existingDesktop(settings) === undefined,
    audio: audioCaptureMethod !== 'none',
    game: capture !== 'test' && launchCommand.length > 0,
  }
}

/** The streamer's settings that depend on the renderer and the GPU, as far as those are known yet. */
function desktopConfig(screen: SharedScreen, drawing?: Drawing, gpu?: DrawingGpu): Partial<StreamerConfig> {
  return { ...(drawing === undefined ? {} : { ...drawing, screen }), ...(gpu === undefined ? {} : { gpu }) }
}

function gameConfig(options: StepOptions, mark: Mark, drawing?: Drawing): Partial<StreamerConfig> {
  const { settings, env, windows, limiter } = options
  if (!partsOf(settings).game) return {}
  const load = new GameLoad(gameEnv(env, mark, {})['NESTRI_RUN_ID'] ?? 'none', drawing?.renderer !== 'software')
  const menuKey = retroArchMenuKey(settings.launchCommand, settings.flavor)
  return {
    withGameLoad: (stats) => load.addTo(limiter?.addTo(stats) ?? stats),
    ...(limiter && Boolean(drawing?.directApis.length) && { directSocket: limiter.directSocket }),
    ...(menuKey !== undefined && { menuKey }),
    ...(windows && { direct3d: windows.direct3d }),
  }
}

interface StepOptions extends RoomOptions, Examined {
  gamepads: Gamepads
  limiter: FrameLimiter | undefined
  mirror: MirrorServer | undefined
  launch: Launch | undefined
  windows: WindowsLaunch | undefined
  homeLost: AbortSignal
  /** Opens the `admission` gate, so that the game starts once its desktop and sound server are ready. */
  startGame: () => void
}

function completeGameEnv(
  baseEnv: Offers,
  { settings, gamepads, limiter, mirror, launch, windows }: StepOptions,
  drawing?: Drawing,
): Offers {
  const withDevices = withGamepads(withDriverEnv(windows?.env(baseEnv) ?? baseEnv, drawing?.driverEnv), gamepads)
  const game = mirror?.env(withDevices) ?? withDevices
  const drawn = { isDrawnByCpu: drawing?.renderer === 'software', directApis: drawing?.directApis ?? [] }
  return launch?.env(limiter?.env(game, settings, drawn) ?? game) ?? {}
}

function gameOptions(
  { settings, launch, windows, homeLost, onChange }: StepOptions,
  reporter: GameReporter,
): Omit<GameOptions, 'env' | 'log'> {
  return {
    command: launch?.command ?? [],
    flavor: settings.flavor,
    wrapper: windows?.wrapper,
    beforeStart: () => reporter.onResume(launch?.beforeStart()),
    hasCheckpoints: launch?.hasCheckpoints === true,
    workingDirectory: partsOf(settings).game ? settings.workingDirectory : '',
    endsRoom: settings.onExit === 'end',
    graceMs: gameGraceMs(settings.graceSeconds),
    isBorrowed: existingDesktop(settings) !== undefined,
    kill: homeLost,
    onChange,
    onWindowCheck: reporter.onWindowCheck.bind(reporter),
    gameLog: settings.logGameOutput ? new GameLog(standardOutput.write) : undefined,
  }
}

/** The objects that the streamer's step shares with the other steps. */
interface SharedParts {
  reporter: GameReporter
  pauser: GamePauser | undefined
  emulatorRequests: EmulatorRequests
  gameClock: EmulatorClock
  screen: SharedScreen
  /** Returns how the desktop renders. Undefined until the desktop is ready. */
  drawing: () => Drawing | undefined
}

function roomStreamStep(options: StepOptions, shared: SharedParts, mark: Mark, log: App['log']): Step {
  const { settings, env, openStream, encoder, chosen, gamepads, onChange } = options
  const { reporter, pauser, emulatorRequests, gameClock, screen, drawing } = shared
  let isFirstOpen = true
  return streamStep({
    open: (offers, onStatus) => {
      const config = streamConfig(options, mark, offers)
      // Called only to validate: it throws for impossible settings before the streamer starts.
      sessionRequest(config.settings, config.machine)
      config.onAudience = (audience) => {
        pauser?.setAudience(audience)
        reporter.onAudience(audience)
        emulatorRequests.setAudience(audience)
      }
      config.onEmulatorRequest = emulatorRequests.take.bind(emulatorRequests)
      config.spawnEncoder = encoder && ((wanted) => encoder.take(wanted))
      // Start the game as soon as the relay admits the runner, but only if the encoder may fall back. Otherwise the
      // room can still fail for lack of an encoder, so `onState` starts the game at the first video.
      if (settings.encoderFallback === 'allow') config.onAdmitted = options.startGame
      config.setDesktopLayout = ownLayoutSwitcher(
        settings,
        { ...serviceEnv(env, mark, 'desktop'), ...offers },
        log,
        isFirstOpen,
      )
      isFirstOpen = false
      const roomConfig = { ...desktopConfig(screen, drawing(), chosen.gpu), ...gameConfig(options, mark, drawing()) }
      return openStream({ ...config, ...gamepads.ofStream, ...options.ofCard, ...roomConfig, gameClock }, onStatus)
    },
    onState: (state, reason) => {
      if (state === 'connecting') {
        onChange({ step: 'streamer', state: 'starting', reason: reason === '' ? state : `${state}: ${reason}` })
      }
      if (state !== 'streaming') return
      onChange({ step: 'streamer', state: 'ready', reason: state })
      pauser?.setHeld(false)
      options.startGame()
    },
    onStarted: (stream) => reporter.onStream(stream.reportGame.bind(stream)),
  })
}

function makeSteps(options: StepOptions, reporter: GameReporter, mark: Mark, log: App['log']): Step[] {
  const { settings, env, chosen } = options
  let drawing: Drawing | undefined
  const screen = new SharedScreen(settings.resolution)
  const hasStayedUp = (): boolean => options.tracker.health.state === 'running'
  const pauser = settings.pauseWithoutPlayers
    ? new GamePauser(reporter.onPaused.bind(reporter), hasStayedUp)
    : undefined
  pauser?.setHeld(true)
  const controls = { pauser, emulatorRequests: new EmulatorRequests(), gameClock: new EmulatorClock() }
  if (options.launch?.hasCheckpoints === true) reporter.offerControls()
  return [
    desktopStep(chosen.kinds, {
      ...settings,
      needsNoOpenGl: options.launch?.needsNoOpenGl === true,
      screen,
      folder: mark.folder,
      env: serviceEnv(env, mark, 'desktop'),
      onDisplay: (number) => noteDisplay(mark.folder, number),
      onRenderer: (name, reason, kind) => {
        drawing = drawingOf(chosen, name, reason, kind)
        // This is only for the log. The launcher shows users the same reason from the encoder's status.
        if (drawing.rendererReason !== undefined) log.warn(`the CPU draws the game: ${drawing.rendererReason}`)
      },
      log,
    }),
    audioStep({
      method: chooseSoundServer(settings, serviceEnv(env, mark, 'audio')['PATH'] ?? '', log),
      channels: settings.audioChannels,
      microphone: hasMicrophone(settings),
      folder: mark.folder,
      env: serviceEnv(env, mark, 'audio'),
      log,
    }),
    roomStreamStep(options, { ...controls, reporter, screen, drawing: () => drawing }, mark, log),
    gameStep({
      ...gameOptions(options, reporter),
      env: (offers) => completeGameEnv(gameEnv(env, mark, offers), options, drawing),
      takeStderr: options.windows && wineModeReader((size) => screen.onGameMode?.(size)),
      ...controls,
      log,
    }),
  ]
}
