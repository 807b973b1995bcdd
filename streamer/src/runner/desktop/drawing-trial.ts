// SPDX-License-Identifier: Apache-2.0
// The drawing part of a card's trial. It starts each of a room's desktops that would use the card, and draws frames on it
// as games do, until those of OpenGL reach the card. On Xvfb it also tries direct frames.

import { type DirectTrial, type DrawingTrial, type GameFrame, MAX_TRIAL_MS, type Resolution } from '@nestri/protocol'
import { markedProcesses, untilAborted } from '@nestri/runtime'
import { tryGameDrivers } from '../../gpu/game-drivers.ts'
import { HANG_LIMITS, tryGameFrames } from '../../gpu/game-frames.ts'
import { missingNvidiaPart } from '../../gpu/nvidia-parts.ts'
import { offloadMethodOf } from '../../gpu/offload.ts'
import { ASK_DOCTOR } from '../../gpu/unused-gpu.ts'
import { SharedScreen } from '../../stream/shared-screen.ts'
import { unlessHung } from '../../system/hang-watch.ts'
import type { Offers } from '../steps/step.ts'
import { desktopFailure, desktopStep } from './desktop.ts'
import { type DesktopKind, desktopName, usesCard } from './desktop-kinds.ts'
import type { DesktopOptions } from './options.ts'

const SIZE = { widthPx: 640, heightPx: 360 }
/** The limit of the texts in `DrawingTrial`. */
const MAX_TEXT_CHARS = 500
/** A desktop that still worked at its step's deadline was only slow. */
const DEADLINE_PASSED = /^the start of \w+ took longer/

export interface DrawingTrialOptions extends Pick<DesktopOptions, 'folder' | 'env' | 'onDisplay' | 'log'> {
  /** Tries direct frames on a running Xvfb with offload. */
  tryDirect: (desktop: TrialDesktop) => Promise<DirectTrial[]>
  signal: AbortSignal
}

export interface TrialDesktop extends Pick<DrawingTrialOptions, 'log' | 'signal'> {
  size: Resolution
  offers: Offers
  gameEnv: Offers
  /** The running trial of its drivers. */
  drawn: ReturnType<typeof tryGameDrivers>
}

/** One desktop's result. `failure` says how it ended, and is empty if it started. */
export interface DesktopAttempt extends DrawingTrial {
  failure: string
}

/**
 * The attempts up to the first desktop that draws on the card. Undefined if the machine was too busy to tell.
 * @throws only the reason of `signal`
 */
export async function tryDesktops(
  kinds: readonly DesktopKind[],
  options: DrawingTrialOptions,
): Promise<DesktopAttempt[] | undefined> {
  const signal = AbortSignal.any([options.signal, AbortSignal.timeout(MAX_TRIAL_MS / 2)])
  const attempts: DesktopAttempt[] = []
  try {
    for (const kind of kinds.filter(usesCard)) {
      const attempt = await tryDesktop(kind, { ...options, signal })
      if (DEADLINE_PASSED.test(attempt.failure)) return undefined
      attempts.push(attempt)
      if (attempt.renderer !== 'software') break
    }
    return attempts
  } catch (error) {
    if (options.signal.aborted || !signal.aborted) throw error
    return undefined
  }
}

/**
 * The desktop on which rooms start. If OpenGL reaches the card on none, a labwc that runs still serves Vulkan and Wayland
 * programs. Pure.
 */
export function chooseAttempt(attempts: readonly DesktopAttempt[], kinds: readonly DesktopKind[]): DrawingTrial {
  const started = attempts.filter(({ failure }) => failure === '')
  const best =
    started.find(({ renderer }) => renderer !== 'software') ??
    started.find(({ desktop }) => desktop.startsWith('labwc'))
  const problem = attempts[0]?.problem ?? ''
  if (best === undefined)
    return { desktop: desktopName(kinds.at(-1) ?? { kind: 'xvfb' }), renderer: 'software', problem, frames: [] }
  const { failure: _, ...trial } = best
  return { ...trial, problem: trial.problem || problem }
}

/** Leaves no process. @throws only the reason of `signal` */
export async function tryDesktop(
  kind: DesktopKind,
  { signal, ...options }: DrawingTrialOptions,
): Promise<DesktopAttempt> {
  const { env, folder } = options
  const desktop = desktopName(kind)
  let own = { renderer: 'software', problem: '' }
  const step = desktopStep([kind], {
    ...options,
    screen: new SharedScreen(SIZE),
    resolution: SIZE,
    framerateFps: 30,
    refreshRateHz: 0,
    followPlayer: false,
    keyboardLayout: 'us',
    onRenderer: (renderer, problem = '') => {
      own = { renderer, problem }
    },
  })
  const { ready, ended, stop } = step.start({})
  try {
    const failed = ended.then(({ reason }) => reason)
    const started = Promise.race([ready.catch(async () => await failed), failed, untilAborted(signal).then(() => '')])
    const offers = await unlessHung(started, () => markedProcesses(env['NESTRI_RUN_ID'] ?? 'none'), HANG_LIMITS)
    signal.throwIfAborted()
    if (typeof offers === 'string') {
      const failure = offers === 'hung' ? 'it hangs' : offers
      return { desktop, renderer: 'software', problem: desktopFailure('does not start', failure), frames: [], failure }
    }
    const offload = kind.kind === 'xvfb' ? offloadMethodOf(offers) : undefined
    if (kind.kind === 'xvfb' && offload === undefined) return { desktop, ...own, frames: [], failure: '' }
    // Drivers read settings from HOME, and a game can write the room's.
    const gameEnv = { ...env, ...offers, HOME: folder }
    const drawn = tryDrivers(kind, gameEnv, signal)
    const running = { size: SIZE, offers, gameEnv, drawn, log: options.log, signal }
    const onXvfb = offload && { offload, direct: await options.tryDirect(running) }
    const drivers = await drawn
    return { desktop, ...onXvfb, ...drawnBy(drivers.frames, own), ...drivers, failure: '' }
  } finally {
    await stop(step.graceMs)
    await ended
  }
}

async function tryDrivers(kind: DesktopKind, gameEnv: Offers, signal: AbortSignal): ReturnType<typeof tryGameDrivers> {
  const isNvidia = kind.kind === 'xvfb' || kind.gpu?.vendor === 'nvidia'
  return await tryGameDrivers(
    async (substitutes, apis) => await tryGameFrames({ ...gameEnv, ...substitutes }, apis, signal),
    (frame) => (isNvidia ? missingNvidiaPart(frame, gameEnv, kind.kind) : undefined),
  )
}

/** Most games use OpenGL in 64 bits. Without its library, the desktop's own answer counts. */
function drawnBy(
  frames: readonly GameFrame[],
  own: Pick<DrawingTrial, 'renderer' | 'problem'>,
): Pick<DrawingTrial, 'renderer' | 'problem'> {
  const frame = frames.find(({ api, bits }) => api === 'OpenGL' && bits === 64)
  if (frame === undefined || frame.onGpu === (own.renderer !== 'software')) return own
  if (frame.onGpu) return { renderer: frame.detail, problem: '' }
  const problem = `OpenGL games do not reach ${own.renderer} (${frame.detail}); ${ASK_DOCTOR}`
  return { renderer: 'software', problem: problem.slice(0, MAX_TEXT_CHARS) }
}
