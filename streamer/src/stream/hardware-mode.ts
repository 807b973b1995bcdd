// SPDX-License-Identifier: Apache-2.0
// `video.hardwareMode`: a larger and faster video for a room with a hardware encoder. If the CPU has to encode after all,
// the desktop keeps that mode, and the video goes back to the room's own. Pure.

import { formatOfCodec, streamerEnv } from '@nestri/protocol'
import type { GpuVerdict, Resolution, StreamSettings } from '@nestri/protocol'

/** The room's own mode, which is the most that a software encoder gets. */
export type SoftwareMode = Pick<StreamSettings, 'resolution' | 'framerateFps' | 'videoMaxBitrateKbps'>

/** The variables that the hardware mode replaces. Undefined without one, or if the card has failed in the room's format. */
export function hardwareModeEnv(
  settings: StreamSettings,
  verdict: GpuVerdict | undefined,
): Record<string, string> | undefined {
  const { videoHardwareMode: mode, pixelArt, aspectRatio } = settings
  const own = formatOfCodec(settings.videoCodec, settings.videoH264Profile)
  const hasPassed = verdict?.trials.some(({ format, zeroCopy, problem }) => format === own && !zeroCopy && !problem)
  if (mode === undefined || hasPassed !== true) return undefined
  const { resolution, framerateFps, videoBitrateKbps, videoMaxBitrateKbps, videoMinBitrateKbps } = streamerEnv
  // Viewers enlarge or stretch such a desktop, whose size is the game's own.
  const keepsSize = pixelArt || aspectRatio !== ''
  return {
    ...(!keepsSize && { [resolution.name]: resolution.format(mode) }),
    [framerateFps.name]: String(mode.framerateFps),
    [videoBitrateKbps.name]: String(mode.bitrateKbps),
    [videoMaxBitrateKbps.name]: String(mode.maxBitrateKbps),
    [videoMinBitrateKbps.name]: String(Math.min(settings.videoMinBitrateKbps, mode.bitrateKbps)),
  }
}

/** The settings for a software encoder in a room that is in its hardware mode. */
export function inSoftwareMode(settings: StreamSettings, mode: SoftwareMode): StreamSettings {
  return {
    ...settings,
    resolution: withinPixels(settings.resolution, mode.resolution),
    framerateFps: Math.min(settings.framerateFps, mode.framerateFps),
    videoMaxBitrateKbps: Math.min(settings.videoMaxBitrateKbps, mode.videoMaxBitrateKbps),
  }
}

/** `size`, scaled down to about the pixels of `limit` if it has more. */
export function withinPixels(size: Resolution, limit: Resolution): Resolution {
  const scale = Math.sqrt((limit.widthPx * limit.heightPx) / (size.widthPx * size.heightPx))
  const scaled = (side: number): number => 2 * Math.round((side * scale) / 2)
  return scale >= 1 ? size : { widthPx: scaled(size.widthPx), heightPx: scaled(size.heightPx) }
}
