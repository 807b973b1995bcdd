// SPDX-License-Identifier: Apache-2.0
// `WS /runner`: a room's runner and its relay. The runner announces, the relay admits or refuses with a code; then the
// runner offers (webrtcbin) and the relay answers. The socket carries parameters and figures, never media or input.

import * as v from 'valibot'
import { formatChoices, videoFormat } from '../media/video-formats.ts'
import { emulatorAnswer, emulatorRequest } from './emulator.ts'
import { gameHealth } from './game-health.ts'
import { MAX_OTHER_RELAYS, MAX_SEATS } from './limits.ts'
import { counter, measure, origin, roomName, sdp, shortText, text, token } from './message.ts'
import { seatTraits } from './players.ts'
import { pointerUpdate } from './pointer.ts'
import { encoderInfo, streamStats } from './room-info.ts'
import { videoSize } from './video-layout.ts'

/** Version of this file's messages. */
export const INGEST_VERSION = 1

/** SCTP stream id on which the runner sends its frame echo towards the relay (`encodeEcho` in input.ts). */
export const ECHO_STREAM_ID = 100

const bitrateRange = v.object({ minKbps: measure, startKbps: measure, maxKbps: measure })

const announce = v.object({
  type: v.literal('announce'),
  version: counter,
  room: roomName,
  epoch: counter,
  /** Runner token; absent only where the relay runs with NESTRI_AUTH=open. */
  token: v.optional(token),
  /** What the encoder may be asked for; the relay's target stays inside. */
  bitrate: bitrateRange,
  encoder: v.nullable(encoderInfo),
  /** Whether it follows `relays` and `migrate`. */
  roams: v.exactOptional(v.boolean()),
  /** Whether it follows `watched`. */
  rests: v.exactOptional(v.boolean()),
  /** What it can encode, best first. Only a runner that lists them follows `format`. */
  formats: v.exactOptional(formatChoices),
  /** What a runner token would say; regarded only where the relay runs with NESTRI_AUTH=open and no token was sent. */
  wishes: v.optional(
    v.object({
      public: v.boolean(),
      seats: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_SEATS)),
      maxViewers: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(10_000)),
    }),
  ),
})
/** A replaced token file (same room and epoch, e.g. a raised access generation). */
const renew = v.object({ type: v.literal('renew'), token })
const offer = v.object({ type: v.literal('offer'), negotiation: counter, sdp })
/** `formats` replaces the list of `announce`. */
const encoder = v.object({ type: v.literal('encoder'), encoder: encoderInfo, formats: v.exactOptional(formatChoices) })
const stats = v.object({ type: v.literal('stats'), stats: streamStats, health: v.exactOptional(gameHealth) })
const heartbeat = v.object({ type: v.literal('heartbeat') })
/** Why there is no picture at the moment (encoder restarting, desktop gone); shown to viewers. */
const interrupted = v.object({
  type: v.literal('interrupted'),
  reason: text,
  /** Whether capture or encoder stand still, as opposed to being started anew. */
  stalled: v.optional(v.boolean()),
})
const bye = v.object({ type: v.literal('bye'), reason: text })
/** Only after the relay has asked for the second rendition: the runner gave it up, or may be asked again. */
const secondStatus = v.object({
  type: v.literal('second-rendition'),
  available: v.boolean(),
  reason: v.exactOptional(text),
})

export const runnerMessage = v.variant('type', [
  announce,
  renew,
  offer,
  encoder,
  stats,
  heartbeat,
  interrupted,
  secondStatus,
  pointerUpdate,
  v.object({ ...emulatorAnswer.entries, viewer: shortText }),
  bye,
])
export type RunnerMessage = v.InferOutput<typeof runnerMessage>

const admitted = v.object({ type: v.literal('admitted'), room: roomName, id: shortText })
const answer = v.object({ type: v.literal('answer'), negotiation: counter, sdp })
/** Up to 20 times a second. For the first rendition, which never follows the line of a spectator. */
const targetBitrate = v.object({
  type: v.literal('target-bitrate'),
  bitrateKbps: measure,
  reason: shortText,
  /** The player wants half the frames, each with twice the bits. */
  halved: v.exactOptional(v.boolean()),
  /** Frames are to be skipped for so long, while the queue on the player's line drains. */
  pauseMs: v.exactOptional(measure),
  /** The video keeps its full size at any bitrate. */
  pinned: v.exactOptional(v.boolean()),
  /** A player needs exactly this size. It replaces the desktop's as the full size of both renditions. */
  size: v.exactOptional(videoSize),
})
/** Only if the runner's offer named a second rendition. 0 stops its encoder, as a new media connection does. */
const secondTarget = v.object({
  type: v.literal('second-rendition'),
  bitrateKbps: measure,
  pauseMs: v.exactOptional(measure),
  pinned: v.exactOptional(v.boolean()),
})
/** A connection that may hold a seat got an input stream towards the runner: open a negotiated channel with this id. */
const inputStream = v.object({
  type: v.literal('input-stream'),
  viewer: shortText,
  channel: v.picklist(['input', 'motion']),
  streamId: counter,
})
const inputStreamClosed = v.object({ type: v.literal('input-stream-closed'), viewer: shortText, streamId: counter })
/** Who holds a seat now. A change of holder or `connected: false` means: release everything that the seat holds down. */
const seat = v.object({
  type: v.literal('seat'),
  seat: counter,
  holder: v.nullable(shortText),
  connected: v.boolean(),
  /** Whether keyboard and mouse are in this seat. */
  keys: v.exactOptional(v.boolean()),
  /** The holder's page is hidden. */
  away: v.exactOptional(v.boolean()),
  ...seatTraits.entries,
})
/** Addresses of other relays that take this runner in when this one is lost, best first. Replaces the list before. */
const relays = v.object({ type: v.literal('relays'), urls: v.pipe(v.array(origin), v.maxLength(MAX_OTHER_RELAYS)) })
/** This relay will go: the runner announces itself at `url`, and leaves here when it is admitted there. */
const migrate = v.object({ type: v.literal('migrate'), url: origin })
/** Whether anybody looks at the room: without, no media is needed. Until it is told somebody does. */
const watched = v.object({ type: v.literal('watched'), watched: v.boolean() })
/** Only if the stats have `sendsPointer`: leave the pointer out of the video and send `pointer`, or stop that. */
const sendPointer = v.object({ type: v.literal('send-pointer'), on: v.boolean() })
/** One of the runner's `formats`. It changes to it, says `encoder` and offers again, or takes it off its list. */
const format = v.object({ type: v.literal('format'), format: videoFormat })
const relayHeartbeat = v.object({ type: v.literal('heartbeat') })
/** The room is closed for good: end the runner. */
const close = v.object({ type: v.literal('close'), reason: text })
const error = v.object({ type: v.literal('error'), code: shortText, message: text, hint: text, final: v.boolean() })

export const relayToRunner = v.variant('type', [
  admitted,
  answer,
  targetBitrate,
  secondTarget,
  inputStream,
  inputStreamClosed,
  seat,
  relays,
  migrate,
  watched,
  sendPointer,
  format,
  v.object({ ...emulatorRequest.entries, viewer: shortText }),
  relayHeartbeat,
  close,
  error,
])
export type RelayToRunner = v.InferOutput<typeof relayToRunner>
