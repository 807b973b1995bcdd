// SPDX-License-Identifier: Apache-2.0
// Gets the verdict on a room's card before desktop and game start. Nothing of a game runs yet, so the runner's parent
// may trust what it prints now.

import { readFile } from 'node:fs/promises'
import {
  fromStreamerEnv,
  mergeVerdicts,
  needsVerdict,
  parseVerdicts,
  POD_VERDICT_FILE,
  TRYING_GPU,
} from '@nestri/protocol'
import type { GpuVerdict } from '@nestri/protocol'
import { standardOutput } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { makeConfig } from '../stream/config.ts'
import type { StreamerConfig } from '../stream/config.ts'
import { hardwareModeEnv } from '../stream/hardware-mode.ts'
import type { RunnerConfig } from './config.ts'
import { hostEnv } from './environments.ts'
import type { Mark } from './environments.ts'
import type { StepChange } from './steps/step-change.ts'

export interface Examined extends Pick<RunnerConfig, 'settings' | 'env'> {
  ofCard: Pick<StreamerConfig, 'verdict' | 'softwareMode'>
}

export interface Examination extends Pick<App, 'signal' | 'log'> {
  gpu: DrawingGpu | undefined
  mark: Mark
  onChange: (change: StepChange) => void
}

/** The room's settings, in its hardware mode if the card allows that. Prints a new verdict as a line of JSON. */
export async function examineCard(
  { settings, env }: Pick<RunnerConfig, 'settings' | 'env'>,
  { mark, onChange, ...examination }: Examination,
): Promise<Examined> {
  if (!needsVerdict(settings)) return { settings, env, ofCard: {} }
  // Loaded only here, because most rooms without a GPU never need it.
  const { findVerdict } = await import('../trial/verdict.ts')
  const ofPod = parseVerdicts(await readFile(POD_VERDICT_FILE, 'utf8').catch(() => '')) ?? []
  const known = mergeVerdicts(ofPod, settings.gpuVerdicts)
  const { encoderEnv } = makeConfig(hostEnv(env, mark, {}), 1)
  const onTrial = (): void => onChange({ step: 'streamer', state: 'waiting', reason: TRYING_GPU })
  const verdict = await findVerdict({ ...examination, settings, env: encoderEnv, known, onTrial })
  if (verdict !== undefined && !known.includes(verdict)) report(verdict, examination.log)
  const mode = hardwareModeEnv(settings, verdict)
  if (mode === undefined) return { settings, env, ofCard: { verdict } }
  const inMode = { ...env, ...mode }
  return { settings: fromStreamerEnv(inMode).settings, env: inMode, ofCard: { verdict, softwareMode: settings } }
}

function report(verdict: GpuVerdict, log: App['log']): void {
  standardOutput.write(`${JSON.stringify({ type: 'gpu-verdict', verdict })}\n`)
  for (const { format, zeroCopy, problem } of verdict.trials) {
    if (problem !== '') log.warn(`${format}${zeroCopy ? ' with zero copy' : ''} failed its trial: ${problem}`)
  }
}
