// SPDX-License-Identifier: Apache-2.0
// The step that runs the game, which can be any program with a window.

import { basename } from 'node:path'
import { INSTALLING_VARIABLE } from '@nestri/homes'
import { NESTRI_ROOM_DEFAULT_SPEC, PREPARING_WINDOWS } from '@nestri/protocol'
import type { ChildOptions, Logger } from '@nestri/runtime'
import { CONFINE, SYSTEM_PATH } from '../../system/confined.ts'
import { isDesktopBusy, openScreen } from '../desktop/screen.ts'
import type { Screen } from '../desktop/screen.ts'
import { Emulator } from '../emulator/emulator.ts'
import type { EmulatorClock } from '../emulator/emulator-clock.ts'
import type { EmulatorRequests } from '../emulator/emulator-requests.ts'
import { gameStart } from '../home/working-directory.ts'
import type { GameStart } from '../home/working-directory.ts'
import { fitGameVideo } from '../launcher/game-video.ts'
import { fitRetroArchInput } from '../launcher/retroarch/input.ts'
import { startProcesses } from '../steps/process-step.ts'
import type { Offers, RunningStep, Step, StepEnd } from '../steps/step.ts'
import type { StepChange } from '../steps/step-change.ts'
import { installerEnd } from '../windows/installer-end.ts'
import { followsScreen, PACING_ONLY_VARIABLE } from '../launcher/retroarch/timing.ts'
import { Checkpoints } from './checkpoints.ts'
import { prepareDoom } from './doom-gamepad.ts'
import type { GameLog } from './game-log.ts'
import { GameOutput } from './game-output.ts'
import type { GamePauser, Pausable } from './game-pauser.ts'
import { GameProcesses } from './game-processes.ts'
import { killMarked } from './reaper.ts'
import { checkWindows, installerWindowShown, windowShown } from './window-checks.ts'
import { makeWineFolder, refillWineFolder } from './wine-folder.ts'

type Variables = Readonly<Record<string, string>>

export interface GameOptions {
  command: readonly string[]
  flavor?: string
  /** A helper that prepares the game, and then becomes it. */
  wrapper?: readonly string[] | undefined
  takeStderr?: ChildOptions['takeStderr']
  beforeStart: () => void
  /** Whether the game is RetroArch with the library that writes checkpoints. */
  hasCheckpoints?: boolean
  /** Empty = the home folder. */
  workingDirectory: string
  /** Whether the room ends with the game. */
  endsRoom: boolean
  env: (offers: Offers) => Variables
  /** Time that it has to save and quit, in ms. */
  graceMs: number
  /** Whether the desktop was there before the room. */
  isBorrowed: boolean
  /** Aborts when the game must not write any more: stopping it then kills it at once. */
  kill: AbortSignal
  /** Undefined = the game never pauses. */
  pauser?: GamePauser | undefined
  /** Gets the game, if that has checkpoints. */
  emulatorRequests?: EmulatorRequests
  /** Gets the game, if that may follow the player's screen. */
  gameClock?: EmulatorClock
  /** Told when the game is asked to quit, and when it had to be killed. */
  onChange: (change: StepChange) => void
  /** Told every few seconds whether a game that is ready has a window. */
  onWindowCheck: (hasWindow: boolean) => void
  /** Undefined = the game's output is logged only at the level debug. */
  gameLog?: GameLog | undefined
  log: Logger
}

/** Time that a game has to end, in ms. */
export function gameGraceMs(graceSeconds: number | undefined): number {
  return (graceSeconds ?? NESTRI_ROOM_DEFAULT_SPEC.session.terminationGracePeriodSeconds) * 1_000
}

/** The game; ready when its first window is on the screen. */
export function gameStep(options: GameOptions): Step {
  const { command, workingDirectory, env, graceMs } = options
  const start = gameStart(command[0] ?? '', workingDirectory, env({})['HOME'] ?? '')
  return {
    id: 'game',
    graceMs,
    programs: [start.program],
    path: env({})['PATH'] ?? '',
    start: (offers) => startGame(options, start, env(offers)),
  }
}

function startGame(options: GameOptions, start: GameStart, env: Variables): RunningStep {
  const { command, wrapper, onChange, log } = options
  const { NESTRI_RUN_ID: mark = 'none' } = env
  options.beforeStart()
  prepareDoom(command, env)
  const restoreVideo = fitGameVideo(command, env, (message) => log.warn(message))
  const restoreInput = fitRetroArchInput(command, env, (message) => log.warn(message), options.flavor)
  if (wrapper === undefined) prepareWineFolder(env, log)
  const processes = new GameProcesses({ ...options, ...endingReports(options), mark, screen: env })
  let isWithoutDesktop = false
  let wineProblem: Error | undefined
  let wasReady = false
  const output = new GameOutput(wrapper !== undefined, () =>
    onChange({ step: 'game', state: 'starting', reason: PREPARING_WINDOWS }),
  )
  const checkpoints = statesLibraryOf(options, env)
  const running = startProcesses({
    programs: [
      {
        ...programOptions(options, start, env, lineReaders(options, output, checkpoints)),
        ...(checkpoints && { stdin: 'pipe' }),
      },
    ],
    ready: async (children, signal) => {
      await output.started(signal)
      using screen = await openScreen(env).catch((error: unknown) => {
        if (isDesktopBusy(error)) return undefined
        isWithoutDesktop = true
        throw error
      })
      if (screen !== undefined) await firstWindow(screen, env, signal)
      wineProblem = processes.wineProblem()
      if (wineProblem !== undefined) throw wineProblem
      processes.adopt(children)
      wasReady = true
      const send = (line: string): boolean => children[0]?.writeLine(line) === true
      if (options.hasCheckpoints) checkpoints?.start(send, signal)
      else checkpoints?.connect(send, signal)
      handOver(options, { processes, checkpoints, env }, signal)
      return {}
    },
    descendants: processes,
    cleanUp: async () => {
      await killMarked(mark, CONFINE in env ? SYSTEM_PATH : (env['PATH'] ?? ''))
      if (options.kill.aborted) return
      restoreVideo()
      restoreInput()
    },
    lastWords: () => output.lastWords(),
    fatal: () => wineProblem,
  })
  const ended = running.ended.then(async (end): Promise<StepEnd> => {
    // The desktop's socket may be gone while it lives. A game that died with its desktop must not end the room.
    const lacksDesktop = isWithoutDesktop || (options.endsRoom && (await isDesktopGone(env)))
    const explained: StepEnd = { ...output.explain(end, wasReady), ...(lacksDesktop && { lacks: 'desktop' }) }
    return wrapper && env[INSTALLING_VARIABLE] === '1' ? installerEnd(explained) : explained
  })
  return { ...running, ended }
}

/** The connection to RetroArch's states library, if the game has that. */
function statesLibraryOf({ hasCheckpoints, log }: GameOptions, env: Variables): Checkpoints | undefined {
  if (hasCheckpoints !== true && !(PACING_ONLY_VARIABLE in env)) return undefined
  // Named, so that the terminal shows its warnings.
  return new Checkpoints((text) => log.child({ name: 'retroarch' }).warn(text))
}

async function firstWindow(screen: Screen, env: Variables, signal: AbortSignal): Promise<void> {
  await (env[INSTALLING_VARIABLE] === '1' ? installerWindowShown(env, signal) : windowShown(screen, signal))
}

function prepareWineFolder(env: Variables, log: Logger): void {
  makeWineFolder(env)
  const refilled = refillWineFolder(env)
  if (refilled !== undefined)
    log.info({ folder: refilled }, 'the first start of Wine was interrupted; initializing its prefix again')
}

/** Gives a game that is ready to those who control it, until `ended` aborts. */
function handOver(
  { command, hasCheckpoints, pauser, emulatorRequests, gameClock, onWindowCheck }: GameOptions,
  { processes, checkpoints, env }: { processes: Pausable; checkpoints: Checkpoints | undefined; env: Variables },
  ended: AbortSignal,
): void {
  const keepsStates = checkpoints !== undefined && hasCheckpoints === true
  if (keepsStates) emulatorRequests?.setEmulator(new Emulator(checkpoints.ask.bind(checkpoints), env), ended)
  if (checkpoints && followsScreen(env, command)) gameClock?.setEmulator(checkpoints.ask.bind(checkpoints), ended)
  pauser?.setGame(keepsStates ? withCheckpoints(processes, checkpoints) : processes, ended)
  void checkWindows(env, onWindowCheck, ended)
}

function withCheckpoints(game: Pausable, checkpoints: Checkpoints): Pausable {
  return {
    beforePause: async () => await checkpoints.write(),
    setPaused: (isPaused) => {
      game.setPaused(isPaused)
      checkpoints.setPaused(isPaused)
    },
  }
}

async function isDesktopGone(env: Variables): Promise<boolean> {
  try {
    using _screen = await openScreen(env)
    return false
  } catch (error) {
    return !isDesktopBusy(error)
  }
}

function lineReaders(
  { gameLog, log }: GameOptions,
  output: GameOutput,
  checkpoints: Checkpoints | undefined,
): Pick<ChildOptions, 'onStdout' | 'onStderr'> {
  const onStdout = (line: string): void => {
    if (checkpoints?.takeAnswer(line) === true) return
    log.debug({ line }, 'game says')
    gameLog?.onLine(line, performance.now())
    output.onLine(line)
  }
  const onStderr = (line: string): void => {
    output.onError(line)
    onStdout(line)
  }
  return { onStdout, onStderr }
}

function programOptions(
  { command: [name = '', ...rest], wrapper = [], takeStderr }: GameOptions,
  { program, cwd }: GameStart,
  env: Variables,
  readers: Pick<ChildOptions, 'onStdout' | 'onStderr'>,
): ChildOptions {
  // Shells and some engines trust PWD more than the kernel.
  const place = cwd === undefined ? { env } : { env: { ...env, PWD: cwd }, cwd }
  const [command = '', ...args] = [...wrapper, program, ...rest]
  return { name, command, args, ...place, stdin: 'ignore', ...readers, takeStderr }
}

function endingReports({ command, graceMs, onChange, log }: GameOptions): {
  onStopping: () => void
  onKilled: (programs: readonly string[]) => void
} {
  const name = basename(command[0] ?? '')
  const seconds = graceMs / 1_000
  return {
    onStopping: () =>
      onChange({ step: 'game', state: 'stopping', reason: `waiting up to ${seconds} s for ${name} to save and quit` }),
    onKilled: (programs) => {
      // The kernel keeps 15 characters of a name.
      const others = programs.filter((program) => program !== name.slice(0, 15))
      const game = others.length === 0 ? name : `${name} (${others.join(', ')})`
      const reason = `${game} did not quit within ${seconds} s and was killed; its last save may be incomplete`
      log.warn(reason)
      onChange({ step: 'game', state: 'killed', reason })
    },
  }
}
