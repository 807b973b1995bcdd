// SPDX-License-Identifier: Apache-2.0
// What the page's two kinds of media connection share: WebRTC (media.ts) and the signalling socket (socket-media.ts).

import { CopiedText, decodeEcho, decodeRumble, type FrameEcho, type GamepadRumble } from '@nestri/protocol'
import type { FrameTimes } from '../stats/latency.ts'
import type { Reading } from '../stats/sample.ts'

export type InputChannel = 'input' | 'motion'

/** Bytes that may wait in the browser before a channel takes no more. */
export const MAX_BACKLOG_BYTES: Readonly<Record<InputChannel, number>> = {
  // Keys must arrive, but a backlog of this size means that nothing gets through any more.
  input: 64 * 1_024,
  // Motion that waits longer than a few milliseconds is worthless: the sender keeps it and sums it up instead.
  motion: 1_024,
}

export interface Connection {
  readonly path: 'webrtc' | 'websocket'
  readonly pc?: RTCPeerConnection
  readonly inputOpen: boolean
  /** Bytes of input that wait in the browser. */
  readonly backlogBytes: number
  /** Sends one input message; false if the channel is not open or too full. */
  send(channel: InputChannel, bytes: Uint8Array<ArrayBuffer>): boolean
  /** To the relay and back. */
  roundTripMs(): Promise<number | undefined>
  /** The counters of a video track, or undefined before its first data. */
  read(track: MediaStreamTrack): Promise<Reading | undefined>
  /** What is known about a frame of `track` that the browser has presented. */
  timesOf(track: MediaStreamTrack, metadata: VideoFrameCallbackMetadata): FrameTimes
}

/** Receives what the runner tells a player. */
export interface EchoHandlers {
  onEcho(echo: FrameEcho, atMs: number): void
  /** A game lets a player's gamepad rumble; it may be another player's. */
  onRumble(rumble: GamepadRumble): void
  /** A program in the room has copied text. */
  onCopied(text: string): void
}

/** Returns a function that decodes the messages of one echo channel. */
export function echoReader(handlers: EchoHandlers): (bytes: Uint8Array) => void {
  const copied = new CopiedText()
  return (bytes) => {
    const [echo, rumble, text] = [decodeEcho(bytes), decodeRumble(bytes), copied.take(bytes)]
    if (echo !== undefined) handlers.onEcho(echo, performance.now())
    if (rumble !== undefined) handlers.onRumble(rumble)
    if (text !== undefined) handlers.onCopied(text)
  }
}
