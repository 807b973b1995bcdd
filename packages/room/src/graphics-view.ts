// SPDX-License-Identifier: Apache-2.0
// Turns a runner's report of its encoder into what the host is shown. Pure.

import { formatOfCodec, gameKindOf } from '@nestri/protocol'
import type { EncoderInfo, NestriRoomSpec } from '@nestri/protocol'
import type { GraphicsView } from '@nestri/protocol/library'

/**
 * What draws and encodes a room, and why the CPU does if it does.
 * @param withoutGpu why the room has no GPU at all. It replaces the runner's list of what it has tried
 */
export function graphicsView(spec: NestriRoomSpec, info: EncoderInfo, withoutGpu?: string): GraphicsView {
  const { name, type, codec, h264Profile, copies, copyReason, directFrames, renderer, direct3d } = info
  const whole = withoutGpu ?? (spec.gpu.mode === 'none' ? 'The room has gpu.mode: none' : undefined)
  const reasons =
    whole !== undefined && type === 'software' ? [whole] : [drawingReason(spec, info), encodingReason(info)]
  const cpuReason = reasons.flatMap((reason) => (reason ? reason.replace(/[.:\s]*$/, '.') : [])).join(' ')
  return {
    encoder: name,
    encoderType: type,
    format: formatOfCodec(codec, h264Profile),
    ...(type === 'hardware' && { zeroCopy: copies?.length === 0, ...(copyReason && { copyReason }) }),
    ...(directFrames && { directFrames }),
    ...(renderer !== undefined && { renderer }),
    ...offGpuOf(
      renderer,
      [...(info.drawing ?? []), ...(info.eglDrawing ?? [])].filter(({ onGpu }) => !onGpu),
    ),
    ...(direct3d !== undefined && { direct3d }),
    ...(cpuReason !== '' && { cpuReason }),
  }
}

/** Names the kinds of games that miss a GPU which draws the others, and the causes. */
export function offGpuOf(
  renderer: string | undefined,
  missed: readonly { api: string; bits: number; detail?: string }[] = [],
): Pick<GraphicsView, 'offGpu' | 'offGpuReason'> {
  if (renderer === 'software' || missed.length === 0) return {}
  const causes = [...Map.groupBy(missed, ({ detail }) => detail)].flatMap(([detail, frames]) =>
    detail ? `${frames.map(gameKindOf).join(' and ')}: ${detail}.` : [],
  )
  return { offGpu: missed.map(gameKindOf), ...(causes.length > 0 && { offGpuReason: causes.join(' ') }) }
}

function drawingReason({ pipeline }: NestriRoomSpec, { renderer, rendererReason }: EncoderInfo): string | undefined {
  if (renderer !== 'software') return undefined
  const reason = pipeline.softwareRender ? 'the room has pipeline.softwareRender' : rendererReason
  return reason && `Drawing: ${reason}`
}

function encodingReason({ type, fallbackReason }: EncoderInfo): string | undefined {
  return type === 'hardware' ? undefined : `Encoding: ${fallbackReason || 'the room asks for a software encoder'}`
}
