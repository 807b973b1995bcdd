// SPDX-License-Identifier: Apache-2.0
// The commands and events between the host and the encoder process, in the line protocol of @nestri/native. The types
// are inferred from the schemas.

import { commandParser, count, longText, name, outputParser, sdp, type WithoutId } from '@nestri/native'
import { encoderInfo, linkReport, MAX_INPUT_BYTES, pointerUpdate, streamStats } from '@nestri/protocol'
import * as v from 'valibot'
import { loopbackStep, patternStep } from '../addon/loopback.ts'
import { captureSource, directOptions, frameSize, framing, seatedPlayer } from '../addon/options.ts'
import {
  audioSettings,
  codec,
  encoderPreference,
  encoderType,
  kbps,
  soundDevice,
  videoSettings,
} from '../pipeline/settings.ts'
import { STAGES } from './stall-watchdog.ts'

/** Version of this file's messages; an encoder answers another one with `version-mismatch`. */
export const ENCODER_CONTRACT_VERSION = 1

const id = count
const base64 = v.pipe(v.string(), v.base64(), v.maxLength(Math.ceil(MAX_INPUT_BYTES / 3) * 4))
const backend = v.picklist(['gstreamer', 'stub'])

/** Everything that a session is started with. */
const session = v.object({
  source: captureSource,
  video: videoSettings,
  preference: encoderPreference,
  audio: v.nullable(audioSettings),
  /** Where players' microphones are played; null = nowhere. */
  microphone: v.nullable(soundDevice),
  /** For the doctor: a file that gets a thumbnail of each frame, decoded from the encoder's output. */
  decodeTo: v.exactOptional(longText),
  /** For `nestri check`: a file that is replaced with the newest decoded frame. The encoder then never rests. */
  lastFrameTo: v.exactOptional(longText),
  ...directOptions.entries,
})
export type SessionRequest = v.InferOutput<typeof session>

/** What one encoder did in the last second. */
const encoderLoad = v.object({
  frames: count,
  /** New frames that were overtaken while it was busy. */
  missed: count,
  spentKbps: count,
})
export type EncoderLoad = v.InferOutput<typeof encoderLoad>

const command = v.variant('type', [
  /** Result: Capabilities. */
  v.object({ type: v.literal('hello'), id, version: count }),
  /** Chooses and probes an encoder, then captures and encodes. The offer follows as an event. Result: Started. */
  v.object({ type: v.literal('start'), id, session }),
  /** Probes every known encoder of `codecs`; for `--capabilities`. Result: ProbedEncoder[]. */
  v.object({
    type: v.literal('probe'),
    id,
    video: videoSettings,
    preference: encoderPreference,
    codecs: v.pipe(v.array(codec), v.readonly()),
  }),
  /** Chooses the encoder for `loopback`, as `start` would. Result: its name, or empty if none is registered. */
  v.object({ type: v.literal('choose-loopback'), id, video: videoSettings, preference: encoderPreference }),
  /** The encoders that `start` would probe, in that order. Result: ListedEncoder[]. */
  v.object({ type: v.literal('list-loopbacks'), id, preference: encoderPreference }),
  /** Takes one of them for the loopbacks, without a probe. `compositor` is the socket to capture from, or empty. */
  v.object({
    type: v.literal('take-loopback'),
    id,
    video: videoSettings,
    preference: encoderPreference,
    name,
    compositor: longText,
  }),
  /** One step of a card's trial, on the first rendition. Blocks the process. Result: FittedPatternResult. */
  v.object({ type: v.literal('loopback-pattern'), id, step: patternStep }),
  /** One step of the encoder test; null closes the rendition's encoder. Blocks the process. Result: LoopbackResult. */
  v.object({
    type: v.literal('loopback'),
    id,
    rendition: v.picklist(['first', 'second']),
    step: v.nullable(loopbackStep),
  }),
  v.object({ type: v.literal('answer'), id, sdp }),
  v.object({ type: v.literal('bitrate'), id, bitrateKbps: kbps }),
  /** Skips frames for so long, while a queue in the network drains. */
  v.object({ type: v.literal('pause'), id, ms: count }),
  /** Starts or changes the second rendition; null stops it, as a new connection does. See the event `second-failed`. */
  v.object({ type: v.literal('second'), id, target: v.nullable(v.object({ bitrateKbps: kbps, size: frameSize })) }),
  v.object({ type: v.literal('pause-second'), id, ms: count }),
  /** Whether anybody is watching; true until this is sent. */
  v.object({ type: v.literal('watched'), id, watched: v.boolean() }),
  /** Half the frames, each with twice the bits, for a player who prefers sharpness. */
  v.object({ type: v.literal('halved'), id, halved: v.boolean() }),
  /** While it is on, the pointer of an X server comes as `pointer` events, and is left out of the video. */
  v.object({ type: v.literal('send-pointer'), id, on: v.boolean() }),
  /** Until this is sent, the whole desktop is streamed at the size of the session request. */
  v.object({ type: v.literal('framing'), id, framing }),
  v.object({ type: v.literal('keyframe'), id, reason: v.picklist(['join', 'request', 'drop']) }),
  /** For tests. In a room, input goes from the data channel straight to the injector. */
  v.object({ type: v.literal('input'), id, viewer: name, message: base64 }),
  v.object({
    type: v.literal('input-stream'),
    id,
    viewer: name,
    channel: v.picklist(['input', 'motion']),
    streamId: count,
  }),
  v.object({ type: v.literal('input-stream-closed'), id, streamId: count }),
  /** Releases everything that this viewer holds down. */
  v.object({ type: v.literal('release'), id, viewer: name }),
  /** Viewers who have neither keyboard nor mouse. Replaces the previous list. */
  v.object({ type: v.literal('pads-only'), id, viewers: v.pipe(v.array(name), v.readonly()) }),
  v.object({ type: v.literal('seats'), id, players: v.pipe(v.array(seatedPlayer), v.readonly()) }),
  v.object({ type: v.literal('keyboard-layout'), id, layout: name }),
  /**
   * Replaces encoder and webrtcbin while capture and game go on; a new offer follows. With `overlap`, the old connection
   * stays until the new one has taken over.
   */
  v.object({ type: v.literal('restart-encoder'), id, overlap: v.exactOptional(v.boolean()) }),
  /** Result: StreamStats. */
  v.object({ type: v.literal('stats'), id }),
  /** For the card's trial, which cannot wait for the next second's stats. Result: DirectState. */
  v.object({ type: v.literal('direct-state'), id }),
  /** Ends the session and the process. */
  v.object({ type: v.literal('stop'), id }),
])
export type Command = v.InferOutput<typeof command>
export type CommandBody = WithoutId<Command>

/** Result of `hello`. */
export const capabilitiesResult = v.object({
  version: count,
  backend,
  requestedBackend: backend,
  /** Why the requested backend is not used; empty if it is. */
  fallbackReason: longText,
  /** Version of GStreamer, empty with the stub. */
  gstreamer: name,
  /** Elements of encoders that are registered and known. */
  encoders: v.array(name),
})
export type Capabilities = v.InferOutput<typeof capabilitiesResult>

/** Result of `start`. */
export const startedResult = v.object({
  encoder: encoderInfo,
  /** Settings that the element has no property for. */
  missing: v.array(longText),
  /** What a bitrate change costs with this encoder. */
  liveBitrate: v.picklist(['smooth', 'key-frame']),
})
export type Started = v.InferOutput<typeof startedResult>

/** Result of `direct-state`. */
export const directStateResult = v.object({
  /** Whether the game hands its frames directly to the encoder now. */
  isDirect: v.boolean(),
  framesEncoded: count,
})
export type DirectState = v.InferOutput<typeof directStateResult>

/** The probe result of one encoder with one memory path. */
const probedEncoder = v.object({
  name,
  codec,
  type: encoderType,
  works: v.boolean(),
  /** Why not; empty if it works. */
  reason: longText,
  /** Median time to encode a frame; 0 if it does not work. */
  encodeMs: v.number(),
  missing: v.array(longText),
  quirks: v.array(longText),
  /** gst-launch text with which it was tried; empty if it was ruled out before. */
  launch: longText,
  /** Property of `encoder` that takes the bitrate, and how many of its units are one kbit/s. */
  bitrateProperty: name,
  bitrateUnitsPerKbps: v.number(),
})
export type ProbedEncoder = v.InferOutput<typeof probedEncoder>
export const probedResult = v.array(probedEncoder)

/** One encoder with one memory path. */
const listedEncoder = v.object({ name, element: name, isZeroCopy: v.boolean() })
export type ListedEncoder = v.InferOutput<typeof listedEncoder>
export const listedResult = v.array(listedEncoder)

const event = v.variant('type', [
  /** `ready` = both pipelines play, `streaming` = the relay gets media, `stopped` = the last event of a process. */
  v.object({
    type: v.literal('status'),
    state: v.picklist(['starting', 'ready', 'streaming', 'stopped']),
    reason: longText,
  }),
  v.object({ type: v.literal('offer'), sdp }),
  v.object({
    type: v.literal('connection'),
    state: v.picklist(['new', 'connecting', 'connected', 'disconnected', 'failed', 'closed']),
  }),
  /** Sent before each probe, so that the host knows which encoder crashed the process. Empty = probing is over. */
  v.object({ type: v.literal('probing'), name }),
  v.object({ type: v.literal('log'), level: v.picklist(['debug', 'info', 'warn', 'error']), message: longText }),
  /** Once a second while a session runs. */
  v.object({ type: v.literal('stats'), stats: streamStats }),
  /** Follows each `stats`. */
  v.object({ type: v.literal('load'), first: encoderLoad, second: encoderLoad }),
  /** The second encoder has stopped by itself. The first goes on. */
  v.object({ type: v.literal('second-failed'), message: longText }),
  v.object({ type: v.literal('video-stall'), stage: v.picklist(STAGES), stalledMs: count, attempt: count }),
  v.object({ type: v.literal('video-transition'), stage: name, before: longText, after: longText }),
  /** The relay's feedback about the way to it, ten times a second. */
  v.object({ type: v.literal('uplink'), report: linkReport }),
  v.object({ type: v.literal('input-ready'), streamId: count }),
  /** The size of a player's window as the player reports it, unchecked. */
  v.object({ type: v.literal('player-screen'), viewer: name, screen: frameSize }),
  v.object({ type: v.literal('screen-clock'), refreshNs: v.number(), laterUs: v.number() }),
  pointerUpdate,
  /** The session cannot go on, and the process ends. `encoder` = the candidate that failed, or empty. */
  v.object({ type: v.literal('error'), code: name, message: longText, encoder: name }),
])
export type EncoderEvent = v.InferOutput<typeof event>

export const parseCommandLine = commandParser<Command>(command)
export const parseOutputLine = outputParser<EncoderEvent>(event)
