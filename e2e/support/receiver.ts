// SPDX-License-Identifier: Apache-2.0
// A test viewer for real encoders: it also counts frames, key frames and lost packets.

import { HEADER_EXTENSIONS } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { beginsKeyFrame, type RtpPacket } from '@nestri/testing'
import { TestViewer, type ViewerOptions } from '@nestri/testing/viewer'

/** A receiver sends no RTCP unless `sendsRtcp` is true. */
export interface ReceiverOptions extends Omit<ViewerOptions, 'onVideo' | 'onPacket'> {
  /** Gets every video packet; off the counting path of most tests. */
  onVideo?: (packet: RtpPacket, atMs: number) => void
}

/** Counted since the start. */
export interface Received {
  videoPackets: number
  audioPackets: number
  videoBytes: number
  frames: number
  keyFrames: number
  /** Gaps in the sequence numbers of video that no retransmission filled. */
  lost: number
  playoutDelay: number
  absCaptureTime: number
  firstKeyFrameAfterMs: number | undefined
}

export interface Receiver extends Omit<TestViewer, 'playing'> {
  received: Received
  /** Waits for the first key frame. */
  playing: (deadlineMs?: number) => Promise<void>
}

/** Joins a room. */
export function openReceiver({ onVideo, ...options }: ReceiverOptions): Receiver {
  const received: Received = {
    videoPackets: 0,
    audioPackets: 0,
    videoBytes: 0,
    frames: 0,
    keyFrames: 0,
    lost: 0,
    playoutDelay: 0,
    absCaptureTime: 0,
    firstKeyFrameAfterMs: undefined,
  }
  const count = countVideo(received, performance.now())
  const onPacket = (kind: string, packet: RtpPacket, offer: string): void => {
    if (kind === 'audio') {
      received.audioPackets++
      return
    }
    count(packet, offer)
    onVideo?.(packet, performance.now())
  }
  const playing = async (deadlineMs = 10_000): Promise<void> => {
    await waitFor(() => received.keyFrames > 0, { what: 'a key frame', deadlineMs, everyMs: 10 })
  }
  return Object.assign(new TestViewer({ sendsRtcp: false, ...options, onPacket }), { received, playing })
}

/** Counts a room's video packets into `received`. */
function countVideo(received: Received, openedAtMs: number): (packet: RtpPacket, sdp: string) => void {
  let highest: number | undefined
  let timestamp: number | undefined
  let keyTimestamp: number | undefined
  const idOf = (sdp: string, uri: string): number =>
    Number(new RegExp(`a=extmap:(\\d+)(?:/\\w+)? ${uri.replaceAll('.', '\\.')}`).exec(sdp)?.[1] ?? -1)
  return (packet, sdp) => {
    if (packet.payloadType !== videoPayloadType(sdp)) return
    received.videoPackets++
    received.videoBytes += packet.payload.length
    if (packet.extensions.has(idOf(sdp, HEADER_EXTENSIONS.playoutDelay.uri))) received.playoutDelay++
    if (packet.extensions.has(idOf(sdp, HEADER_EXTENSIONS.absCaptureTime.uri))) received.absCaptureTime++
    if (packet.timestamp !== timestamp) received.frames++
    timestamp = packet.timestamp
    if (keyTimestamp !== packet.timestamp && beginsKeyFrame(sdp.includes('H264') ? 'h264' : 'vp8', packet.payload)) {
      keyTimestamp = packet.timestamp
      received.keyFrames++
      received.firstKeyFrameAfterMs ??= performance.now() - openedAtMs
    }
    if (highest === undefined) {
      highest = packet.sequence
      return
    }
    const ahead = (packet.sequence - highest + 65_536) % 65_536
    if (ahead === 0) return
    if (ahead < 32_768) {
      received.lost += ahead - 1
      highest = packet.sequence
    } else if (received.lost > 0) {
      received.lost--
    }
  }
}

/** Payload type of the video itself; RTX and the probation packets of the bandwidth estimate have others. */
function videoPayloadType(sdp: string): number {
  return Number(/m=video \d+ \S+ (\d+)/.exec(sdp)?.[1] ?? -1)
}

/** A viewer that takes its media on the WebSocket. */
export function openSocketViewer(options: ViewerOptions): TestViewer {
  return new TestViewer({ ...options, onSocket: true })
}
