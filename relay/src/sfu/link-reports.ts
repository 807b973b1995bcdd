// SPDX-License-Identifier: Apache-2.0
// Reads the link reports of our media worker (relay/worker/patches/07-link-reports.patch). Upstream's sends none.

import type { LinkReport } from '@nestri/protocol'
import type { TransportTraceEventData } from 'mediasoup/types'

/** A report has the form of a bandwidth estimate, with its values in the order of those fields. Pure. */
export function linkReportOf({ type, direction, info }: TransportTraceEventData): LinkReport | undefined {
  if (type !== 'bwe' || direction !== 'in') return undefined
  const field = (name: string): number => Number((info as Record<string, unknown>)[name])
  return {
    delayMs: field('desiredBitrate') / 1_000,
    arrivedMs: field('effectiveDesiredBitrate') / 1_000,
    ageMs: field('minBitrate') / 1_000,
    receivedBytes: field('maxBitrate'),
    lostBytes: field('startBitrate'),
    inFlightBytes: field('maxPaddingBitrate'),
    mediaBytes: field('availableBitrate'),
  }
}
