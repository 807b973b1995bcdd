// SPDX-License-Identifier: Apache-2.0
// The room's own desktop: labwc with Xwayland on a GPU, otherwise Xvfb, which needs less CPU. If one does not start or
// keeps failing, the next one is used.

import { findProgram } from '@nestri/runtime'
import { gpuEnv } from '../../gpu/choose-gpu.ts'
import type { DrawingGpu } from '../../gpu/choose-gpu.ts'
import { ASK_DOCTOR } from '../../gpu/unused-gpu.ts'
import { labwcStep } from './labwc.ts'
import type { DesktopOptions } from './options.ts'
import type { Offers, Step } from '../steps/step.ts'
import { authorityIn, xvfbStep } from './xvfb.ts'

export type DesktopKind =
  /** With `mayOffload`, an NVIDIA card draws its games if a trial shows that it can. */
  | { kind: 'xvfb'; mayOffload?: boolean }
  /** `gpu` is what draws it; without one the processor does. */
  | { kind: 'labwc'; gpu?: DrawingGpu }

const PROGRAMS = { xvfb: ['Xvfb'], labwc: ['labwc', 'Xwayland'] } as const
/** A driver that resets now and then keeps its room. One that fails this often within the window does not. */
const MAX_FAILURES = 3
const FAILURE_WINDOW_MS = 10 * 60_000
/** Leaves room for the remedy in a line of the terminal. */
const MAX_DETAIL_CHARS = 100

/** Which desktops a room may have, the best first. The note says why none is on `gpu`. Pure but for `isThere`. */
export function desktopKinds(
  capture: 'auto' | 'test' | 'x11' | 'wayland' | 'pipewire',
  gpu: DrawingGpu | undefined,
  isThere: (program: string) => boolean,
): { kinds: DesktopKind[]; note: string } {
  const hasLabwc = PROGRAMS.labwc.every((program) => isThere(program))
  const onGpu: DesktopKind[] = gpu === undefined ? [] : [{ kind: 'labwc', gpu }]
  // A Wayland desktop that is asked for is there without a GPU too.
  const wayland: DesktopKind[] = capture === 'wayland' ? [...onGpu, { kind: 'labwc' }] : onGpu
  if (wayland.length === 0) return { kinds: [{ kind: 'xvfb' }], note: '' }
  if (capture === 'x11') {
    return {
      kinds: [{ kind: 'xvfb' }],
      note: 'the room asks for X11 capture, whose desktop cannot use the GPU; set capture to auto',
    }
  }
  if (hasLabwc) return { kinds: capture === 'wayland' ? wayland : [...wayland, { kind: 'xvfb' }], note: '' }
  if (capture === 'wayland') return { kinds: wayland, note: '' }
  const missing = PROGRAMS.labwc.filter((program) => !isThere(program)).join(' and ')
  const note = `the GPU's desktop needs ${missing}; install the packages labwc and xwayland, or on Debian 12 use our image`
  return { kinds: [{ kind: 'xvfb' }], note }
}

/** What the first of `kinds` will offer, as far as that is known before it starts. */
export function expectedOffers([first]: readonly DesktopKind[], folder: string): Offers {
  if (first?.kind === 'xvfb') return { XAUTHORITY: authorityIn(folder) }
  return first?.gpu === undefined ? {} : gpuEnv(first.gpu)
}

/** The first of `kinds` that works. Offers DISPLAY, and what else its programs need. */
export function desktopStep(kinds: readonly DesktopKind[], options: DesktopOptions): Step {
  const { env } = options
  let current = 0
  let fallbackReason: string | undefined
  let failuresMs: number[] = []
  let lastRun: { wasReady: boolean; end: string } | undefined
  const onRenderer: DesktopOptions['onRenderer'] = (name, reason) => options.onRenderer(name, reason ?? fallbackReason)
  const own = { ...options, onRenderer }
  const steps = kinds.map((kind) => (kind.kind === 'xvfb' ? xvfbStep(own, kind.mayOffload) : labwcStep(own, kind.gpu)))
  const path = env['PATH'] ?? ''
  const missing = (kind: DesktopKind): boolean =>
    PROGRAMS[kind.kind].some((program) => findProgram(program, path) === undefined)
  return {
    id: 'desktop',
    graceMs: 400,
    programs: kinds.every(missing) ? PROGRAMS[kinds[0]?.kind ?? 'xvfb'] : [],
    path,
    start: (offers) => {
      // A desktop needs no other step, so it is started again only after it has failed.
      if (lastRun !== undefined) onFailure(lastRun.wasReady, lastRun.end)
      const run = { wasReady: false, end: '' }
      lastRun = run
      const { ready, ended, stop } = (steps[current] as Pick<Step, 'start'>).start(offers)
      return {
        ready: ready.then((given) => {
          run.wasReady = true
          return given
        }),
        ended: ended.then((end) => {
          run.end = end.reason
          return end
        }),
        stop,
      }
    },
  }

  function onFailure(wasReady: boolean, end: string): void {
    const nowMs = performance.now()
    failuresMs = [...failuresMs.filter((atMs) => nowMs - atMs < FAILURE_WINDOW_MS), nowMs]
    if (current === kinds.length - 1 || (wasReady && failuresMs.length < MAX_FAILURES)) return
    const what = wasReady ? 'keeps failing' : 'does not start'
    fallbackReason = `the GPU's desktop ${what} (${end.slice(0, MAX_DETAIL_CHARS)}); ${ASK_DOCTOR}`
    current += 1
  }
}
