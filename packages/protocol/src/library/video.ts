// SPDX-License-Identifier: Apache-2.0
// A player's own size, frame rate and bitrate, and the one function that bounds them. Pure.

import * as v from 'valibot'
import type { VideoSize } from '../messages/video-layout.ts'

export interface VideoMode {
  widthPixels: number
  heightPixels: number
  framerate: number
  maxKbps: number
}

/** The ranges of a room's fields. */
export const LOWEST_VIDEO: VideoMode = { widthPixels: 320, heightPixels: 240, framerate: 5, maxKbps: 100 }
export const HIGHEST_VIDEO: VideoMode = { widthPixels: 7_680, heightPixels: 4_320, framerate: 240, maxKbps: 200_000 }

/** Larger and more frequent frames have more in common, so the bitrate grows more slowly than the pixels per second. */
const BITRATE_EXPONENT = 0.75
/** Every Moonlight app offers these. Any other size has to be typed in. */
const APP_HEIGHTS = [720, 1_080, 1_440, 2_160]

const positive = v.pipe(v.number(), v.minValue(1), v.maxValue(2 ** 32))
const asked = v.exactOptional(positive)
/** What is missing is the game's default. With one side alone, the video keeps its shape. */
export const videoRequest = v.object({
  widthPixels: asked,
  heightPixels: asked,
  framerate: asked,
  maxKbps: asked,
  /** The size never changes in this session, neither with the line nor with a player's window. */
  pinned: v.exactOptional(v.boolean()),
  /** The size is that of a Moonlight app's video, which gets bars. So the game keeps its own shape. */
  hasBars: v.exactOptional(v.boolean()),
})
export type VideoRequest = v.InferOutput<typeof videoRequest>

/** A device's screen in its own pixels, the way round that it shows games, and its refresh rate. */
export const playerScreen = v.object({ widthPixels: positive, heightPixels: positive, framerate: asked })
export type PlayerScreen = v.InferOutput<typeof playerScreen>

function inRange(key: keyof VideoMode): v.GenericSchema<number> {
  return v.pipe(v.number(), v.integer(), v.minValue(LOWEST_VIDEO[key]), v.maxValue(HIGHEST_VIDEO[key]))
}
const videoMode = v.object({
  widthPixels: inRange('widthPixels'),
  heightPixels: inRange('heightPixels'),
  framerate: inRange('framerate'),
  maxKbps: inRange('maxKbps'),
})
/** What a player gets without asking, and the most that they can ask for. */
export const videoRules = v.object({ usual: videoMode, most: videoMode })
export type VideoRules = v.InferOutput<typeof videoRules>

/** What a session should get with a hardware encoder, and the host's limit for that. */
export const hardwareVideo = v.object({ wanted: videoRequest, most: videoMode })

/** Until a host sets others. Higher bitrates than `most` need larger socket buffers than Linux allows by default. */
export const DEFAULT_VIDEO_RULES: VideoRules = {
  usual: { widthPixels: 1_280, heightPixels: 720, framerate: 60, maxKbps: 8_000 },
  most: { widthPixels: 1_920, heightPixels: 1_080, framerate: 60, maxKbps: 20_000 },
}

/**
 * The mode nearest to `request` that a room accepts, with no more pixels, frames or bits than `most`. A size that is too
 * large keeps its shape as far as possible. Without a requested bitrate, the usual one is scaled with size and rate.
 */
export function boundVideo(request: VideoRequest, { usual, most }: VideoRules): VideoMode {
  const size = boundSize(request, { usual, most })
  const framerate = clamp(Math.round(request.framerate ?? usual.framerate), LOWEST_VIDEO.framerate, most.framerate)
  const load = (pixelsOf(size) * framerate) / (pixelsOf(usual) * usual.framerate)
  const kbps = Math.round(request.maxKbps ?? usual.maxKbps * load ** BITRATE_EXPONENT)
  return { ...size, framerate, maxKbps: clamp(kbps, LOWEST_VIDEO.maxKbps, most.maxKbps) }
}

/** Names the part of the default that is above its limit, if there is one. */
export function exceededVideoLimit({ usual, most }: VideoRules): string | undefined {
  if (pixelsOf(usual) > pixelsOf(most)) return 'size'
  if (usual.framerate > most.framerate) return 'frame rate'
  return usual.maxKbps > most.maxKbps ? 'bitrate' : undefined
}

/** The video of an app that asks for `wanted`: that size, or above `maxSize` a smaller one of the same shape. */
export function appVideoSize(wanted: VideoSize, maxSize: VideoSize): VideoSize {
  return boundSize(wanted, { usual: wanted, most: maxSize })
}

/** The largest size in the apps' menus that is within `maxSize`. If none is, `maxSize` itself. */
export function appSizeToChoose(maxSize: VideoSize): VideoSize {
  const offered = APP_HEIGHTS.map((heightPixels) => ({ widthPixels: (heightPixels * 16) / 9, heightPixels }))
  return offered.findLast((size) => pixelsOf(size) <= pixelsOf(maxSize)) ?? appVideoSize(maxSize, maxSize)
}

function boundSize(request: VideoRequest, { usual, most }: Record<keyof VideoRules, VideoSize>): VideoSize {
  const shape = usual.widthPixels / usual.heightPixels
  const width = request.widthPixels ?? (request.heightPixels ?? usual.heightPixels) * shape
  const height = request.heightPixels ?? width / shape
  const scale = Math.min(
    Math.max(1, LOWEST_VIDEO.widthPixels / width, LOWEST_VIDEO.heightPixels / height),
    Math.sqrt(pixelsOf(most) / (width * height)),
    HIGHEST_VIDEO.widthPixels / width,
    HIGHEST_VIDEO.heightPixels / height,
  )
  const heightPixels = evenSide(height * scale, LOWEST_VIDEO.heightPixels, pixelsOf(most) / LOWEST_VIDEO.widthPixels)
  return { widthPixels: evenSide(width * scale, LOWEST_VIDEO.widthPixels, pixelsOf(most) / heightPixels), heightPixels }
}

function evenSide(pixels: number, least: number, most: number): number {
  return 2 * clamp(Math.round(pixels / 2), least / 2, Math.floor(most / 2))
}

function pixelsOf({ widthPixels, heightPixels }: VideoSize): number {
  return widthPixels * heightPixels
}

function clamp(value: number, least: number, most: number): number {
  return Math.max(least, Math.min(most, value))
}
