// SPDX-License-Identifier: Apache-2.0
// Runs one room: works out which steps it has, gives them a private folder and a mark, and supervises them until the signal
// aborts or the room cannot be.

import { randomBytes } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { sessionIn } from '@nestri/homes'
import { gamepadBindings, IGNORED_STREAMER_NAMES, otherSoundServer, takeSoundServer } from '@nestri/protocol'
import type { Environment, SoundServer, StreamSettings } from '@nestri/protocol'
import { findProgram, standardOutput, untilAborted } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { withoutRescan } from '../encoder/encoder-registry.ts'
import { makeConfig } from '../stream/config.ts'
import type { StreamerConfig } from '../stream/config.ts'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { hasMicrophone, sessionRequest } from '../stream/session-request.ts'
import { SharedScreen } from '../stream/shared-screen.ts'
import type { StreamStatus } from '../stream/stream-host.ts'
import { audioStep } from './audio.ts'
import { killLeftovers, killMarked, noteDisplay, startReaper } from './game/reaper.ts'
import type { RunnerConfig } from './config.ts'
import { desktopStep, expectedOffers } from './desktop/desktop.ts'
import { requireSockets } from './desktop/display-files.ts'
import { wineModeReader } from './desktop/wine-modes.ts'
import type { EarlyEncoder } from './early-encoder.ts'
import { EmulatorRequests } from './emulator/emulator-requests.ts'
import { gameEnv, hostEnv, serviceEnv } from './environments.ts'
import type { Mark } from './environments.ts'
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
import { withDrawingLibrary, withSoftwareDrawing } from './game/software-drawing.ts'
import { examineCard } from './gpu-verdict.ts'
import type { Examined } from './gpu-verdict.ts'
import { takeHome } from './home/room-home.ts'
import { gameStart } from './home/working-directory.ts'
import { prepareLaunch } from './launcher/launcher.ts'
import type { Launch } from './launcher/launcher.ts'
import { retroArchMenuKey } from './launcher/retroarch/input.ts'
import { roomRules } from './steps/plan.ts'
import type { RoomParts, StepId } from './steps/plan.ts'
import { makePrivateFolder } from './private-folder.ts'
import { chooseDesktop, drawingOf, existingDesktop, givenOffers, ownLayoutSwitcher } from './room-desktop.ts'
import type { Drawing } from './room-desktop.ts'
import type { StepChange, StepStatus } from './steps/step-change.ts'
import { requirePrograms } from './steps/step.ts'
import type { Offers, Step } from './steps/step.ts'
import { streamStep } from './stream-step.ts'
import type { Stream } from './stream-step.ts'
import { Supervisor } from './steps/supervisor.ts'
import { prepareWindows } from './windows/launch.ts'
import type { WindowsLaunch } from './windows/launch.ts'
import { requireFreePrefix } from './windows/wine-prefix.ts'

export interface RoomOptions extends RunnerConfig {
  /** Makes what streams a desktop. */
  openStream: OpenStream
  /** For a stream that has an encoder process. */
  encoder?: EarlyEncoder | undefined
  onChange: (change: StepChange) => void
  /** Follows the game's health. */
  tracker: GameHealthTracker
  /** For the doctor, which does not take the verdict of its pod. */
  repeatsTrial?: boolean
}

export type OpenStream = (config: StreamerConfig, onStatus: (status: StreamStatus) => void) => Stream

/** Runs a room until the signal aborts or, with `onExit: end`, its game quits. Rejects with what made it impossible. */
export async function runRoom(options: RoomOptions, { signal, stack, log }: App): Promise<void> {
  const { settings, env, temporary } = options
  for (const line of ignoredNames(env)) log.warn(line)
  const reporter = new GameReporter(options.tracker)
  const report = onceReady(options.onChange)
  const onChange = (change: StepChange): void => {
    reporter.onChange(change)
    report(change)
  }
  const parts = partsOf(settings)
  const given = await givenOffers(settings, env)
  const path = serviceEnv(env, { runId: '', folder: '' }, '')['PATH'] ?? ''
  const runId = settings.runId === '' ? 'nestri-room' : settings.runId.slice(0, 40)
  // Earlier incarnations of this very run; a run without a name cannot know its own.
  if (settings.runId !== '') await killLeftovers(`${runId}-`, path)
  const markId = `${runId}-${randomBytes(6).toString('hex')}`
  // Taken first, so that it is released last.
  const home = stack.use(await takeHome({ settings, env, mark: markId, path, signal, onChange, log }))
  // Named, so that the terminal shows its warnings.
  const gpuLog = log.child({ name: 'gpu' })
  const best = parts.desktop ? await chooseDesktop(settings, env, gpuLog) : { kinds: [], reason: '' }
  const folder = stack.use(await makePrivateFolder(settings.runDir, temporary))
  const mark: Mark = { runId: markId, folder: folder.path }
  if (parts.desktop) requireSockets()
  // Before the card's trial, which starts desktops.
  stack.use(startReaper(mark.runId, folder.path, path))
  const room = { ...options, ...(await examineCard(options, { chosen: best, mark, onChange, signal, log: gpuLog })) }
  const { encoderEnv } = streamConfig({ ...room.env, ...home.env }, mark, {
    ...given,
    ...expectedOffers(room.chosen.kinds, mark.folder),
  })
  stack
    .use(options.encoder)
    ?.start({ env: encoderEnv, log: log.child({ name: 'streamer', room: settings.room, epoch: settings.epoch }) })
  const gamepads = stack.use(openGamepads(folder.path))
  const opened = { ...room, gamepads, homeLost: home.lost }
  const launch = parts.game ? stack.use(await launchOf(opened, mark, log)) : undefined
  const made = { ...opened, env: { ...room.env, ...home.env }, onChange, launch }
  const windows = stack.use(await windowsOf(made, mark, signal))
  const startGame = (): void => supervisor.open('admission')
  const all = makeSteps({ ...made, windows, startGame }, reporter, mark, log)
  const steps = all.filter(({ id }) => id === 'streamer' || parts[id])
  requirePrograms(steps)
  if (windows === undefined) await requireFreePrefix(settings.launchCommand, gameEnv(env, mark, {}), signal)
  stack.defer(async () => await killMarked(mark.runId, path))
  const gamepadServer = stack.use(serveGamepads(gamepads, options, mark, log))
  const supervisor: Supervisor = stack.use(
    new Supervisor({ rules: roomRules(parts, settings.onExit), steps, given, onChange, log }),
  )
  supervisor.start()
  void Promise.resolve(gamepadServer?.started).then(() => supervisor.open('gamepads'))
  await Promise.race([supervisor.ended, untilAborted(signal), untilAborted(home.lost)])
  home.lost.throwIfAborted()
}

function streamConfig(env: Environment, mark: Mark, offers: Offers): StreamerConfig {
  const config = makeConfig(hostEnv(env, mark, offers), availableParallelism())
  return config.settings.gpuMode === 'none' ? { ...config, encoderEnv: withoutRescan(config.encoderEnv) } : config
}

function serveGamepads(
  { ofStream, folder, reason }: Gamepads,
  { settings, env }: RunnerConfig,
  mark: Mark,
  runnerLog: App['log'],
): GamepadServer | undefined {
  // Under a name of its own, because the launcher leaves the runner's warnings out.
  const log = runnerLog.child({ name: 'gamepads' })
  if (reason !== '') log.warn(`players cannot use gamepads: ${reason}`)
  const byKernel = wantsKernelGamepads(settings, env)
  const { game } = partsOf(settings)
  // Programs that we did not start see only the kernel's gamepads.
  if (ofStream.gamepads === undefined || !(game || byKernel)) return undefined
  const hasUnmappedSeat = gamepadBindings(settings.gamepadMapping).some((bindings) => bindings.length === 0)
  return startGamepadServer({
    ...ofStream.gamepads,
    folder,
    atStart: game && hasUnmappedSeat ? settings.gamepads : 0,
    byKernel,
    // Marks match by prefix, so this name must not begin with `game`.
    env: serviceEnv(env, mark, 'pads'),
    log,
  })
}

async function launchOf(
  { settings, env, gamepads, chosen, homeLost }: RunnerConfig & Pick<StepOptions, 'gamepads' | 'chosen' | 'homeLost'>,
  mark: Mark,
  runnerLog: App['log'],
): Promise<Launch> {
  // Named, like that of the gamepads, so that the terminal shows its warnings.
  const log = runnerLog.child({ name: settings.flavor })
  return await prepareLaunch({
    settings,
    gameEnv: gameEnv(env, mark, {}),
    serviceEnv: serviceEnv(env, mark, 'bus'),
    // A Flatpak's command is fixed before the desktop starts. The library does nothing if a GPU draws after all.
    gamepadEnv: chosen.gpu === undefined ? withDrawingLibrary(gamepads.env, gamepads.env) : gamepads.env,
    folder: mark.folder,
    gpu: chosen.gpu,
    homeLost,
    warn: (message) => log.warn(message),
  })
}

async function windowsOf(
  { settings, env, chosen, homeLost }: Pick<StepOptions, 'settings' | 'env' | 'chosen' | 'homeLost'>,
  mark: Mark,
  signal: AbortSignal,
): Promise<WindowsLaunch | undefined> {
  const { flavor, launchCommand: command, workingDirectory } = settings
  if (flavor !== 'windows' || !partsOf(settings).game) return undefined
  const own = gameEnv(env, mark, {})
  const gameFolder = workingDirectory && (gameStart('', workingDirectory, own['HOME'] ?? '').cwd ?? '')
  const { game, prefix } = sessionIn(env) ?? {}
  return await prepareWindows({
    command,
    gameFolder,
    game,
    prefixName: prefix,
    env: own,
    gpu: chosen.gpu,
    signal,
    homeLost,
  })
}

/** Tells that a step is ready once: the streamer says so itself, each time that its relay is back. */
function onceReady(onChange: RoomOptions['onChange']): RoomOptions['onChange'] {
  const reported = new Map<StepId, StepStatus>()
  return (change) => {
    const { step, state } = change
    if (state === 'ready' && reported.get(step) === 'ready') return
    reported.set(step, state)
    onChange(change)
  }
}

/** A sentence for each variable of a predecessor that is set and changes nothing here. */
export function ignoredNames(env: Environment): string[] {
  return IGNORED_STREAMER_NAMES.filter((name) => (env[name] ?? '') !== '').map(
    (name) => `${name} has no effect here; docs/configuration.md lists the variables that have one`,
  )
}

/**
 * The sound server that is wanted, or the other one where only that is installed; then it is told. What programs play by ALSA
 * comes to either, by a plugin of ALSA's.
 */
function soundServerOf({ audioCaptureMethod }: StreamSettings, path: string, log: App['log']): SoundServer {
  const wanted = audioCaptureMethod === 'pipewire' ? 'pipewire' : 'pulseaudio'
  const taken = takeSoundServer(wanted, (program) => findProgram(program, path) !== undefined)
  if (taken !== wanted && audioCaptureMethod === wanted) log.warn(otherSoundServer(wanted, taken))
  return taken
}

/** Which processes a room has. Pure. */
export function partsOf(settings: StreamSettings): RoomParts {
  const { capture, launchCommand, audioCaptureMethod } = settings
  return {
    desktop: capture !== 'test' && existingDesktop(settings) === undefined,
    audio: audioCaptureMethod !== 'none',
    game: capture !== 'test' && launchCommand.length > 0,
  }
}

/** What draws the room, as far as it is known. */
function ofDesktop(screen: SharedScreen, drawing?: Drawing, gpu?: DrawingGpu): Partial<StreamerConfig> {
  return { ...(drawing === undefined ? {} : { ...drawing, screen }), ...(gpu === undefined ? {} : { gpu }) }
}

function ofGame({ settings, env, windows }: StepOptions, mark: Mark, drawing?: Drawing): Partial<StreamerConfig> {
  if (!partsOf(settings).game) return {}
  const load = new GameLoad(gameEnv(env, mark, {})['NESTRI_RUN_ID'] ?? 'none', drawing?.renderer !== 'software')
  const menuKey = retroArchMenuKey(settings.launchCommand, settings.flavor)
  return {
    withGameLoad: (stats) => load.addTo(stats),
    ...(menuKey !== undefined && { menuKey }),
    ...(windows && { direct3d: windows.direct3d }),
  }
}

interface StepOptions extends RoomOptions, Examined {
  gamepads: Gamepads
  launch: Launch | undefined
  windows: WindowsLaunch | undefined
  homeLost: AbortSignal
  /** Lets the game start as soon as its desktop and sound are there. */
  startGame: () => void
}

function completeGameEnv(own: Offers, { settings, gamepads, launch, windows }: StepOptions, drawing?: Drawing): Offers {
  const game = withGamepads(windows?.env(own) ?? own, gamepads)
  return launch?.env(drawing?.renderer === 'software' ? withSoftwareDrawing(game, gamepads.env, settings) : game) ?? {}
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

/** What the stream shares with the other steps. */
interface Shared {
  reporter: GameReporter
  pauser: GamePauser | undefined
  emulatorRequests: EmulatorRequests
  screen: SharedScreen
  /** Known when the desktop is ready. */
  drawing: () => Drawing | undefined
}

function roomStreamStep(options: StepOptions, shared: Shared, mark: Mark, log: App['log']): Step {
  const { settings, env, openStream, encoder, chosen, gamepads, onChange } = options
  const { reporter, pauser, emulatorRequests, screen, drawing } = shared
  let isFirst = true
  return streamStep({
    open: (offers, onStatus) => {
      const config = streamConfig(env, mark, offers)
      // What cannot be asked for is told before anything is started.
      sessionRequest(config.settings, config.machine)
      config.onAudience = (audience) => {
        pauser?.setAudience(audience)
        reporter.onAudience(audience)
        emulatorRequests.setAudience(audience)
      }
      config.onEmulatorRequest = emulatorRequests.take.bind(emulatorRequests)
      config.spawnEncoder = encoder && ((wanted) => encoder.take(wanted))
      // A room that requires its encoder may well end for the lack of it, so its game waits for the video.
      if (settings.encoderFallback === 'allow') config.onAdmitted = options.startGame
      config.setDesktopLayout = ownLayoutSwitcher(
        settings,
        { ...serviceEnv(env, mark, 'desktop'), ...offers },
        log,
        isFirst,
      )
      isFirst = false
      const ofRoom = { ...ofDesktop(screen, drawing(), chosen.gpu), ...ofGame(options, mark, drawing()) }
      return openStream({ ...config, ...gamepads.ofStream, ...options.ofCard, ...ofRoom }, onStatus)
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
  const emulatorRequests = new EmulatorRequests()
  if (options.launch?.hasCheckpoints === true) reporter.offerControls()
  return [
    desktopStep(chosen.kinds, {
      ...settings,
      screen,
      folder: mark.folder,
      env: serviceEnv(env, mark, 'desktop'),
      onDisplay: (number) => noteDisplay(mark.folder, number),
      onRenderer: (name, reason, kind) => {
        drawing = drawingOf(chosen, name, reason, kind)
        // For the log only: the launcher prints the reason that comes with the encoder.
        if (drawing.rendererReason !== undefined) log.warn(`the CPU draws the game: ${drawing.rendererReason}`)
      },
      log,
    }),
    audioStep({
      method: soundServerOf(settings, serviceEnv(env, mark, 'audio')['PATH'] ?? '', log),
      channels: settings.audioChannels,
      microphone: hasMicrophone(settings),
      folder: mark.folder,
      env: serviceEnv(env, mark, 'audio'),
      log,
    }),
    roomStreamStep(options, { reporter, pauser, emulatorRequests, screen, drawing: () => drawing }, mark, log),
    gameStep({
      ...gameOptions(options, reporter),
      env: (offers) => completeGameEnv(gameEnv(env, mark, offers), options, drawing),
      takeStderr: options.windows && wineModeReader((size) => screen.onGameMode?.(size)),
      pauser,
      emulatorRequests,
      log,
    }),
  ]
}
