// SPDX-License-Identifier: Apache-2.0
// Finds the verdict on a room's card: a remembered one, or else that of a new trial.

import { MAX_TRIAL_MS, stillHolds, TOO_BUSY, VERDICT_REVISION } from '@nestri/protocol'
import type { DrawingTrial, GpuVerdict } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import { canOpenDevice, findNvidiaDriver, listGpus, WITHOUT_NVENC } from '../gpu/inventory.ts'
import { findLibraries, libraryFolders } from '../gpu/libraries.ts'
import { lackOfEncoder, onlyNvidiaCards } from '../gpu/only-nvenc.ts'
import { encoderRecord } from '../pipeline/encoders.ts'
import { type EncoderTrial, runTrial, type TrialOptions } from './run-trial.ts'
import { verdictKey } from './verdict-key.ts'

/** The limit of `GpuVerdict.card`. */
const MAX_CARD_CHARS = 500
const NOT_TRIED: Encoders = { trials: [], isInconclusive: false }
const NVENC_FILES = ['libnvidia-encode.so.1', 'gstreamer-1.0/libgstnvcodec.so']

type Encoders = EncoderTrial & Pick<GpuVerdict, 'withoutEncoder'>

export interface VerdictOptions extends Omit<TrialOptions, 'isTimed' | 'mustCopy' | 'withinMs'> {
  known: readonly GpuVerdict[]
  /** Made for this very start, so they count even if they are inconclusive. */
  justMade?: readonly GpuVerdict[]
  /** If the card may draw the room: the names of its desktops, best first, and their trial. Undefined = it was too slow. */
  desktops?: { names: readonly string[]; run: () => Promise<DrawingTrial | undefined> } | undefined
  /** Called instead of starting a trial at once. Returns what rooms that start at the same time have found. */
  awaitShared?: ((key: string) => Promise<readonly GpuVerdict[]>) | undefined
  /** Called when a trial begins. */
  onTrial?: () => void
}

/**
 * Returns the known verdict that holds for this card, or else another room's, and otherwise runs a trial. Undefined,
 * without any process, if no card can draw or encode for the room.
 * @throws only the reason of `signal`
 */
export async function findVerdict(options: VerdictOptions): Promise<GpuVerdict | undefined> {
  const { known, justMade = [], desktops } = options
  if (!mayEncodeInHardware(options) && desktops === undefined) return undefined
  const key = verdictKey(options)
  const usable = [...justMade, ...known.filter((verdict) => isComplete(verdict) && stillHolds(verdict, Date.now()))]
  const fits = (verdict: GpuVerdict): boolean => verdict.key === key
  return usable.find(fits) ?? (await options.awaitShared?.(key))?.find(fits) ?? (await tryCard(key, options))
}

/** An older operator passes a verdict on without the fields that it does not know. */
function isComplete({ revision, drawing }: GpuVerdict): boolean {
  return revision === VERDICT_REVISION && (drawing?.offload === undefined || drawing.direct !== undefined)
}

async function tryCard(key: string, options: VerdictOptions): Promise<GpuVerdict> {
  const { gpu, desktops, log } = options
  options.onTrial?.()
  const startedAtMs = performance.now()
  const drawing = await desktops?.run()
  const mustCopy = drawing !== undefined && drawing.desktop !== desktops?.names[0]
  const withinMs = MAX_TRIAL_MS - (performance.now() - startedAtMs)
  const { trials, withoutEncoder, isInconclusive } = mayEncodeInHardware(options)
    ? await tryEncoders({ ...options, mustCopy, withinMs })
    : NOT_TRIED
  log.info({ drawing, trials, tookMs: Math.round(performance.now() - startedAtMs) }, 'tried the card')
  const card = gpu?.renderer ?? findNvidiaDriver()?.names.join(', ') ?? ''
  return {
    key,
    card: card.slice(0, MAX_CARD_CHARS),
    atUnixMs: Date.now(),
    revision: VERDICT_REVISION,
    trials,
    ...(drawing && { drawing }),
    ...(withoutEncoder && { withoutEncoder }),
    ...((isInconclusive || (desktops !== undefined && wasTooBusy(drawing))) && { isInconclusive: true }),
  }
}

function wasTooBusy(drawing: DrawingTrial | undefined): boolean {
  return drawing === undefined || (drawing.direct ?? []).some(({ problem }) => problem === TOO_BUSY)
}

async function tryEncoders(options: TrialOptions): Promise<Encoders> {
  const { settings, gpu, env, log, signal } = options
  const nvidiaCards = onlyNvidiaCards(settings, gpu)
  const withoutEncoder = lackOfEncoder(nvidiaCards)
  if (withoutEncoder !== undefined) return { ...NOT_TRIED, withoutEncoder }
  try {
    const tried = await runTrial(options)
    if (tried.trials.length > 0) return tried
    const folders = libraryFolders(env)
    const missing = NVENC_FILES.find((name) => findLibraries(name, 64, folders).length === 0)
    // Without a free session, NVENC's plugin registers no encoder at all.
    if (missing === undefined) return { ...tried, isInconclusive: shouldHaveNvenc(gpu) }
    // Installing the file changes the key. A VA-API driver may only have been down, so rooms go on looking for that.
    return nvidiaCards === undefined ? tried : { ...tried, withoutEncoder: `${missing} is not installed` }
  } catch (error) {
    signal.throwIfAborted()
    log.warn(`the card's encoders could not be tried: ${messageOf(error)}`)
    return { trials: [], isInconclusive: true }
  }
}

function shouldHaveNvenc(gpu: TrialOptions['gpu']): boolean {
  const names = gpu === undefined ? (findNvidiaDriver()?.names ?? []) : [`${gpu.name} ${gpu.renderer}`]
  return (gpu?.vendor ?? 'nvidia') === 'nvidia' && !names.some((name) => WITHOUT_NVENC.test(name))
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
