// SPDX-License-Identifier: Apache-2.0
// Reads the media workers' video stream counters for metrics. Call it sparingly: each stream costs a request to its
// worker.

import type { Consumer, InboundRtpStats, OutboundRtpStats, Producer } from 'mediasoup/types'

/** Counters of one video stream since it began; they only grow, except round-trip time and jitter. */
export interface StreamCounters {
  id: string
  /** `in` = from a runner, `out` = to a viewer. */
  direction: 'in' | 'out'
  /** Whether it goes to a player who has a seat. */
  isSeated?: boolean
  /** Each packet counts once, even if it was sent again. */
  packets: number
  /** With RTP headers. */
  bytes: number
  packetsLost: number
  retransmitted: number
  /** Requests of the receiving side. */
  nacks: number
  plis: number
  firs: number
  roundTripSeconds: number | undefined
  jitterSeconds: number
}

interface SentCounters extends StreamCounters {
  /** Share of packets lost by the newest receiver report, 0..1. */
  recentLossFraction: number
}

/** Counters of what a runner sends; undefined when the stream has ended or not begun. */
export async function producerCounters(producer: Producer): Promise<StreamCounters | undefined> {
  if (producer.closed) return undefined
  const stats = await producer.getStats()
  const received = stats.find((stat) => stat.type === 'inbound-rtp')
  if (received === undefined) return undefined
  // mediasoup counts all that comes in the retransmission stream, including padding and duplicates.
  const { packetsReceived, packetsRepaired, retransmittedPacketsReceived = packetsRepaired } = received
  return {
    id: producer.id,
    direction: 'in',
    packets: packetsReceived - retransmittedPacketsReceived + packetsRepaired,
    bytes: received.bytesReceived + received.headerBytesReceived,
    packetsLost: Math.max(0, received.packetsLost),
    retransmitted: packetsRepaired,
    ...requestsOf(received),
    roundTripSeconds: stats.find((stat) => stat.type === 'remote-outbound-rtp')?.roundTripTime,
    jitterSeconds: received.jitter,
  }
}

/** Counters of what a viewer is sent; undefined when the stream has ended or not begun. */
export async function consumerCounters(consumer: Consumer): Promise<SentCounters | undefined> {
  if (consumer.closed) return undefined
  const stats = await consumer.getStats()
  const sent = stats.find((stat) => stat.type === 'outbound-rtp')
  if (sent === undefined) return undefined
  // It is missing until the receiver's first report.
  const remote = stats.find((stat) => stat.type === 'remote-inbound-rtp')
  return {
    id: consumer.id,
    direction: 'out',
    packets: sent.packetsSent - sent.retransmittedPacketsSent,
    // mediasoup has no separate count for the headers of retransmissions, so those stay in.
    bytes: sent.bytesSent - sent.retransmittedBytesSent + sent.headerBytesSent,
    packetsLost: Math.max(0, remote?.packetsLost ?? 0),
    retransmitted: sent.retransmittedPacketsSent,
    ...requestsOf(sent),
    roundTripSeconds: remote?.roundTripTime,
    jitterSeconds: remote?.jitter ?? 0,
    recentLossFraction: remote?.fractionLost ?? 0,
  }
}

/** The counters that were told; a stream that ends while it is asked has none. */
export async function settledCounters(
  asked: readonly Promise<StreamCounters | undefined>[],
): Promise<StreamCounters[]> {
  const answers = await Promise.allSettled(asked)
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? (answer.value ?? []) : []))
}

function requestsOf(stat: InboundRtpStats | OutboundRtpStats): Pick<StreamCounters, 'nacks' | 'plis' | 'firs'> {
  return { nacks: stat.nackCount, plis: stat.pliCount, firs: stat.firCount }
}
