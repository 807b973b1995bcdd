// SPDX-License-Identifier: Apache-2.0
// Divides the bitrate of an app's line between video, padding and parity. All video packets have the same size, and each
// frame has its own parity, so the unit is a packet per frame: 690 kbit/s at 60 frames a second. Pure.

export interface PacketFormat {
  framerate: number
  /** The packet size that the app has announced. */
  packetBytes: number
}

export interface Parity {
  percent: number
  minPackets: number
}

/** The part of `packetBytes` that is not video. */
const VIDEO_HEADER_BYTES = 16
/** RTP, encryption, UDP and IPv4. */
const OUTER_HEADER_BYTES = 16 + 32 + 28
/** What rounding up to whole packets adds on average. */
const ROUNDING_PACKETS = 0.5
/** Nothing is resent, so the first loss on a clean line would freeze the video until a key frame. */
const FLOOR_PERCENT = 10
/** Stands for 2 % loss or more. The percentage gives small frames too little, and a third packet prevents most failures. */
const HEAVY_LOSS_PERCENT = 30
const MIN_PACKETS = { usual: 2, heavyLoss: 3 }
/** The most of a thin line that those packets may take. */
const MAX_SHARE = { clean: 1 / 3, lossy: 1 / 2 }

/** What one packet in each frame takes of the line. No video at the full frame rate takes less. */
export function packetKbps({ framerate, packetBytes }: PacketFormat): number {
  return ((packetBytes + OUTER_HEADER_BYTES) * 8 * framerate) / 1_000
}

/**
 * The parity for a line that has `wireKbps` for video packets. It is none only if the line cannot spare one packet a frame.
 * @param wantedPercent what `controlParity` asks for; 0 on a line without random loss
 */
export function parityFor(wireKbps: number, wantedPercent: number, format: PacketFormat): Parity {
  const share = wantedPercent > 0 ? MAX_SHARE.lossy : MAX_SHARE.clean
  const affordable = Math.floor((wireKbps * share) / packetKbps(format))
  if (affordable === 0) return { percent: 0, minPackets: 0 }
  const needed = wantedPercent >= HEAVY_LOSS_PERCENT ? MIN_PACKETS.heavyLoss : MIN_PACKETS.usual
  return { percent: Math.max(FLOOR_PERCENT, wantedPercent), minPackets: Math.min(needed, affordable) }
}

/** The encoder's bitrate that fills `wireKbps`. */
export function toVideoKbps(wireKbps: number, { percent, minPackets }: Parity, format: PacketFormat): number {
  const packets = wireKbps / packetKbps(format)
  const byPercent = percent === 0 ? packets : (packets - ROUNDING_PACKETS) / (1 + percent / 100)
  const dataPackets = Math.max(1, Math.min(packets - minPackets, byPercent))
  return (dataPackets - ROUNDING_PACKETS) * payloadKbps(format)
}

/** The inverse of `toVideoKbps`. */
export function toWireKbps(videoKbps: number, { percent, minPackets }: Parity, format: PacketFormat): number {
  const dataPackets = Math.max(1, videoKbps / payloadKbps(format) + ROUNDING_PACKETS)
  const byPercent = percent === 0 ? 0 : (dataPackets * percent) / 100 + ROUNDING_PACKETS
  return (dataPackets + Math.max(minPackets, byPercent)) * packetKbps(format)
}

function payloadKbps({ framerate, packetBytes }: PacketFormat): number {
  return ((packetBytes - VIDEO_HEADER_BYTES) * 8 * framerate) / 1_000
}
