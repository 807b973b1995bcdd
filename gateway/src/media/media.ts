// SPDX-License-Identifier: Apache-2.0
// What the gateway asks of its media process, which owns the UDP port and the WebRTC connections.

import type { NativeOffer } from '@nestri/native'
import type { LinkReport } from '@nestri/protocol'

/** The secrets of one launch. */
export interface StreamKeys {
  /** `rikey`: 16 bytes in hex. */
  key: string
  /** `rikeyid`, as an unsigned 32-bit number. */
  keyId: number
  /** 16 ASCII characters each. */
  videoPing: string
  audioPing: string
  connectData: number
}

/** What the app has announced. */
export interface StreamFormat {
  packetBytes: number
  audioPacketMs: 5 | 10
  /** The app has 5.1 and the room stereo, so the other speakers get a silent Opus stream. */
  addsSilentStream?: boolean
  widthPixels: number
  heightPixels: number
  /** What the room has promised. Frames of another size are held back. */
  expected?: { widthPixels: number; heightPixels: number }
}

export interface InputRights {
  /** Our id in the room. */
  viewer: string
  seated: boolean
  keys: boolean
  /** Whether the room takes the app's size. */
  screen: boolean
}

/** Since the previous stats. */
export interface StreamCounts {
  frames: number
  /** The size of those frames, and of their datagrams with headers, padding and parity. */
  frameBytes: number
  videoBytes: number
  audioBytes: number
  lostPackets: number
  keyFrameRequests: number
  /** Control packets that were forged or replayed. */
  refusedPackets: number
}

export type StreamEvent =
  /** The app's first control message has been decrypted. */
  | { type: 'connected' }
  /** Once: the room's Opus packets are longer than the app's, so it gets no sound. */
  | { type: 'unfit-audio' }
  /** The line to the app. */
  | { type: 'link'; report: LinkReport }
  /** Once a second. */
  | { type: 'stats'; counts: StreamCounts }
  /** The WebRTC connection has failed, and needs a new offer. */
  | { type: 'relay-lost'; reason: string }
  /** The app has left or timed out, or the media process has ended. No event follows. */
  | { type: 'ended'; reason: string }

/** Methods without a result do nothing once the stream has ended. */
export interface MediaStream {
  /** Returns the answer. A later offer replaces the connection, and the app's stream goes on. */
  connect: (offer: NativeOffer) => Promise<string>
  /** Starts to send, beginning with a key frame. Once for each stream. */
  play: (format: StreamFormat) => Promise<void>
  setInput: (rights: InputRights) => void
  /** Parity packets for 100 data packets, and the fewest for one block. */
  setParity: (parity: { percent: number; minPackets: number }) => void
  requestKeyFrame: () => void
  /** Tells the app that the stream has ended, or that it has failed. No event follows. */
  close: (hasFailed?: boolean) => void
}

export interface Media {
  /** Rejects while the media process is down. */
  open: (keys: StreamKeys, onEvent: (event: StreamEvent) => void) => Promise<MediaStream>
}
