// SPDX-License-Identifier: Apache-2.0
// Chooses a relay for a viewer or runner. Pure. Load is measured in packets per second, which determines a relay's CPU
// use. The less loaded of two random relays wins: load reports are a second old, so always picking the best relay would
// overload it (Mitzenmacher, "The Power of Two Choices", 2001).

import { isOrigin, MAX_OTHER_RELAYS } from '@nestri/protocol'
import type { RelayRecord } from '../mesh/directory-contract.ts'

/** What a media worker may be given, in packets per second: half of what it can send, measured with SRTP and 1200 bytes. */
export const WORKER_PACKET_BUDGET = 60_000
/** RTP payload of a full packet, in bytes; and packets of sound per second. */
const PACKET_BYTES = 1_200
const AUDIO_PACKETS = 100

/** Packets per second that `viewers` of a stream cost. */
export function packetsOf(viewers: number, bitrateKbps: number): number {
  return Math.round(viewers * ((bitrateKbps * 125) / PACKET_BYTES + AUDIO_PACKETS))
}

/**
 * Addresses of relays that take somebody in, best first, at most MAX_OTHER_RELAYS.
 * @param random 0 <= x < 1
 */
export function rankRelays(
  relays: readonly RelayRecord[],
  urlOf: (relay: RelayRecord) => string,
  random: () => number,
): string[] {
  const left = relays.filter((relay) => !relay.draining && isOrigin(urlOf(relay)))
  const ranked: string[] = []
  while (left.length > 0 && ranked.length < MAX_OTHER_RELAYS) {
    const [a, b] = [pick(left.length, random), pick(left.length, random)]
    const best = loadOf(left[a]) <= loadOf(left[b]) ? a : b
    const [chosen] = left.splice(best, 1)
    const url = chosen === undefined ? '' : urlOf(chosen)
    if (!ranked.includes(url)) ranked.push(url)
  }
  return ranked
}

function pick(count: number, random: () => number): number {
  return Math.min(count - 1, Math.floor(random() * count))
}

function loadOf(relay: RelayRecord | undefined): number {
  return relay === undefined ? Number.POSITIVE_INFINITY : relay.packetsPerSecond / Math.max(1, relay.packetBudget)
}
