// SPDX-License-Identifier: Apache-2.0
// Tries one format by one path from the desktop to the encoder.

import * as v from 'valibot'
import { patternResult } from '../addon/loopback.ts'
import type { CommandOf } from '../encoder/backend.ts'
import type { ListedEncoder } from '../encoder/contract.ts'
import { frameMsOf, pictureProblem, type TrialStep } from './pictures.ts'
import { TrialFailure, type TrialProcess } from './trial-process.ts'

export interface PathOutcome {
  /** The GStreamer element. */
  encoder: string
  /** 0 if it failed. */
  frameMs: number
  failure?: TrialFailure
}

export interface PathPlan extends Pick<CommandOf<'take-loopback'>, 'video' | 'preference' | 'compositor'> {
  /** In the order in which a room probes them. */
  encoders: readonly [ListedEncoder, ...ListedEncoder[]]
  steps: readonly TrialStep[]
}

/** Like a room, it passes over encoders that do not open. If none does, the first one's failure counts. */
export async function tryPath(process: TrialProcess, plan: PathPlan): Promise<PathOutcome> {
  const [first, ...others] = plan.encoders
  const outcome = await tryEncoder(process, plan, first)
  if (outcome.isTaken) return outcome
  for (const encoder of others) {
    const other = await tryEncoder(process, plan, encoder)
    if (other.isTaken) return other
  }
  return outcome
}

async function tryEncoder(
  process: TrialProcess,
  { steps, video, preference, compositor }: PathPlan,
  { name, element }: ListedEncoder,
): Promise<PathOutcome & { isTaken: boolean }> {
  let current: TrialStep | undefined
  let frameMs: number | undefined
  try {
    await process.request({ type: 'take-loopback', video, preference, compositor, name })
    for (current of steps) {
      const { framing, frames } = current
      const step = { framing, frames, frameTimeoutMs: process.deadlines.frameMs }
      const result = v.parse(patternResult, await process.request({ type: 'loopback-pattern', step }))
      const problem = pictureProblem(result, framing.size, preference.codec)
      if (problem !== undefined) throw new TrialFailure('picture', problem)
      frameMs ??= frameMsOf(result)
      if (current.closes) await process.request({ type: 'loopback', rendition: 'first', step: null })
    }
    return { encoder: element, frameMs: frameMs ?? 0, isTaken: true }
  } catch (error) {
    if (!(error instanceof TrialFailure)) throw error
    const failure = new TrialFailure(error.kind, `${current?.when ?? ''}${error.message}`)
    return { encoder: element, frameMs: 0, failure, isTaken: error.kind !== 'error' || frameMs !== undefined }
  }
}
