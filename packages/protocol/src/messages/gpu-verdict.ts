// SPDX-License-Identifier: Apache-2.0
// How a card drew and encoded in its trial. Launcher and operator remember it, out of every game's reach.

import * as v from 'valibot'
import { counter, measure, shortText, text } from './message.ts'
import { VIDEO_FORMATS, videoFormat } from '../media/video-formats.ts'

const size = v.object({ widthPx: counter, heightPx: counter })

/** One format, by one path from the desktop to the encoder. */
const pathTrial = v.object({
  format: videoFormat,
  zeroCopy: v.boolean(),
  /** GStreamer element, such as `vah264enc`. */
  encoder: shortText,
  /** Why it failed; empty if it passed. */
  problem: text,
  /** Median time from the capture of a frame until it is encoded; 0 if it failed. */
  frameMs: measure,
  // Runners of 0.3.0 lack the following.
  /** The encoder that passed, with its memory path: `vah264enc (VAMemory)`. */
  passed: v.exactOptional(shortText),
  /** Those that sent a wrong picture, crashed or hung, and the first one's problem. No room uses them for this format. */
  excluded: v.exactOptional(v.object({ names: v.pipe(v.array(shortText), v.maxLength(16)), problem: text })),
  /** The driver pads each side of the video to a multiple of this, and does not tell decoders. */
  alignment: v.exactOptional(size),
})
export type PathTrial = v.InferOutput<typeof pathTrial>

/** Whether the GPU drew the frame of a game with this API and word size. */
export const gameFrame = v.object({
  /** `OpenGL` is GLX, which most games use. */
  api: v.picklist(['OpenGL', 'EGL', 'Vulkan']),
  bits: v.picklist([32, 64]),
  onGpu: v.boolean(),
  /** The GPU as this API names it, or what draws instead and why. */
  detail: shortText,
})
export type GameFrame = v.InferOutput<typeof gameFrame>
export const gameFrames = v.pipe(v.array(gameFrame), v.maxLength(6))

/** Such as `Vulkan` or `32-bit OpenGL`. */
export function gameKindOf({ api, bits }: { api: string; bits: number }): string {
  return bits === 32 ? `32-bit ${api}` : api
}

/** The APIs whose games can hand their frames directly to the encoder (ADR 71). */
export const DIRECT_APIS = ['OpenGL', 'Vulkan'] as const
export type DirectApi = (typeof DIRECT_APIS)[number]

/** Whether the direct frames of a game with this API were decoded right. */
const directTrial = v.object({
  api: v.picklist(DIRECT_APIS),
  /** Why it failed; empty if it passed. */
  problem: text,
})
export type DirectTrial = v.InferOutput<typeof directTrial>
/** The problem of a trial of direct frames that could not tell. It makes the verdict inconclusive. */
export const TOO_BUSY = 'the machine was too busy'

/** The desktop on which rooms start. */
const drawingTrial = v.object({
  /** Such as `labwc with Vulkan`. */
  desktop: shortText,
  /** How an NVIDIA card draws on Xvfb. */
  offload: v.exactOptional(shortText),
  /** What draws OpenGL games there: the GPU as its driver names it, or `software`. */
  renderer: text,
  /** Why the best desktop was not taken, or why the CPU draws on it; empty if all is well. */
  problem: text,
  frames: gameFrames,
  /** What games get in place of a driver that did not draw its frame, such as `Vulkan on the CPU`. */
  substitutes: v.exactOptional(v.pipe(v.array(shortText), v.maxLength(4))),
  /** With `offload`: one for each of those APIs that the card draws. An operator of 0.4.0 drops this field. */
  direct: v.exactOptional(v.pipe(v.array(directTrial), v.maxLength(DIRECT_APIS.length))),
})
export type DrawingTrial = v.InferOutput<typeof drawingTrial>

export const gpuVerdict = v.object({
  /** A digest of card, driver, their versions and ours. A verdict holds only for its key. */
  key: shortText,
  /** For people: the card as its driver names it. */
  card: text,
  atUnixMs: counter,
  /** Missing in verdicts of 0.3.0, and after its operator has passed one on without the fields that it does not know. */
  revision: v.exactOptional(counter),
  /** A format or path that the card does not have is left out. */
  trials: v.pipe(v.array(pathTrial), v.maxLength(2 * VIDEO_FORMATS.length)),
  /** Missing if the room has no desktop that the card could draw. */
  drawing: v.exactOptional(drawingTrial),
  /** Why the card can have no encoder while the key holds, such as `NVIDIA H200 has no video encoder`. */
  withoutEncoder: v.exactOptional(text),
  /** The CPU was too busy, or no encoder session was free. The next room repeats the trial. */
  isInconclusive: v.exactOptional(v.literal(true)),
})
export type GpuVerdict = v.InferOutput<typeof gpuVerdict>

export const VERDICT_REVISION = 3

/** The variables that choose or configure a card's drivers, and so change what it does in its trial. */
export const DRIVER_VARIABLE: RegExp =
  /^(LD_LIBRARY_PATH|GBM_BACKENDS_PATH|LIBVA_DRIVER(_NAME|S_PATH)|MESA_LOADER_DRIVER_OVERRIDE|AMD_DEBUG|NVIDIA_DRIVER_CAPABILITIES|LIBGL_ALWAYS_SOFTWARE|VK_(ICD_FILENAMES|(ADD_)?DRIVER_FILES))$/

/** Enough for the kinds of cards and drivers of a cluster. */
export const MAX_VERDICTS = 8
const verdictList = v.pipe(v.array(gpuVerdict), v.maxLength(MAX_VERDICTS))

/** The reason of a streamer that is `waiting` for a trial. */
export const TRYING_GPU = "trying the GPU's encoders, once for this driver"
/** The longest that a trial takes, on a very slow machine. It fits into the 300 s that the operator waits for a room. */
export const MAX_TRIAL_MS = 240_000
/** The reason of a streamer that is `waiting` for the verdict of another room. */
export const AWAITING_TRIAL = 'waiting for another room to finish its trial of the GPU'
/** After this wait a room runs a trial of its own. */
export const MAX_TRIAL_WAIT_MS = 60_000

/** How the doctor's verdict begins for a card that passes and has no encoder. */
export const DRAWS_ONLY = 'pass, for drawing only.'

/** Where a pod's init container leaves the verdict of its card for the runner. */
export const POD_VERDICT_FILE = '/run/nestri-gpu/verdicts.json'
/** Where the operator tells that container `try`, `wait`, or the verdicts of another pod on its node as JSON. */
export const POD_TURN_FILE = '/run/nestri-gpu-turn/turn'
export const TRIAL_TURN = { try: 'try', wait: 'wait' } as const

/** Reads a JSON list of verdicts; undefined if the text is anything else. */
export function parseVerdicts(json: string): GpuVerdict[] | undefined {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), verdictList), json)
  return parsed.success ? parsed.output : undefined
}

/** The newest conclusive verdict of each key, newest first. The oldest are dropped. */
export function mergeVerdicts(...lists: readonly (readonly GpuVerdict[])[]): GpuVerdict[] {
  const all = lists
    .flat()
    .filter(({ isInconclusive }) => !isInconclusive)
    .toSorted((a, b) => b.atUnixMs - a.atUnixMs)
  return all.filter(({ key }, at) => all.findIndex((other) => other.key === key) === at).slice(0, MAX_VERDICTS)
}

/** A driver may recover without an update, for example after a reboot. */
const FAILURE_HOLDS_MS = 24 * 3_600_000
/** Desktops also fail while another program has all of the card's memory, and a room on the CPU is hardly playable. */
const CPU_DRAWING_HOLDS_MS = 10 * 60_000

/** For how long rooms may rely on a verdict. One that lacks encoders for no known reason counts as a failure. */
export function holdsForMs({ trials, drawing, withoutEncoder, isInconclusive }: GpuVerdict): number {
  if (isInconclusive) return 0
  if (drawing?.renderer === 'software') return drawing.problem === '' ? FAILURE_HOLDS_MS : CPU_DRAWING_HOLDS_MS
  if (drawing?.problem || drawing?.substitutes !== undefined) return FAILURE_HOLDS_MS
  if (drawing?.direct?.some(({ problem }) => problem !== '')) return FAILURE_HOLDS_MS
  const encodes = trials.length > 0 && trials.every(({ problem, excluded }) => problem === '' && excluded === undefined)
  return encodes || withoutEncoder !== undefined ? Number.POSITIVE_INFINITY : FAILURE_HOLDS_MS
}

export function stillHolds(verdict: GpuVerdict, nowUnixMs: number): boolean {
  return Math.abs(nowUnixMs - verdict.atUnixMs) < holdsForMs(verdict)
}
