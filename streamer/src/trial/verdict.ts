// SPDX-License-Identifier: Apache-2.0
// Finds the verdict on a room's card: a remembered one, or else that of a new trial.

import { stillHolds } from '@nestri/protocol'
import type { GpuVerdict, PathTrial } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import { canOpenDevice, findNvidiaDriver, listGpus } from '../gpu/inventory.ts'
import { encoderRecord } from '../pipeline/encoders.ts'
import { runTrial, type TrialOptions } from './run-trial.ts'
import { verdictKey } from './verdict-key.ts'

/** The limit of `GpuVerdict.card`. */
const MAX_CARD_CHARS = 500

export interface VerdictOptions extends Omit<TrialOptions, 'isTimed'> {
  known: readonly GpuVerdict[]
  /** Called when a trial begins. */
  onTrial?: () => void
}

/**
 * Returns the element of `known` that holds for this card, and otherwise runs a trial. Undefined, without any process,
 * if the room can have no hardware encoder.
 * @throws only the reason of `signal`
 */
export async function findVerdict(options: VerdictOptions): Promise<GpuVerdict | undefined> {
  const { gpu, known, log, signal } = options
  if (!mayEncodeInHardware(options)) return undefined
  const key = verdictKey(options)
  const remembered = known.find((verdict) => verdict.key === key && stillHolds(verdict, Date.now()))
  if (remembered !== undefined) return remembered
  options.onTrial?.()
  const startedAtMs = performance.now()
  const trials = await runTrial(options).catch((error: unknown): PathTrial[] => {
    signal.throwIfAborted()
    log.warn(`the card's encoders could not be tried: ${messageOf(error)}`)
    return []
  })
  log.info({ trials, tookMs: Math.round(performance.now() - startedAtMs) }, "tried the card's encoders")
  const card = gpu?.renderer ?? findNvidiaDriver()?.names.join(', ') ?? ''
  return { key, card: card.slice(0, MAX_CARD_CHARS), atUnixMs: Date.now(), trials }
}

/** A card may encode although it cannot draw. NVENC needs no render node, nor does a VA-API driver that is named. */
function mayEncodeInHardware({ settings, gpu, env }: VerdictOptions): boolean {
  const type = settings.videoEncoder === '' ? settings.videoEncoderType : encoderRecord(settings.videoEncoder)?.type
  if (settings.gpuMode === 'none' || type !== 'hardware') return false
  return (
    gpu !== undefined ||
    env['LIBVA_DRIVER_NAME'] !== undefined ||
    findNvidiaDriver()?.hasDevice === true ||
    listGpus().some(({ vendor, renderNode }) => vendor !== 'other' && canOpenDevice(renderNode))
  )
}
