// SPDX-License-Identifier: Apache-2.0
// The room's own desktop: labwc with Xwayland on a GPU, otherwise Xvfb, which needs less CPU. If one does not start,
// the next one is used and a warning is logged.

import { findProgram, messageOf } from '@nestri/runtime'
import type { DrawingGpu } from '../../gpu/choose-gpu.ts'
import { labwcStep } from './labwc.ts'
import type { DesktopOptions } from './options.ts'
import type { RunningStep, Step } from '../steps/step.ts'
import { xvfbStep } from './xvfb.ts'

export type DesktopKind =
  | { kind: 'xvfb' }
  /** `gpu` is what draws it; without one the processor does. */
  | { kind: 'labwc'; gpu?: DrawingGpu }

const PROGRAMS = { xvfb: ['Xvfb'], labwc: ['labwc', 'Xwayland'] } as const

/** Which desktops a room may have, the best first. Pure but for `isThere`. */
export function desktopKinds(
  capture: 'auto' | 'test' | 'x11' | 'wayland' | 'pipewire',
  gpu: DrawingGpu | undefined,
  isThere: (program: string) => boolean,
): { kinds: DesktopKind[]; note: string } {
  const hasLabwc = PROGRAMS.labwc.every((program) => isThere(program))
  const onGpu: DesktopKind[] = gpu === undefined ? [] : [{ kind: 'labwc', gpu }]
  // A Wayland desktop that is asked for is there without a GPU too.
  const wayland: DesktopKind[] = capture === 'wayland' ? [...onGpu, { kind: 'labwc' }] : onGpu
  if (capture === 'x11' || wayland.length === 0) return { kinds: [{ kind: 'xvfb' }], note: '' }
  if (hasLabwc) return { kinds: capture === 'wayland' ? wayland : [...wayland, { kind: 'xvfb' }], note: '' }
  if (capture === 'wayland') return { kinds: wayland, note: '' }
  const missing = PROGRAMS.labwc.filter((program) => !isThere(program)).join(' and ')
  const note = `the game is rendered by the CPU, not by ${gpu?.renderer ?? 'the GPU'}: ${missing} is not installed. Debian 13 has the packages labwc and xwayland; so have our images`
  return { kinds: [{ kind: 'xvfb' }], note }
}

/** The first of `kinds` that starts. Offers DISPLAY, and what else its programs need. */
export function desktopStep(kinds: readonly DesktopKind[], options: DesktopOptions): Step {
  const { env, log } = options
  const steps = kinds.map((kind) => (kind.kind === 'xvfb' ? xvfbStep(options) : labwcStep(options, kind.gpu)))
  let current = 0
  const path = env['PATH'] ?? ''
  const missing = (kind: DesktopKind): boolean =>
    PROGRAMS[kind.kind].some((program) => findProgram(program, path) === undefined)
  return {
    id: 'desktop',
    graceMs: 400,
    programs: kinds.every(missing) ? PROGRAMS[kinds[0]?.kind ?? 'xvfb'] : [],
    path,
    start: (offers) => {
      const running = (steps[current] as Pick<Step, 'start'>).start(offers)
      const next = kinds[current + 1]
      if (next === undefined) return running
      return { ...running, ready: orNext(running) }
    },
  }

  async function orNext(running: RunningStep): ReturnType<() => RunningStep['ready']> {
    try {
      return await running.ready
    } catch (error) {
      const from = formatDesktop(kinds[current])
      current += 1
      log.warn({ error: messageOf(error) }, `${from} does not start; ${formatDesktop(kinds[current])} is used instead`)
      throw error
    }
  }
}

function formatDesktop(kind: DesktopKind | undefined): string {
  if (kind?.kind === 'xvfb') return 'Xvfb, rendered by the CPU,'
  return `labwc, rendered by ${kind?.gpu?.renderer ?? 'the CPU'},`
}
