// SPDX-License-Identifier: Apache-2.0
// The GPU and codec that the host chooses for a library, and what a session really got.

import * as v from 'valibot'

/** As `gpu.vendor`, `gpu.name` and `video.codec` of a room. A game's own choice wins. */
export const graphicsChoice = v.object({
  vendor: v.picklist(['auto', 'nvidia', 'amd', 'intel']),
  name: v.pipe(
    v.string(),
    v.regex(/^([!-~]([ -~]{0,126}[!-~])?)?$/, 'must be at most 128 ASCII characters without spaces at either end'),
  ),
  codec: v.picklist(['h264', 'h265', 'av1', 'vp8']),
})
export type GraphicsChoice = v.InferOutput<typeof graphicsChoice>

export const DEFAULT_GRAPHICS: GraphicsChoice = { vendor: 'auto', name: '', codec: 'h264' }

/** What draws and encodes a running room. */
export interface GraphicsView {
  /** GStreamer element. */
  encoder: string
  encoderType: 'hardware' | 'software'
  /** A GPU as its driver names it, or `software`. Missing if the room has no desktop of its own. */
  renderer?: string
  /** As in `EncoderInfo`. */
  direct3d?: string
  /** Why the CPU draws or encodes, in sentences. Missing if the GPU does both. */
  cpuReason?: string
}

/** `encoded by vah264enc (hardware), drawn by AMD Radeon RX 7600`. */
export function graphicsText({ encoder, encoderType, renderer, direct3d }: GraphicsView): string {
  const encoded = `encoded by ${encoder} (${encoderType})`
  // Mesa appends the versions of driver and kernel in brackets.
  const drawn = renderer && `drawn by ${renderer === 'software' ? 'the CPU' : renderer.replace(/ \([^()]*\)$/, '')}`
  return [encoded, drawn, direct3d && `Direct3D through ${direct3d}`].filter(Boolean).join(', ')
}
