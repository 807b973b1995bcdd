// SPDX-License-Identifier: Apache-2.0
// The binary messages of `WS /signal`, which carry media and input for a viewer without a WebRTC path (ADR 74).
// The first byte is the type, and numbers are little-endian.
//
//   1 video   relay to viewer  u8 type, u8 isKey, u8 decoder, u8 0, u32 rtpTimestamp, f64 capturedAtMs, one frame
//   2 audio   relay to viewer  u8 type, u8[3] 0, u32 rtpTimestamp, one Opus packet
//   3 mark    both ways        u8 type, f64 sentAtMs
//   4 echo    relay to player  u8 type, one message of the echo channel
//   5 input   player to relay  u8 type, one message of the input channel
//   6 motion  player to relay  u8 type, one message of the motion channel
//
// `decoder` is an index into DECODER_NAMES. Frames are as WebCodecs takes them without a description: Annex B for H.264
// and H.265, and a temporal unit with sized OBUs for AV1. Times are Unix milliseconds on the relay's clock, and
// `capturedAtMs` is 0 if it is unknown. A viewer returns each mark unchanged, in order, as soon as it has taken in what
// came before it. The relay measures the connection by these, and sends no media to a viewer whose marks are overdue.

import { DECODER_NAMES } from '../media/decoders.ts'
import type { DecoderName } from '../media/decoders.ts'

export type SocketMessage =
  | {
      type: 'video'
      isKey: boolean
      decoder: DecoderName
      rtpTimestamp: number
      capturedAtMs: number
      data: Uint8Array
    }
  | { type: 'audio'; rtpTimestamp: number; data: Uint8Array }
  | { type: 'mark'; sentAtMs: number }
  | { type: 'echo' | 'input' | 'motion'; data: Uint8Array }

const TYPES = ['video', 'audio', 'mark', 'echo', 'input', 'motion'] as const
const HEADER_BYTES: Readonly<Record<SocketMessage['type'], number>> = {
  video: 16,
  audio: 8,
  mark: 9,
  echo: 1,
  input: 1,
  motion: 1,
}

/** Input messages per second that one socket may send on average. A mouse of 1000 Hz and four gamepads stay below it. */
export const SOCKET_INPUTS_PER_SECOND = 2_500

/** Encodes one binary message. */
export function encodeSocketMessage(message: SocketMessage): Uint8Array<ArrayBuffer> {
  const headerBytes = HEADER_BYTES[message.type]
  const bytes = new Uint8Array(headerBytes + (message.type === 'mark' ? 0 : message.data.length))
  const view = new DataView(bytes.buffer)
  bytes[0] = TYPES.indexOf(message.type) + 1
  if (message.type === 'mark') view.setFloat64(1, message.sentAtMs, true)
  else bytes.set(message.data, headerBytes)
  if (message.type === 'video' || message.type === 'audio') view.setUint32(4, message.rtpTimestamp, true)
  if (message.type === 'video') {
    bytes.set([Number(message.isKey), DECODER_NAMES.indexOf(message.decoder)], 1)
    view.setFloat64(8, message.capturedAtMs, true)
  }
  return bytes
}

/** Decodes one binary message, whose `data` is a view of `bytes`. Returns undefined for an unknown or truncated one. */
export function decodeSocketMessage(bytes: Uint8Array): SocketMessage | undefined {
  const type = TYPES[(bytes[0] ?? 0) - 1]
  if (type === undefined || bytes.length < HEADER_BYTES[type]) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (type === 'mark') return { type, sentAtMs: view.getFloat64(1, true) }
  const data = bytes.subarray(HEADER_BYTES[type])
  if (type !== 'video' && type !== 'audio') return { type, data }
  const rtpTimestamp = view.getUint32(4, true)
  if (type === 'audio') return { type, rtpTimestamp, data }
  const decoder = DECODER_NAMES[view.getUint8(2)]
  return decoder && { type, isKey: bytes[1] === 1, decoder, rtpTimestamp, capturedAtMs: view.getFloat64(8, true), data }
}
