// SPDX-License-Identifier: Apache-2.0
// The GPU and codec that the host chooses for a library, and what a session really got.

import * as v from 'valibot'
import type { VideoFormat } from '../media/video-formats.ts'

/** As `gpu.vendor`, `gpu.name` and `video.codec` of a room. A game's own choice wins. */
export const graphicsChoice = v.object({
  vendor: v.picklist(['auto', 'nvidia', 'amd', 'intel']),
  name: v.pipe(
    v.string(),
    v.regex(/^([!-~]([ -~]{0,126}[!-~])?)?$/, 'must be at most 128 ASCII characters without spaces at either end'),
  ),
  codec: v.picklist(['h264', 'h265', 'av1', 'vp8']),
  /** With `h264`: the host has chosen no codec. It is a field of its own, so that earlier releases still read `codec`. */
  isCodecAutomatic: v.exactOptional(v.literal(true)),
})
export type GraphicsChoice = v.InferOutput<typeof graphicsChoice>

export const DEFAULT_GRAPHICS: GraphicsChoice = { vendor: 'auto', name: '', codec: 'h264', isCodecAutomatic: true }

/** The host's codec, or `auto`. `isCodecAutomatic` counts only with `h264`. */
export function codecChoice({ codec, isCodecAutomatic }: GraphicsChoice): GraphicsChoice['codec'] | 'auto' {
  return isCodecAutomatic && codec === 'h264' ? 'auto' : codec
}

/** What draws and encodes a running room. */
export interface GraphicsView {
  /** GStreamer element. */
  encoder: string
  encoderType: 'hardware' | 'software'
  format?: VideoFormat
  /** Whether frames reach a hardware encoder without a copy. Missing for a software encoder. */
  zeroCopy?: boolean
  /** Why they are copied although the room asks for zero copy. */
  copyReason?: string
  /** As in `EncoderInfo`. */
  directFrames?: true
  /** A GPU as its driver names it, or `software`. Missing if the room has no desktop of its own. */
  renderer?: string
  /** Kinds of games that do not reach the GPU which draws the others, such as `32-bit OpenGL`. */
  offGpu?: string[]
  /** What draws them instead and why, in sentences. */
  offGpuReason?: string
  /** As in `EncoderInfo`. */
  direct3d?: string
  /** Why the CPU draws or encodes, in sentences. Missing if the GPU does both. */
  cpuReason?: string
}

const FORMAT_TITLES: Readonly<Record<VideoFormat, string>> = {
  av1: 'AV1',
  h265: 'H.265',
  'h264-high': 'H.264 High',
  h264: 'H.264',
  vp8: 'VP8',
}

/** Without the versions of driver and kernel, which Mesa appends in brackets. */
export function rendererName(renderer: string): string {
  return renderer.replace(/ \([^()]*\)$/, '')
}

/** `encoded by vah264enc (hardware), drawn by AMD Radeon RX 7600, H.264 High with zero copy`. */
export function graphicsText({
  encoder,
  encoderType,
  format,
  zeroCopy,
  directFrames,
  renderer,
  offGpu,
  direct3d,
}: GraphicsView): string {
  const encoded = `encoded by ${encoder} (${encoderType})`
  const path = zeroCopy === undefined ? '' : zeroCopy ? ' with zero copy' : ' from copied frames'
  const sent = format && FORMAT_TITLES[format] + (directFrames ? ' with frames directly from the game' : path)
  const except = offGpu ? ` (not ${offGpu.join(' or ')})` : ''
  const drawn = renderer && `drawn by ${renderer === 'software' ? 'the CPU' : rendererName(renderer)}${except}`
  return [encoded, drawn, sent, direct3d && `Direct3D through ${direct3d}`].filter(Boolean).join(', ')
}

/** Why the CPU draws, encodes or copies, in sentences. Undefined if there is nothing to explain. */
export function graphicsNote({ cpuReason, offGpuReason, copyReason }: GraphicsView): string | undefined {
  return (
    [cpuReason, offGpuReason, copyReason && `Copying: ${copyReason.replace(/[.:\s]*$/, '.')}`]
      .filter(Boolean)
      .join(' ') || undefined
  )
}
