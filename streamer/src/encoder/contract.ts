// SPDX-License-Identifier: Apache-2.0
// What the host and the encoder process say to each other, in the form of ../child/contract.ts. Parsing is in
// contract-parser.ts.

import type { EncoderFacts, StreamStats, VideoCodec } from '@nestri/protocol'
import type { NativeInput, NativeGamepads, NativeSource } from '../addon/addon.ts'
import type { EncoderPreference } from '../pipeline/choose.ts'
import type { AudioSettings, SoundDevice, VideoSettings } from '../pipeline/describe.ts'
import type { LiveBitrate } from '../pipeline/encoder-record.ts'
import type { Stage } from './stall-watchdog.ts'

/** Version of this file's messages; an encoder answers another one with `version-mismatch`. */
export const ENCODER_CONTRACT_VERSION = 1

/** Everything that a session is started with. */
export interface SessionRequest {
  source: NativeSource
  video: VideoSettings
  preference: EncoderPreference
  audio: AudioSettings | null
  /** The desktop that gets the input, or null. */
  input: NativeInput | null
  /** null = the game has no gamepads. */
  gamepads: NativeGamepads | null
  /** Whether players paste into the room and copy out of it. */
  sharesClipboard: boolean
  /** Where players' microphones are heard; null = nowhere. */
  microphone: SoundDevice | null
  /** `stun://host:port`, or empty. */
  stunServer: string
}

/** What can be asked of the encoder process. */
export type CommandBody =
  | { type: 'hello'; version: number }
  /** Chooses and probes an encoder, then captures and encodes. The offer follows as an event. Result: Started. */
  | { type: 'start'; session: SessionRequest }
  /** Probes every known encoder of `codecs` and reports each; for `--capabilities`. Result: ProbedEncoder[]. */
  | { type: 'probe'; video: VideoSettings; preference: EncoderPreference; codecs: readonly VideoCodec[] }
  | { type: 'answer'; sdp: string }
  | { type: 'bitrate'; bitrateKbps: number }
  /** Whether anybody sees the picture; until it is told somebody does. */
  | { type: 'watched'; watched: boolean }
  /** Half the frames, each with twice the bits: the player wants it sharp. */
  | { type: 'halved'; halved: boolean }
  | { type: 'keyframe'; reason: 'join' | 'request' | 'drop' }
  /** For tests, base64: in a room, input goes from the data channel to the injector without us. */
  | { type: 'input'; viewer: string; message: string }
  | { type: 'input-stream'; viewer: string; channel: 'input' | 'motion'; streamId: number }
  | { type: 'input-stream-closed'; streamId: number }
  /** Releases everything that this viewer holds down. */
  | { type: 'release'; viewer: string }
  /** Viewers who have neither keyboard nor mouse. Replaces the list before. */
  | { type: 'pads-only'; viewers: readonly string[] }
  /** Replaces encoder and webrtcbin while capture and game go on; a new offer follows. */
  /** `overlap`: the old connection goes on until the new one has taken over. */
  | { type: 'restart-encoder'; overlap?: boolean }
  /** Result: StreamStats. */
  | { type: 'stats' }
  /** Ends the session and the process. */
  | { type: 'stop' }

/** A command as it is on the wire. */
export type Command = CommandBody & { id: number }

/** Result of `hello`. */
export interface Capabilities {
  version: number
  backend: 'gstreamer' | 'stub'
  requestedBackend: 'gstreamer' | 'stub'
  /** Why another backend than the requested one speaks; empty when it is the requested one. */
  fallbackReason: string
  /** Version of GStreamer, empty with the stub. */
  gstreamer: string
  /** Elements of encoders that are registered and known. */
  encoders: string[]
}

/** Result of `start`. */
export interface Started {
  encoder: EncoderFacts
  /** Settings that the element has no property for. */
  missing: string[]
  /** What a bitrate change costs with this encoder. */
  liveBitrate: LiveBitrate
}

/** One encoder by one memory path, as it was found. */
export interface ProbedEncoder {
  name: string
  codec: VideoCodec
  type: 'hardware' | 'software'
  works: boolean
  /** Why not; empty when it works. */
  reason: string
  /** Median time to encode a frame in milliseconds; 0 where it does not work. */
  encodeMs: number
  missing: string[]
  quirks: string[]
  /** gst-launch text with which it was tried; empty where it does not fit at all. */
  launch: string
  /** Property of `encoder` that takes the bitrate, and how many of its units are one kbit/s. */
  bitrateProperty: string
  bitrateUnitsPerKbps: number
}

export type EncoderEvent =
  /** `ready` = both pipelines play, `streaming` = the relay gets media, `stopped` = the last event of a process. */
  | { type: 'status'; state: 'starting' | 'ready' | 'streaming' | 'stopped'; reason: string }
  | { type: 'offer'; sdp: string }
  | { type: 'connection'; state: 'new' | 'connecting' | 'connected' | 'disconnected' | 'failed' | 'closed' }
  /** Told before each probe, so that an encoder in which the process dies is known. Empty = the probes are over. */
  | { type: 'probing'; name: string }
  | { type: 'log'; level: 'debug' | 'info' | 'warn' | 'error'; message: string }
  /** Once a second while a session runs. */
  | { type: 'stats'; stats: StreamStats }
  | { type: 'video-stall'; stage: Stage; stalledMs: number; attempt: number }
  | { type: 'video-transition'; stage: string; before: string; after: string }
  | { type: 'input-ready'; streamId: number }
  /** The session cannot go on; the process ends after it. `encoder` = the candidate that failed, empty where none did. */
  | { type: 'error'; code: string; message: string; encoder: string }
