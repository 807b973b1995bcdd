// SPDX-License-Identifier: Apache-2.0
// Puts a video stream's packets in order and groups them by frame. The media worker forwards packets as they arrive,
// so a retransmitted one comes late. Time is a parameter.

import type { RtpPacket } from './rtp-packet.ts'

export interface PacketGroup {
  packets: RtpPacket[]
  /** A frame before this one was lost, so only a key frame can be decoded. */
  followsLoss: boolean
}

/** How long a missing packet is waited for. The worker asks for it several times meanwhile. */
export const LOSS_AFTER_MS = 250
/** Of one frame, and of all that waits behind a missing packet: about 4 MiB each. */
export const MAX_PACKETS = 3_500

export class FrameAssembler {
  readonly #early = new Map<number, RtpPacket>()
  #next: number | undefined
  #waitingSinceMs = 0
  /** The current frame so far. It is undefined if its start may be missing. */
  #packets: RtpPacket[] | undefined = []
  #followsLoss = false

  /** Returns the frames that `packet` completes, oldest first. */
  add(packet: RtpPacket, nowMs: number): PacketGroup[] {
    let next = this.#next ?? packet.sequence
    if (distance(packet.sequence, next) < 0) return []
    const hasWaited = this.#early.size > 0 && nowMs - this.#waitingSinceMs > LOSS_AFTER_MS
    if (this.#early.size === 0) this.#waitingSinceMs = nowMs
    this.#early.set(packet.sequence, packet)
    if (!this.#early.has(next) && (hasWaited || this.#early.size > MAX_PACKETS)) {
      // Nothing before the last gap is of use, because it would come too late.
      const last = [...this.#early.keys()].reduce((a, b) => (distance(a, b) > 0 ? a : b))
      for (next = last; this.#early.has((next - 1) & 0xffff);) next = (next - 1) & 0xffff
      for (const sequence of this.#early.keys()) if (distance(sequence, next) < 0) this.#early.delete(sequence)
      this.#packets = undefined
    }
    const groups: PacketGroup[] = []
    for (let one = this.#early.get(next); one !== undefined; one = this.#early.get(next)) {
      this.#early.delete(next)
      next = (next + 1) & 0xffff
      this.#waitingSinceMs = nowMs
      groups.push(...this.#append(one))
    }
    this.#next = next
    return groups
  }

  #append(packet: RtpPacket): PacketGroup[] {
    if (this.#packets?.length === MAX_PACKETS) this.#packets = undefined
    this.#packets?.push(packet)
    if (!packet.isLast) return []
    const packets = this.#packets
    const followsLoss = this.#followsLoss
    this.#packets = []
    this.#followsLoss = packets === undefined
    return packets === undefined ? [] : [{ packets, followsLoss }]
  }
}

/** a - b, for sequence numbers that wrap at 16 bits. */
function distance(a: number, b: number): number {
  return ((a - b) << 16) >> 16
}
