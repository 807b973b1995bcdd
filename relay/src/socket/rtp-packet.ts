// SPDX-License-Identifier: Apache-2.0
// Reads an RTP packet (RFC 3550) from the media worker, which has checked it and rewritten its extensions. Pure.

export interface RtpPacket {
  sequence: number
  timestamp: number
  /** The marker bit, which ends a video frame. */
  isLast: boolean
  /** Unix milliseconds on this relay's clock; 0 if the packet does not say. */
  capturedAtMs: number
  payload: Buffer
}

const ONE_BYTE_EXTENSIONS = 0xbede
const NTP_TO_UNIX_MS = 2_208_988_800_000

/** @param captureTimeId the id of the header extension abs-capture-time */
export function readRtpPacket(bytes: Buffer, captureTimeId: number | undefined): RtpPacket {
  const first = bytes.readUInt8(0)
  const extensionsAt = 12 + 4 * (first & 0x0f)
  const payloadAt = first & 0x10 ? extensionsAt + 4 + 4 * bytes.readUInt16BE(extensionsAt + 2) : extensionsAt
  const paddingBytes = first & 0x20 ? bytes.readUInt8(bytes.length - 1) : 0
  return {
    sequence: bytes.readUInt16BE(2),
    timestamp: bytes.readUInt32BE(4),
    isLast: bytes.readUInt8(1) >= 0x80,
    capturedAtMs: captureTimeOf(bytes.subarray(extensionsAt, payloadAt), captureTimeId),
    payload: bytes.subarray(payloadAt, bytes.length - paddingBytes),
  }
}

/** The worker writes the capture time and its clock's offset, both as seconds with 32 fractional bits. */
function captureTimeOf(block: Buffer, wantedId: number | undefined): number {
  if (block.length === 0) return 0
  const headerBytes = block.readUInt16BE(0) === ONE_BYTE_EXTENSIONS ? 1 : 2
  for (let at = 4; at < block.length;) {
    const byte = block.readUInt8(at)
    if (byte === 0) {
      at++
      continue
    }
    const [id, length] = headerBytes === 1 ? [byte >> 4, (byte & 0x0f) + 1] : [byte, block.readUInt8(at + 1)]
    at += headerBytes
    if (id === wantedId && length === 16) {
      return (Number(block.readBigUInt64BE(at) - block.readBigInt64BE(at + 8)) / 2 ** 32) * 1_000 - NTP_TO_UNIX_MS
    }
    at += length
  }
  return 0
}
