// SPDX-License-Identifier: Apache-2.0
// A session's desktop and video, from the game's own and what player and host have asked for. Pure.

import { formatSize, NESTRI_ROOM_DEFAULT_SPEC, parseSize } from '@nestri/protocol'
import type { NestriRoomSpec, VideoSize } from '@nestri/protocol'
import { appVideoSize, boundVideo, LOWEST_VIDEO } from '@nestri/protocol/library'
import type { VideoMode, VideoRequest, Wish } from '@nestri/protocol/library'

type VideoWish = Pick<Wish, 'video' | 'isDefaultSize' | 'maxSize' | 'hasGateway'>
type Display = NestriRoomSpec['display']

/** The largest video that a Moonlight app can get of this room. */
export function maxVideoSize({ display: { widthPixels, heightPixels }, video }: NestriRoomSpec): VideoSize {
  return parseSize(video.maxSize) ?? { widthPixels, heightPixels }
}

/** @param most only a found game has it; any other gets at most what its spec says */
export function sessionVideo(
  spec: NestriRoomSpec,
  wish: VideoWish,
  most: VideoMode | undefined,
): Pick<NestriRoomSpec, 'display' | 'video'> {
  const { display, video } = spec
  const { video: request } = wish
  if (request === undefined) return { display, video }
  const usual = { ...display, maxKbps: video.maxBitrateKbps }
  const { maxKbps, ...mode } =
    most === undefined
      ? boundVideo(forDesktop(spec, request), { usual, most: usual })
      : boundVideo(request, { usual, most })
  const desktop = most === undefined ? { ...display, ...mode } : foundDesktop(display, mode, wish)
  // A desktop that is smaller than the limit must not lower it for an app that resumes the session.
  const maxSize = formatSize((most && wish.maxSize) ?? maxVideoSize(spec))
  const bitrateKbps = Math.max(LOWEST_VIDEO.maxKbps, Math.round((maxKbps * video.bitrateKbps) / video.maxBitrateKbps))
  const mayResize = request.pinned !== true
  return {
    display: { ...desktop, followPlayer: display.followPlayer && mayResize },
    video: {
      ...video,
      ...((wish.hasGateway || desktop.pixelArt) && maxSize !== formatSize(desktop) && { maxSize }),
      bitrateKbps,
      maxBitrateKbps: maxKbps,
      minBitrateKbps: Math.min(video.minBitrateKbps, bitrateKbps),
      adaptiveResolution: video.adaptiveResolution && mayResize,
    },
  }
}

/** For an app, the desktop keeps its shape. It shrinks to fit the app's video, unless it is pixel art. */
function forDesktop(spec: NestriRoomSpec, request: VideoRequest): VideoRequest {
  const { display, video, runner } = spec
  const { widthPixels, heightPixels, ...rest } = request
  // A game's own image may be of a release that adds no bars. Only a desktop of the app's size suits that.
  const mayLackBars = runner.image !== '' && video.maxSize === undefined
  if (!request.hasBars || !widthPixels || !heightPixels || display.followPlayer || mayLackBars) return request
  if (display.pixelArt) return rest
  const size = appVideoSize({ widthPixels, heightPixels }, maxVideoSize(spec))
  const scale = Math.min(1, size.widthPixels / display.widthPixels, size.heightPixels / display.heightPixels)
  return { ...rest, heightPixels: display.heightPixels * scale }
}

function foundDesktop(display: Display, mode: Omit<VideoMode, 'maxKbps'>, { isDefaultSize }: VideoWish): Display {
  const hasOwnSize = formatSize(display) !== formatSize(NESTRI_ROOM_DEFAULT_SPEC.display)
  if (hasOwnSize && isDefaultSize) return { ...display, framerate: mode.framerate }
  const { pixelArt: _pixelArt, aspectRatio: _aspectRatio, ...plain } = display
  return { ...plain, ...mode }
}
