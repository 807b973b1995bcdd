// SPDX-License-Identifier: Apache-2.0
// A card's trial: each format by copying, and then by zero copy on the same element. The two paths have a process each,
// so one format's zero copy runs beside the next one's copying, and at most two encoder sessions are open.

import { availableParallelism } from 'node:os'
import { codecOfFormat, type PathTrial, type StreamSettings, VIDEO_FORMATS, type VideoFormat } from '@nestri/protocol'
import { findProgram, type Logger, messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import { type ListedEncoder, listedResult } from '../encoder/contract.ts'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import type { EncoderPreference, VideoSettings } from '../pipeline/settings.ts'
import { preferenceOf, videoOf } from '../stream/session-request.ts'
import { startCompositor } from './compositor.ts'
import { DESKTOP, FIRST_FRAMES, trialSteps } from './pictures.ts'
import { TrialFailure, TrialProcess } from './trial-process.ts'
import { type PathOutcome, tryPath } from './try-path.ts'

/** The most needed first, in case the time runs out. */
const FORMATS = ['h264', 'h264-high', 'h265', 'av1'] as const
const TIMED_FRAMES = 16
/** Far more than the pattern needs, so that rate control blurs nothing. */
const BITRATE_KBPS = 20_000
/** The limit of `PathTrial.problem`. */
const MAX_PROBLEM_CHARS = 500

type Env = Readonly<Record<string, string>>

export interface TrialOptions {
  settings: StreamSettings
  gpu: DrawingGpu | undefined
  /** Of encoder processes. */
  env: Env
  log: Logger
  signal: AbortSignal
  /** Makes the times of the paths comparable: one runs at a time, with more frames, and both read the compositor. */
  isTimed?: boolean
}

/** Whether labwc draws such a room on the card, as zero copy needs. */
export function drawsOnCard({ settings, gpu, env }: Pick<TrialOptions, 'settings' | 'gpu' | 'env'>): boolean {
  if (gpu === undefined || settings.softwareRender || settings.capture === 'x11' || settings.capture === 'test')
    return false
  return ['labwc', 'Xwayland'].every((program) => findProgram(program, env['PATH'] ?? '') !== undefined)
}

/**
 * Returns the best format first, and leaves no process or file.
 * @throws the reason of `signal`, or a TrialFailure if the encoders cannot even be listed
 */
export async function runTrial(options: TrialOptions): Promise<PathTrial[]> {
  const { gpu, env, log, isTimed = false } = options
  const startedAtMs = performance.now()
  const late = new AbortController()
  const signal = AbortSignal.any([options.signal, late.signal])
  await using stack = new AsyncDisposableStack()
  const copying = stack.use(new TrialProcess({ env, log, signal }))
  const formats = await listFormats(copying, options).finally(() => options.signal.throwIfAborted())
  const { totalMs } = copying.deadlines
  const onLate = (): void => late.abort(new Error(`the trial did not end within ${Math.round(totalMs / 1000)} s`))
  // No game waits for a timed trial.
  if (!isTimed) stack.adopt(setTimeout(onLate, startedAtMs + totalMs - performance.now()), clearTimeout)
  const hasZeroCopy = formats.some(({ encoders }) => encoders.some(({ isZeroCopy }) => isZeroCopy))
  const compositor = hasZeroCopy && gpu !== undefined ? startCompositor(gpu, env, signal) : undefined
  const socket = compositor?.then(async (started) => await started.socket)
  socket?.catch(() => undefined)
  stack.defer(async () => await (await compositor?.catch(() => undefined))?.[Symbol.asyncDispose]())
  const importing = stack.use(new TrialProcess({ env, log, signal }))
  if (hasZeroCopy) importing.start()

  const context = { ...options, signal, socket }
  const [byCopying, byZeroCopy] = [new Path(copying, false, context), new Path(importing, true, context)]
  const trials: Promise<PathTrial | undefined>[] = []
  for (const { format, encoders } of formats) {
    const copied = await byCopying.add(format, encoders)
    const same = encoders.filter(({ element }) => element === copied?.encoder)
    const zeroCopy = byZeroCopy.add(format, same, copied?.problem === '' ? undefined : 'copying has failed')
    if (isTimed) await zeroCopy
    trials.push(Promise.resolve(copied), zeroCopy)
  }
  const found = (await Promise.all(trials)).filter((trial) => trial !== undefined)
  options.signal.throwIfAborted()
  return found.toSorted((a, b) => VIDEO_FORMATS.indexOf(a.format) - VIDEO_FORMATS.indexOf(b.format))
}

async function listFormats(
  process: TrialProcess,
  options: TrialOptions,
): Promise<{ format: VideoFormat; encoders: ListedEncoder[] }[]> {
  const formats = []
  for (const format of FORMATS) {
    const preference = trialPreference(format, options)
    formats.push({
      format,
      encoders: v.parse(listedResult, await process.request({ type: 'list-loopbacks', preference })),
    })
  }
  return formats
}

function trialPreference(format: VideoFormat, options: TrialOptions): EncoderPreference {
  return {
    ...preferenceOf(options.settings, [], options.gpu),
    ...codecOfFormat(format),
    type: 'hardware',
    fallback: 'deny',
    bitDepth: 8,
    frameMemory: drawsOnCard(options) ? 'DMABuf' : 'system',
  }
}

/** Of the room's own settings, only the modes of rate control and latency remain. */
function trialVideo(settings: StreamSettings): VideoSettings {
  const video = videoOf(settings, { cores: availableParallelism(), pulseServer: '' }, BITRATE_KBPS)
  return { ...video, ...DESKTOP, framerateFps: 60, maxBitrateKbps: BITRATE_KBPS, quantizer: 20, keyFrameSeconds: 0 }
}

interface PathContext extends TrialOptions {
  /** The compositor's, if there is one. */
  socket: Promise<string> | undefined
}

/** Runs the trials of one path one after another, until its driver hangs. */
class Path {
  readonly #process: TrialProcess
  readonly #isZeroCopy: boolean
  readonly #context: PathContext
  #last: Promise<unknown> = Promise.resolve()
  #hungWith: VideoFormat | undefined

  constructor(process: TrialProcess, isZeroCopy: boolean, context: PathContext) {
    this.#process = process
    this.#isZeroCopy = isZeroCopy
    this.#context = context
  }

  /**
   * Undefined if none of `encoders` has this path.
   * @param obstacle why it is not to be tried
   */
  async add(
    format: VideoFormat,
    encoders: readonly ListedEncoder[],
    obstacle?: string,
  ): Promise<PathTrial | undefined> {
    const [first, ...others] = encoders.filter(({ isZeroCopy }) => isZeroCopy === this.#isZeroCopy)
    if (first === undefined) return undefined
    const outcome = this.#last
      .then(async () => await this.#try(format, [first, ...others], obstacle))
      .catch((error: unknown) => failed(first, messageOf(error)))
    this.#last = outcome
    const { encoder, frameMs, failure } = await outcome
    const problem = failure?.message.slice(0, MAX_PROBLEM_CHARS) ?? ''
    return { format, zeroCopy: this.#isZeroCopy, encoder, problem, frameMs }
  }

  async #try(
    format: VideoFormat,
    encoders: [ListedEncoder, ...ListedEncoder[]],
    obstacle: string | undefined,
  ): Promise<PathOutcome> {
    const { settings, signal, socket, isTimed = false } = this.#context
    const reason = obstacle ?? (this.#hungWith && `the driver hangs with ${this.#hungWith}`)
    if (reason !== undefined) return failed(encoders[0], `not tried, because ${reason}`)
    // A room whose compositor does not start still copies, from Xvfb.
    const compositor = this.#isZeroCopy ? await socket : isTimed ? await socket?.catch(() => '') : ''
    const outcome = await tryPath(this.#process, {
      video: trialVideo(settings),
      preference: trialPreference(format, this.#context),
      compositor: compositor ?? '',
      encoders,
      steps: trialSteps(isTimed ? TIMED_FRAMES : FIRST_FRAMES),
    })
    if (outcome.failure === undefined) return outcome
    if (signal.aborted) return failed(encoders[0], messageOf(signal.reason))
    if (outcome.failure.kind === 'hang') this.#hungWith = format
    return outcome
  }
}

function failed({ element }: ListedEncoder, problem: string): PathOutcome {
  return { encoder: element, frameMs: 0, failure: new TrialFailure('error', problem) }
}
