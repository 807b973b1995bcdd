// SPDX-License-Identifier: Apache-2.0
// Gets the verdict on a room's card before desktop and game start. Nothing of a game runs yet, so the runner's parent
// may trust what it prints now.

import { readFile } from 'node:fs/promises'
import { fromStreamerEnv, needsVerdict, parseVerdicts, POD_VERDICT_FILE, TRYING_GPU } from '@nestri/protocol'
import type { DrawingTrial, GpuVerdict } from '@nestri/protocol'
import { standardOutput } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { findNvidiaDriver, listGpus } from '../gpu/inventory.ts'
import { makeConfig } from '../stream/config.ts'
import type { StreamerConfig } from '../stream/config.ts'
import { hardwareModeEnv } from '../stream/hardware-mode.ts'
import type { VerdictOptions } from '../trial/verdict.ts'
import type { RunnerConfig } from './config.ts'
import { afterTrial, desktopName, usesCard } from './desktop/desktop-kinds.ts'
import { hostEnv, serviceEnv } from './environments.ts'
import type { Mark } from './environments.ts'
import { noteDisplay } from './game/reaper.ts'
import type { ChosenDesktop } from './room-desktop.ts'
import { askLauncher } from './shared-trial.ts'
import type { StepChange } from './steps/step-change.ts'

type Room = Pick<RunnerConfig, 'settings' | 'env'>

export interface Examined extends Room {
  /** From the desktop that has passed the trial. */
  chosen: ChosenDesktop
  ofCard: Pick<StreamerConfig, 'verdict' | 'softwareMode'>
}

export interface Examination extends Pick<App, 'signal' | 'log'> {
  chosen: ChosenDesktop
  mark: Mark
}

/** The room's desktops and settings, in its hardware mode if the card allows that. Prints a new verdict as a line of JSON. */
export async function examineCard(
  { settings, env, repeatsTrial = false }: Room & { repeatsTrial?: boolean },
  { onChange, ...examination }: Examination & { onChange: (change: StepChange) => void },
): Promise<Examined> {
  const justMade = repeatsTrial ? [] : (parseVerdicts(await readFile(POD_VERDICT_FILE, 'utf8').catch(() => '')) ?? [])
  let isNew = false
  const onTrial = (): void => {
    isNew = true
    onChange({ step: 'streamer', state: 'waiting', reason: TRYING_GPU })
  }
  const awaitShared = async (key: string): Promise<GpuVerdict[]> =>
    settings.sharesGpuTrial ? await askLauncher(key, examination.signal) : []
  const verdict = await verdictFor({ settings, env }, examination, { justMade, awaitShared, onTrial })
  if (verdict !== undefined) (isNew ? report : warnIfFailed)(verdict, examination.log)
  const chosen = { ...examination.chosen, kinds: afterTrial(examination.chosen.kinds, verdict?.drawing) }
  const mode = hardwareModeEnv(settings, verdict)
  if (mode === undefined) return { settings, env, chosen, ofCard: { verdict } }
  const inMode = { ...env, ...mode }
  return {
    settings: fromStreamerEnv(inMode).settings,
    env: inMode,
    chosen,
    ofCard: { verdict, softwareMode: settings },
  }
}

/** A remembered verdict or a new one. Undefined if no card can work for the room. */
export async function verdictFor(
  { settings, env }: Room,
  examination: Examination,
  more: Pick<VerdictOptions, 'justMade' | 'awaitShared' | 'onTrial'> = {},
): Promise<GpuVerdict | undefined> {
  const hasCard = listGpus().length > 0 || findNvidiaDriver() !== undefined || env['LIBVA_DRIVER_NAME'] !== undefined
  if (!hasCard || !needsVerdict(settings)) return undefined
  // Loaded only here, because rooms without a GPU never need it.
  const { findVerdict } = await import('../trial/verdict.ts')
  const { chosen, mark, log, signal } = examination
  const { encoderEnv } = makeConfig(hostEnv(env, mark, {}), 1)
  const names = chosen.kinds.filter(usesCard).map(desktopName)
  const desktops = names.length === 0 ? undefined : { names, run: async () => await tryDrawing(env, examination) }
  return await findVerdict({
    ...more,
    settings,
    gpu: chosen.gpu,
    env: encoderEnv,
    known: settings.gpuVerdicts,
    desktops,
    log,
    signal,
  })
}

async function tryDrawing(
  env: Room['env'],
  { chosen, mark, log, signal }: Examination,
): Promise<DrawingTrial | undefined> {
  const { chooseAttempt, tryDesktops } = await import('./desktop/drawing-trial.ts')
  const { tryDirectFrames } = await import('./direct-trial.ts')
  const { folder } = mark
  const onDisplay = (number: string): void => noteDisplay(folder, number)
  const attempts = await tryDesktops(chosen.kinds, {
    folder,
    env: serviceEnv(env, mark, 'desktop'),
    tryDirect: async (desktop) => await tryDirectFrames({ ...desktop, env, mark }),
    onDisplay,
    log,
    signal,
  })
  return attempts && chooseAttempt(attempts, chosen.kinds)
}

/** Whoever has repaired a driver would otherwise wonder why the room still avoids the card. */
function warnIfFailed({ trials, drawing, atUnixMs }: GpuVerdict, log: App['log']): void {
  if (!trials.some(({ excluded }) => excluded !== undefined) && !drawing?.problem) return
  const at = `${new Date(atUnixMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
  log.warn(
    `a part of the card's trial failed at ${at}, and that result still holds; docs/gpu.md#the-trial says how to repeat it`,
  )
}

function report(verdict: GpuVerdict, log: App['log']): void {
  standardOutput.write(`${JSON.stringify({ type: 'gpu-verdict', verdict })}\n`)
  const { drawing, trials, isInconclusive } = verdict
  if (drawing?.problem && drawing.renderer !== 'software')
    log.warn(`the card draws on ${drawing.desktop}, because ${drawing.problem}`)
  for (const { api, problem } of drawing?.direct ?? []) {
    if (problem !== '') log.warn(`direct frames of ${api} games failed their trial: ${problem}`)
  }
  for (const { format, zeroCopy, problem } of trials) {
    if (problem !== '') log.warn(`${format}${zeroCopy ? ' with zero copy' : ''} failed its trial: ${problem}`)
  }
  if (isInconclusive)
    log.info('the trial is repeated at the next start: the CPU was busy, or no encoder session was free')
}
