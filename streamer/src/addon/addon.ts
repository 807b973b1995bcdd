// SPDX-License-Identifier: Apache-2.0
// The TypeScript interface of the streamer's addon. Only the encoder process loads it, so a native crash does not end
// the room's supervisor. The caller validates the options.

import { fileURLToPath } from 'node:url'
import { loadNative } from '@nestri/native'
import type { GamepadPlayer, LinkReport, PointerUpdate, Resolution } from '@nestri/protocol'
import { isInDist } from '@nestri/runtime'
import type { NativeLoopback } from './loopback.ts'
import type { DirectOptions, Framing, NativeSource, SeatedPlayer } from './options.ts'

/** A GStreamer property, as introspection shows it. */
export interface NativeProperty {
  name: string
  /** GType name of the value, e.g. `gint`, `gboolean`, `GstX264EncSpeedPreset`. */
  type: string
  writable: boolean
  /** Nicks of an enum's or flags' values; absent for other types. */
  values?: string[]
  minimum?: number
  maximum?: number
}

/** A registered element factory. */
export interface NativeElement {
  name: string
  /** Metadata class, e.g. `Codec/Encoder/Video/Hardware`. */
  klass: string
  properties: NativeProperty[]
  /** Render node that it works on, where it tells one. */
  devicePath?: string
  /** PCI vendor of that node, e.g. `0x1002`, if sysfs tells it. */
  deviceVendor?: string
  /** Caps of the pad templates, as text. */
  sinkCaps: string
  srcCaps: string
}

/** What the capture can convert a desktop to, in its one pass over the pixels. */
export type CaptureFormat = 'I420' | 'NV12' | 'I420_10LE' | 'P010_10LE'

export interface ProbeOptions {
  /** Pixels as the capture gives them. */
  format: CaptureFormat
  /** Render node of the GPU on which the capture leaves them; absent: they come in memory of the machine. */
  gpu?: string
  /** gst-launch text from raw video to encoded video with one element named `encoder`, e.g. `videoconvert ! x264enc name=encoder tune=zerolatency`. */
  launch: string
  widthPx: number
  heightPx: number
  framerateFps: number
  frames: number
  timeoutMs: number
}

export interface ProbeResult {
  ok: boolean
  /** Why it failed, with the element's own words; empty when it worked. */
  reason: string
  framesOut: number
  encodeMsP50: number
  /** Caps on the encoder's source pad, as text. */
  caps: string
  /** Bytes of all encoded frames. */
  bytes: number
}

export interface RenderTrial {
  /** What the driver calls itself; empty where it cannot draw. */
  renderer: string
  /** Why it cannot. */
  reason: string
}

export interface NativeEncoder {
  codec: 'h264' | 'vp8' | 'av1' | 'h265'
  /** A session keeps that of its first encoder. The test pattern is always I420. */
  format: CaptureFormat
  /** gst-launch text as in ProbeOptions, from raw video to encoded video; the element named `encoder` gets the key-frame events. */
  launch: string
  /** Property of `encoder` that takes the bitrate, and how many of its units are one kbit/s (1 or 1000). */
  bitrateProperty: string
  bitrateUnitsPerKbps: number
  /** Initial bitrate in kbit/s; already in `launch` too. */
  bitrateKbps: number
  /** Property of `encoder` that takes the size of its buffer in kbit and follows the bitrate, or empty. */
  bufferProperty: string
  /** That size in seconds of the bitrate. */
  bufferSeconds: number
  /** Changing the buffer costs a key frame. It then changes only at a resize, or if the bitrate outgrows it. */
  bufferReopensSession: boolean
  maxBitrateKbps: number
  /** Removes padding from its frames, and adds missing hints to their headers (native/bitstream). */
  cleansFrames: boolean
  /** A key frame is requested by setting the same bitrate again. */
  keyFrameByBitrate: boolean
  /** Each encoded frame gets the timestamp of the last raw one. Only for an element that encodes in its input thread. */
  restoresTimestamps: boolean
  /** What `encoder` is told of the bitrate while the picture rests, as a share: 1 = all of it. */
  restingShare: number
  /** Whether `encoder` is told a higher bitrate while the game draws fewer frames than the room has. */
  followsGameRate: boolean
  /** gst-launch text of the payloader. Empty: `launch` gives a byte stream of H.264 with its parameter sets, which the addon cuts itself. */
  payloader: string
  /** The format as it is offered, without source and extensions: the addon adds them. */
  rtpCaps: string
}

export interface NativeAudio {
  /** gst-launch text from capture to RTP, the payloader last, e.g. `pulsesrc ... ! opusenc ... ! rtpopuspay name=audiopay pt=111`. */
  launch: string
  rtpCaps: string
}

export interface SessionOptions extends DirectOptions {
  source: NativeSource
  widthPx: number
  heightPx: number
  framerateFps: number
  encoder: NativeEncoder
  audio: NativeAudio | null
  /** gst-launch text that plays a player's Opus where programs record, or empty: microphones are not allowed. */
  microphone: string
  /** Ids of the RTP header extensions that are put on every video packet (packages/protocol/src/media/codecs.ts). */
  extensions: { absCaptureTime: number; playoutDelay: number; mid: number; transportSeq: number }
  /** SCTP stream id of the frame echo channel, opened negotiated at start. */
  echoStreamId: number
}

/** Counters since the session was opened, and percentiles over the frames since the last call. Times in milliseconds. */
export interface NativeStats {
  framesCaptured: number
  /** Those of them that a game has handed over directly, and whether it does so now. */
  framesDirect: number
  isDirect: boolean
  framesEncoded: number
  bytesEncoded: number
  encodeMsP50: number
  encodeMsP99: number
  captureToSendMsP50: number
  captureToSendMsP99: number
  drops: { capture: number; queue: number; encoder: number; send: number; network: number }
  keyFrames: { start: number; join: number; pli: number; drop: number; request: number; unasked: number }
  largestFrameBytes: number
  /** Whether pictures can be moved to suit the player's screen. */
  choosesMoment: boolean
  audioPackets: number
  inputEvents: number
  inputRejected: number
  /** The seats' first gamepads, and then the further ones. */
  gamepadPlayers: GamepadPlayer[]
  /** Gamepads that are plugged in, and how many times programs have each open. */
  gamepads: {
    gamepad: number
    readers: number
    /** The viewer who has pressed it for some seconds while no program had it open; otherwise empty. */
    unreadBy: string
  }[]
  /** Age of the newest frame at each stage, in ms; -1 = none yet. The stall watchdog reads these. */
  ages: { captured: number; encoded: number; sent: number }
  /** Of the second rendition. `framesMissed` were overtaken while its encoder was busy. */
  second: { framesEncoded: number; bytesEncoded: number; framesMissed: number; keyFrames: number }
  /** Events that the bounded queue to JavaScript had to drop. */
  eventsDropped: number
}

export type NativeEvent =
  /** webrtcbin's offer: send it to the relay. A new one comes after every encoder restart. */
  | { type: 'offer'; sdp: string }
  | { type: 'connection'; state: 'new' | 'connecting' | 'connected' | 'disconnected' | 'failed' | 'closed' }
  /** The first frame came out of the encoder. */
  | { type: 'first-frame' }
  /** A negotiated input channel is open and receives. */
  | { type: 'input-ready'; streamId: number }
  /** A program in the room has copied text. */
  | { type: 'copied'; bytes: number }
  | { type: 'screen-clock'; refreshNs: number; laterUs: number }
  | PointerUpdate
  /** Caps, frame rate or memory of a stage changed. */
  | { type: 'transition'; stage: string; before: string; after: string }
  | { type: 'uplink'; report: LinkReport }
  | { type: 'warning'; element: string; message: string }
  /** The pipeline `part` cannot go on; the others still run. */
  | { type: 'error'; part: 'producer' | 'encoder' | 'audio'; element: string; message: string }
  | { type: 'error'; part: 'second'; element: string; message: string }

/** One room's media: capture, encoders, webrtcbin and input. All promises reject with an Error whose message names the element. */
export interface NativeSession {
  /** Starts capture and encoder; the offer follows as an event. Resolves when both pipelines play. */
  start: () => Promise<void>
  /** The relay's answer to the newest offer. */
  setAnswer: (sdp: string) => Promise<void>
  /** Takes effect at the next frame, without a key frame where the encoder can. */
  setBitrate: (bitrateKbps: number) => void
  /** Whether anybody sees the picture: without, two frames a second are encoded. */
  setWatched: (watched: boolean) => void
  /** Half the frames, each with twice the bits. */
  setHalved: (halved: boolean) => void
  /** While it is on, the pointer of an X server comes as events, beginning with its image, and is left out of frames. */
  sendPointer: (isOn: boolean) => void
  /** Skips frames for so long from now on. */
  pause: (ms: number) => void
  /** Takes effect at the next frame, on the same connection. */
  setFraming: (framing: Framing) => void
  /** The last window size of each player who has reported one since the previous call. */
  takePlayerScreens: () => { viewer: string; screen: Resolution }[]
  requestKeyFrame: (reason: 'join' | 'request' | 'drop') => void
  /** Opens a negotiated data channel at run time and sends what arrives on it to the injector as `channel` of `viewer`. */
  addInputStream: (options: { viewer: string; channel: 'input' | 'motion'; streamId: number }) => void
  removeInputStream: (streamId: number) => void
  /** Releases every key and button that input of `viewer` holds down. */
  releaseInput: (viewer: string) => void
  /** Viewers whose keys and pointer count for nothing: they play with gamepads. Replaces the list before. */
  setGamepadsOnly: (viewers: readonly string[]) => void
  /** Replaces the list before. */
  setSeats: (players: readonly SeatedPlayer[]) => void
  /** An XKB layout. An X server must have been given it already. */
  setKeyboardLayout: (name: string) => void
  /** Feeds one binary input message as if it had come from `viewer` (for tests). False = refused as malformed. */
  injectInput: (viewer: string, message: Uint8Array) => boolean
  /** Replaces encoder pipeline and webrtcbin; the producer (and the game) go on. A new offer follows. */
  restartEncoder: (encoder: NativeEncoder) => Promise<void>
  /** The same without a gap: the old ones go on beside the new ones until `leaveOldEncoder`. */
  replaceEncoder: (encoder: NativeEncoder) => Promise<void>
  leaveOldEncoder: () => Promise<void>
  /** Starts the second rendition on the newest connection, with a key frame. It ends with that connection. */
  startSecond: (encoder: NativeEncoder) => Promise<void>
  /** Frees its encoder. */
  stopSecond: () => Promise<void>
  /** Applies from its next frame, and to an encoder that starts later. */
  setSecondTarget: (bitrateKbps: number, size: Resolution) => void
  pauseSecond: (ms: number) => void
  stats: () => NativeStats
  /** Ends everything, in the order: refuse calls, pipelines to NULL off the JS thread, release the event queue. Idempotent. */
  close: () => Promise<void>
}

export interface NativeAddon {
  /** Version of this interface; compared at load. */
  interfaceVersion: number
  gstreamerVersion: () => string
  /** Unlike `inspectElement`, it loads no plugin, which would stay in memory. */
  hasElement: (name: string) => boolean
  /** The factory of that name, or null where none is registered. */
  inspectElement: (name: string) => NativeElement | null
  probeEncoder: (options: ProbeOptions) => Promise<ProbeResult>
  /** Makes an OpenGL ES context on a render node. A driver may hang in it: only in a process that does nothing else. */
  tryRenderNode: (path: string) => RenderTrial
  /** Loads a GStreamer plugin if it is installed. It then registers what its driver offers now. */
  loadPlugin: (name: string) => void
  openSession: (options: SessionOptions, onEvent: (event: NativeEvent) => void) => NativeSession
  /** `decoder` is gst-launch text from caps to raw video, with an element named `parser`. */
  openLoopback: (
    options: Pick<SessionOptions, 'source' | 'widthPx' | 'heightPx' | 'framerateFps' | 'encoder'>,
    decoder: string,
  ) => NativeLoopback
}

export const NATIVE_INTERFACE_VERSION = 13

export const ADDON_PATH: string = fileURLToPath(
  new URL(`${isInDist(import.meta.url) ? '../../..' : '../..'}/native/build/nestri_streamer.node`, import.meta.url),
)

/**
 * Loads the addon.
 * @throws {Error} when it is missing, lacks a library or is of another version; the caller falls back to the stub.
 */
export function loadAddon(path: string = ADDON_PATH): NativeAddon {
  return loadNative(path, NATIVE_INTERFACE_VERSION)
}
