// SPDX-License-Identifier: Apache-2.0
// The trial of direct frames (ADR 71). For each API, a game with the preloaded library plays on the trial's desktop. An
// encoder process takes its frames, and decodes its own video.

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { DIRECT_APIS, TOO_BUSY } from '@nestri/protocol'
import type { DirectApi, DirectTrial, Environment, Resolution } from '@nestri/protocol'
import { describeExit, pause, printable, spawnChild, untilAborted, withDeadline } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import * as v from 'valibot'
import { judgeVideoFile } from '../doctor/test-picture.ts'
import { type DirectState, directStateResult, type SessionRequest } from '../encoder/contract.ts'
import { withoutRescan } from '../encoder/encoder-registry.ts'
import { Starvation } from '../encoder/starvation.ts'
import { substituteEnv } from '../gpu/game-drivers.ts'
import { FRAME_TRIAL, HANG_LIMITS } from '../gpu/game-frames.ts'
import { makeConfig, WITHOUT_RELAY } from '../stream/config.ts'
import { sessionRequest } from '../stream/session-request.ts'
import { confined } from '../system/confined.ts'
import { processTree, unlessHung } from '../system/hang-watch.ts'
import { readThreadTimes } from '../system/thread-times.ts'
import { KILL_MS } from '../trial/deadlines.ts'
import { TrialFailure, TrialProcess } from '../trial/trial-process.ts'
import type { TrialDesktop } from './desktop/drawing-trial.ts'
import { hostEnv, type Mark } from './environments.ts'
import { FrameLimiter } from './game/frame-limiter.ts'
import { ROOT } from './game/gamepad-sysfs.ts'
import { type Gamepads, openGamepads, withGamepads } from './game/gamepads.ts'

const MODES: Readonly<Record<DirectApi, string>> = { OpenGL: 'play', Vulkan: 'play-vulkan' }
/** The encoder is faster than the game, so that it takes each frame. */
const RATES = { framerateFps: 120, refreshRateHz: 60, maxGameFps: 0 }
const POLL_MS = 20
/** Captured frames that are not encoded yet: one waits, and one is in the encoder. */
const FRAMES_ON_THE_WAY = 2
/** From the game's first frame. It allows for three attempts. */
const PLAY_MS = 4_000
/** A game that has shown fewer frames has stood still, for example while its driver compiled a shader, and plays again. */
const MIN_FRAMES = 180
const MAX_PLAYS = 3
/** If a thread has waited so long for a CPU in that time, the encoder may have answered each attempt too late. */
const BUSY_FROM_MS = 300
/** The limit of `DirectTrial.problem`. */
const MAX_PROBLEM_CHARS = 500
const WRONG_VIDEO = 'the video is wrong'

type Env = Readonly<Record<string, string>>

interface DirectTrialOptions extends TrialDesktop {
  /** The runner's. */
  env: Environment
  /** The room has not yet made its gamepads' folder in this run's folder. */
  mark: Mark
}

/**
 * Tries each API that the card draws. The encoder starts beside `drawn`, and the games after it. Leaves no
 * process or file.
 * @throws only the reason of `signal`
 */
export async function tryDirectFrames(options: DirectTrialOptions): Promise<DirectTrial[]> {
  await using stack = new AsyncDisposableStack()
  const gamepads = stack.adopt(openGamepads(options.mark.folder), removeGamepads)
  const limiter = stack.use(FrameLimiter.open(gamepads))
  const open = (directSocket: string): Receiver =>
    stack.use(new Receiver({ directSocket, decodeTo: join(gamepads.folder, ROOT, 'video.rgb') }, options))
  let receiver = limiter && open(limiter.directSocket)
  const { frames, substitutes } = await options.drawn
  const apis = DIRECT_APIS.filter((api) => frames.some((one) => one.api === api && one.bits === 64 && one.onGpu))
  if (limiter === undefined) return apis.map((api) => ({ api, problem: gamepads.reason.slice(0, MAX_PROBLEM_CHARS) }))
  const gameEnv = withGamepads({ ...options.gameEnv, ...substituteEnv(substitutes) }, gamepads)
  const trials: DirectTrial[] = []
  for (const api of apis) {
    receiver ??= open(limiter.directSocket)
    const env = limiter.env(gameEnv, RATES, { isDrawnByCpu: false, directApis: [api] })
    const problem = await play(api, env, receiver, options.signal).catch(problemOf)
    options.signal.throwIfAborted()
    trials.push({ api, problem: printable(problem).slice(0, MAX_PROBLEM_CHARS) })
    if (problem === '') continue
    // After failed attempts, this encoder would let the next game wait for seconds.
    await receiver[Symbol.asyncDispose]()
    receiver = undefined
  }
  return trials
}

/** The room makes the same folder again. */
function removeGamepads(gamepads: Gamepads): void {
  gamepads[Symbol.dispose]()
  if (gamepads.folder !== '') rmSync(gamepads.folder, { recursive: true, force: true })
}

function problemOf(error: unknown): string {
  if (!(error instanceof TrialFailure)) throw error
  return error.kind === 'late' ? TOO_BUSY : error.message
}

/** Returns the problem, or nothing if the API passes. @throws {TrialFailure} if the encoder process fails */
async function play(api: DirectApi, env: Env, receiver: Receiver, signal: AbortSignal): Promise<string> {
  await receiver.started
  const playing = Promise.withResolvers<undefined>()
  let said: string | undefined
  const onStdout = (line: string): void => {
    if (line === 'playing') playing.resolve(undefined)
    said ??= /^problem: (.*)/.exec(line)?.[1]
  }
  const args = [MODES[api], 'quick']
  const game = spawnChild(confined({ name: 'frame trial', command: FRAME_TRIAL, args, env, stdin: 'ignore', onStdout }))
  const done = new AbortController()
  const pids = (): number[] => (game.pid === undefined ? [] : processTree(game.pid))
  try {
    const ended = game.exited.then(() => said ?? endingOf(game))
    const aborted = untilAborted(signal).then(() => TOO_BUSY)
    const failure = await unlessHung(Promise.race([playing.promise, ended, aborted]), pids, HANG_LIMITS)
    if (failure !== undefined) return failure === 'hung' ? 'the driver hangs' : failure
    return await Promise.race([receiver.judge(pids, done.signal), ended])
  } finally {
    done.abort()
    // A process that hangs in the kernel would never end.
    await withDeadline(game.stop({ graceMs: 0 }), KILL_MS, 'its end').catch(() => undefined)
  }
}

function endingOf({ status }: Child): string {
  // Drivers crash by other signals. These come from outside, for example when memory is short.
  if (status === undefined || status.signal === 'SIGKILL' || status.signal === 'SIGTERM') return TOO_BUSY
  return `the game ended with ${describeExit(status)}`
}

/** An encoder process that captures the desktop. The CPU encodes, because the card's encoders are not tried yet. */
class Receiver implements AsyncDisposable {
  readonly started: Promise<unknown>
  readonly #pid: number
  readonly #process: TrialProcess
  readonly #video: string

  constructor(files: SessionFiles, { size, env, mark, offers, log, signal }: DirectTrialOptions) {
    const host = hostEnv({ ...env, ...WITHOUT_RELAY }, mark, offers)
    const { encoderEnv } = makeConfig(host, 1)
    this.#video = files.decodeTo
    this.#process = new TrialProcess({ env: withoutRescan(encoderEnv), log, signal })
    this.#pid = this.#process.start().child.pid ?? 0
    this.started = this.#process.request({ type: 'start', session: sessionOf(files, size, host) })
    // The first game reports it.
    this.started.catch(() => undefined)
  }

  /** Returns the problem, or nothing once direct frames have shown the game in motion. */
  async judge(gamePids: () => number[], signal: AbortSignal): Promise<string> {
    const before = await this.#state()
    for (let plays = 1; ; plays += 1) {
      const problem = await this.#watch(gamePids, AbortSignal.any([signal, AbortSignal.timeout(PLAY_MS)]))
      if (['', TOO_BUSY, WRONG_VIDEO].includes(problem) || plays === MAX_PLAYS || signal.aborted) return problem
      if ((await this.#state()).framesEncoded - before.framesEncoded >= MIN_FRAMES) return problem
    }
  }

  async #watch(gamePids: () => number[], signal: AbortSignal): Promise<string> {
    const starvation = new Starvation(() => readThreadTimes([...gamePids(), this.#pid]))
    starvation.takeMs(performance.now(), true)
    // Decoded frames from this number on were captured while frames were direct.
    let firstDirect: number | undefined
    let problem = "the game's frames are not converted, or differ from those on the screen"
    for (; !signal.aborted; await pause(POLL_MS, signal)) {
      const judged = firstDirect === undefined ? undefined : await judgeVideoFile(this.#video, firstDirect)
      const { isDirect, framesEncoded } = await this.#state()
      firstDirect = isDirect ? (firstDirect ?? framesEncoded + FRAMES_ON_THE_WAY) : undefined
      if (judged === undefined) continue
      if (isDirect && judged.hasWrongFrame) return WRONG_VIDEO
      problem = isDirect ? judged.problem : 'the game stops sending its frames'
      if (problem === '') return ''
    }
    return starvation.takeMs(performance.now(), true) > BUSY_FROM_MS ? TOO_BUSY : problem
  }

  async #state(): Promise<DirectState> {
    return v.parse(directStateResult, await this.#process.request({ type: 'direct-state' }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process[Symbol.asyncDispose]()
  }
}

interface SessionFiles {
  directSocket: string
  decodeTo: string
}

/** None of the room's settings applies, because other rooms use the verdict too. */
function sessionOf(
  { directSocket, decodeTo }: SessionFiles,
  resolution: Resolution,
  host: Environment,
): SessionRequest {
  const { settings, machine } = makeConfig({ ...WITHOUT_RELAY, NESTRI_CAPTURE: 'x11', DISPLAY: host['DISPLAY'] }, 1)
  const own = { ...RATES, resolution, videoEncoderType: 'software', gpuMode: 'none' } as const
  const request = sessionRequest({ ...settings, ...own }, machine, { directSocket })
  return { ...request, decodeTo, audio: null, microphone: null, input: null, stunServer: '' }
}
