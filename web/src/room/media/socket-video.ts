// SPDX-License-Identifier: Apache-2.0
// Decodes the frames of the signalling socket with WebCodecs into a track, which a video element shows like WebRTC's.

import type { DecoderName, SocketMessage } from '@nestri/protocol'
import { WEB_CODECS } from '../../shared/decoders.ts'
import { type FrameTimes, NTP_TO_UNIX_MS } from '../stats/latency.ts'

type Frame = Extract<SocketMessage, { type: 'video' }>

/** Only Chromium has it. */
declare const MediaStreamTrackGenerator:
  | (new (init: {
      kind: 'video'
    }) => MediaStreamTrack & { writable: WritableStream<VideoFrame> })
  | undefined

/** With more frames waiting for the decoder, the relay should send less. */
const MAX_QUEUE = 2
/** A decoder that has swallowed this many frames has failed, even if it reports no error. */
const MAX_SWALLOWED = 60
/** After this many failures without a frame in between, the format counts as undecodable. */
const MAX_FAILURES = 3
/** Decoded frames that are remembered until the browser has presented them. */
const MAX_REMEMBERED = 8

export interface SocketVideoHandlers {
  /** `isBehind` may have changed. */
  onProgress(): void
  onNeedsKeyFrame(): void
  onUndecodable(name: DecoderName): void
}

export class SocketVideo {
  readonly track: MediaStreamTrack
  /** As webrtc-stats names them. */
  readonly counters = {
    bytesReceived: 0,
    framesDecoded: 0,
    keyFramesDecoded: 0,
    totalDecodeTime: 0,
    frameWidth: 0,
    frameHeight: 0,
  }
  name: DecoderName | undefined
  readonly #handlers: SocketVideoHandlers
  readonly #show: (frame: VideoFrame) => void
  #decoder: VideoDecoder | undefined
  #failures = 0
  #decoding: { frame: Frame; timestamp: number; sinceMs: number }[] = []
  #decoded: (FrameTimes & { readyMs: number })[] = []
  #timestamp = 0

  constructor(handlers: SocketVideoHandlers) {
    this.#handlers = handlers
    const { track, show } = openTrack()
    this.track = track
    this.#show = show
  }

  get isBehind(): boolean {
    return (this.#decoder?.decodeQueueSize ?? 0) > MAX_QUEUE
  }

  decode(frame: Frame): void {
    const { isKey, decoder: name, data } = frame
    this.counters.bytesReceived += data.length
    if (isKey && (this.#decoder === undefined || name !== this.name)) this.#open(name)
    const sinceMs = performance.now()
    // The relay's timestamps jump when the source changes, and a track wants rising ones.
    const timestamp = (this.#timestamp = Math.max(this.#timestamp + 1, Math.round(sinceMs * 1_000)))
    if (this.#decoder === undefined) return
    if (this.#decoding.push({ frame, timestamp, sinceMs }) > MAX_SWALLOWED) return this.#fail('it makes no frames')
    try {
      this.#decoder.decode(new EncodedVideoChunk({ type: isKey ? 'key' : 'delta', timestamp, data }))
    } catch (error) {
      this.#fail(error)
    }
  }

  /** A track's frames carry no times of their own, so this is the newest frame that was ready by then. */
  timesOf({ presentationTime }: VideoFrameCallbackMetadata): FrameTimes {
    return this.#decoded.findLast(({ readyMs }) => readyMs <= presentationTime) ?? { captures: [] }
  }

  /** Frees the decoder. The next key frame opens another. */
  reset(): void {
    if (this.#decoder?.state === 'configured') this.#decoder.close()
    this.#decoder = undefined
    this.#decoding = []
    this.#handlers.onProgress()
  }

  #open(name: DecoderName): void {
    this.reset()
    if (name !== this.name) this.#failures = 0
    this.name = name
    const decoder: VideoDecoder = new VideoDecoder({
      output: (frame) => this.#onDecoded(frame),
      error: (error) => decoder === this.#decoder && this.#fail(error),
    })
    decoder.ondequeue = () => this.#handlers.onProgress()
    // VP8 cannot name its colours, and Chromium would take them for BT.709.
    const colours =
      name === 'vp8' &&
      ({ colorSpace: { matrix: 'smpte170m', primaries: 'bt709', transfer: 'bt709', fullRange: false } } as const)
    decoder.configure({ codec: WEB_CODECS[name], optimizeForLatency: true, ...colours })
    this.#decoder = decoder
  }

  #onDecoded(decoded: VideoFrame): void {
    const readyMs = performance.now()
    const done = this.#decoding.splice(0, this.#decoding.findIndex((one) => one.timestamp === decoded.timestamp) + 1)
    const { frame, sinceMs = readyMs } = done.at(-1) ?? {}
    this.#failures = 0
    this.counters.framesDecoded += 1
    this.counters.keyFramesDecoded += Number(frame?.isKey === true)
    this.counters.totalDecodeTime += (readyMs - sinceMs) / 1_000
    this.counters.frameWidth = decoded.displayWidth
    this.counters.frameHeight = decoded.displayHeight
    if (frame !== undefined) {
      const { rtpTimestamp, capturedAtMs } = frame
      const captures = capturedAtMs === 0 ? [] : [{ rtpTimestamp, captureTimestamp: capturedAtMs + NTP_TO_UNIX_MS }]
      this.#decoded = [...this.#decoded.slice(1 - MAX_REMEMBERED), { rtpTimestamp, captures, readyMs }]
    }
    this.#show(decoded)
    this.#handlers.onProgress()
  }

  #fail(error: unknown): void {
    console.warn('the video decoder failed', error)
    this.reset()
    // Phones take the decoder away from a hidden page.
    if (!document.hidden) this.#failures += 1
    if (this.name !== undefined && this.#failures >= MAX_FAILURES) this.#handlers.onUndecodable(this.name)
    else this.#handlers.onNeedsKeyFrame()
  }
}

/** A video track, and a function that puts a frame into it and closes the frame. */
function openTrack(): { track: MediaStreamTrack; show: (frame: VideoFrame) => void } {
  if (typeof MediaStreamTrackGenerator === 'function') {
    const track = new MediaStreamTrackGenerator({ kind: 'video' })
    const writer = track.writable.getWriter()
    return { track, show: (frame) => void writer.write(frame).catch(() => frame.close()) }
  }
  const canvas = document.createElement('canvas')
  const context = canvas.getContext('2d', { alpha: false })
  const show = (frame: VideoFrame): void => {
    const { displayWidth: width, displayHeight: height } = frame
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
    context?.drawImage(frame, 0, 0)
    frame.close()
  }
  return { track: canvas.captureStream().getVideoTracks()[0] as MediaStreamTrack, show }
}
