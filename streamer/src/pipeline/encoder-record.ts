// SPDX-License-Identifier: Apache-2.0
// What a record about an encoder says. Encoders are described by data, never recognised by property names: the same name
// means kbit/s in one element and bit/s in the next, and a wrong unit makes a bitrate immovable without any error.

import type { VideoCodec } from '@nestri/protocol'
import type { NativeElement } from '../addon/addon.ts'
import type { VideoSettings } from './settings.ts'

/** The registered element of that name, or null. */
export type Registry = (element: string) => NativeElement | null

/** What an encoder's properties may depend on. */
export type VideoInfo = Pick<VideoSettings, 'cores' | 'widthPx' | 'heightPx' | 'framerateFps' | 'maxBitrateKbps'>

/**
 * Something to set on the element: `property=value` texts of which the first that the element really has is taken,
 * because GStreamer renamed properties and values between versions.
 */
export interface Setting {
  anyOf: readonly string[]
  /** What it is for; shown when the element has none of the alternatives. */
  why: string
  /** The encoder is of no use without it; what its user can do about it. */
  orElse?: string
}

/** How the frames get from the capture to the encoder. */
export interface MemoryPath {
  /** Name in facts and status: `system`, `CUDAMemory`, `VAMemory`, `GLMemory` or `DMABuf`. */
  memory: string
  /** Memory in which the capture hands over its frames for this path. */
  from: 'system' | 'DMABuf'
  /** The 8-bit format that a capture into system memory delivers. It is usually the encoder's, so nothing converts again. */
  format: 'I420' | 'NV12'
  /** Texts that the encoder's sink caps must contain, e.g. `memory:CUDAMemory`. */
  features: readonly string[]
  /** Elements besides the encoder that the path needs. */
  needs: readonly string[]
  /** gst-launch text from raw video to the encoder's input. */
  launch: string
  /** The text ends in caps that may also name the stream's size: its elements scale. */
  scales?: true
}

/** Unit of a bitrate property: bits are per second. */
export type BitrateUnit = 'kbit' | 'bit'

export interface BitrateProperty {
  property: string
  unit: BitrateUnit
}

/** A property that bounds how much the encoder may spend ahead of its rate. */
export interface BufferProperty {
  property: string
  /** `ms` follows the bitrate by itself, `kbit` does not. */
  unit: 'ms' | 'kbit'
  /** Size in frame times. */
  frames: number
  /** Smallest size that the element does not silently replace by its default, in seconds. */
  leastSeconds?: number
  /**
   * `bitrate`: it is set with each bitrate, because that costs nothing more. `resize`: a change reopens the session, so a
   * constant bitrate is followed at each resize. Otherwise it is as large as the highest bitrate needs.
   */
  follows?: 'bitrate' | 'resize'
}

/** What is asked of the encoder's rate control. */
export interface RateSettings {
  /** Bitrate at the start, in kbit/s. */
  bitrateKbps: number
  /** Highest bitrate that will be asked for, in kbit/s. */
  maxBitrateKbps: number
  /** Constant quantizer on H.264's scale, 1..50. */
  quantizer: number
}

export type RateControl = VideoSettings['rateControl']

/** What a bitrate change while it runs costs. */
export type LiveBitrate =
  /** Nothing: it applies from the next frame. */
  | 'smooth'
  /** The driver opens the encoder again: a key frame each time, so changes must be rare and large. */
  | 'key-frame'

/** A version of GStreamer: major, minor, patch. */
export type GstreamerVersion = readonly [number, number, number]

export interface EncoderRecord {
  element: string
  codec: VideoCodec
  type: 'hardware' | 'software'
  /** GPUs that it runs on; empty for software. */
  vendors: readonly ('nvidia' | 'intel' | 'amd')[]
  /** Order of trying within its type: higher first. */
  rank: number
  /** Ways to it, best first. */
  paths: readonly MemoryPath[]
  bitrate: BitrateProperty
  /** Highest bitrate, where the element has a property for it, and in which modes it is set. */
  peakBitrate?: BitrateProperty & { in: readonly RateControl[] }
  /** Rate-control buffer, sized in frames; empty where the element has none. */
  buffers: readonly BufferProperty[]
  /**
   * What it is told of the bitrate while the picture rests, as a share: one that then spends less than it may would take longer
   * to make it sharp. Absent = all of it.
   */
  restingShare?: number
  /** It sizes each frame by the time since the last one, and so follows a game's rate by itself. */
  followsTimestamps?: true
  keyFrameDistance: {
    property: string
    /** Value that means no periodic key frame, or the largest distance where the element knows no such value. */
    infinite: number
    /** Largest distance in frames that the element takes; absent = any. */
    most?: number
  }
  /** Settings for the lowest latency, in any rate-control mode. */
  lowLatency: (video: VideoInfo) => readonly Setting[]
  /** Settings that replace those of the same property when quality goes first. Never reordering: latency stays bounded. */
  highQuality: (video: VideoInfo) => readonly Setting[]
  rateControl: Readonly<Record<RateControl, (rate: RateSettings) => readonly Setting[]>>
  /** It is known to put the parameter sets before each key frame itself. */
  sendsParameterSets?: true
  /** Whether it can encode 10 bits per sample. */
  hasTenBits?: true
  /** Settings that replace those of the same property for H.264's High profile. Absent = it stays with baseline. */
  highProfile?: readonly Setting[]
  /** Caps after the encoder, with 8 bits and the lowest profile. */
  outputCaps: string
  liveBitrate: LiveBitrate | ((info: NativeElement) => LiveBitrate)
  /** First version of GStreamer in which it does what a room needs, and what it does before. */
  since?: { version: GstreamerVersion; before: string }
  /** Before this version of GStreamer, a request gives no IDR frame, but setting the bitrate does. */
  idrOnRequestSince?: GstreamerVersion
  /** Some versions count frames instead of keeping their timestamps. It encodes in its input thread. */
  replacesTimestamps?: true
  /** Settings that replace those of the same property on AMD's cards. */
  onAmd?: (latency: VideoSettings['latency']) => readonly Setting[]
  /** Names of its elements on a GPU, or as a text why it has none there. */
  onDevice?: (device: GpuDevice, registry: Registry) => Readonly<Record<string, string>> | string
  /** What a reader of a report should know about it. */
  quirks: readonly string[]
}

/** Which GPU, when there are several. */
export interface GpuDevice {
  /** Index among the GPUs of its vendor, from 0. */
  index: number
  /** Render node without its folder, e.g. `renderD129`, or empty. */
  renderNode: string
}

/** A setting with one spelling. */
export function setting(text: string, why: string): Setting {
  return { anyOf: [text], why }
}

/** A setting with several spellings, the preferred one first. */
export function anyOf(texts: readonly string[], why: string): Setting {
  return { anyOf: texts, why }
}
