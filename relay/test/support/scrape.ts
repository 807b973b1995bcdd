// SPDX-License-Identifier: Apache-2.0
// A relay's metrics as Prometheus reads them, and the figures that a runner reports.

import type { StreamStats } from '@nestri/protocol'
import type { RelayProcess } from '@nestri/testing'

/** Every series of a relay with its value, e.g. `viewers{role="player"}`, without the prefix. */
export async function scrape({ metricsPort }: RelayProcess): Promise<(series: string) => number | undefined> {
  const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text()
  const lines = text.split('\n').filter((line) => line.startsWith('nestri_relay_'))
  const values = new Map(
    lines.map((line) => {
      const at = line.lastIndexOf(' ')
      return [line.slice('nestri_relay_'.length, at), Number(line.slice(at + 1))]
    }),
  )
  return (series) => values.get(series)
}

/** Figures of a runner that has encoded `framesEncoded` frames. */
export function statsOf(framesEncoded: number, change: Partial<StreamStats> = {}): StreamStats {
  return {
    framesPerSecond: 30,
    bitrateKbps: 2_000,
    targetBitrateKbps: 2_000,
    encodeMsP50: 3,
    encodeMsP99: 8,
    captureToSendMsP50: 5,
    captureToSendMsP99: 11,
    framesCaptured: 2 * framesEncoded,
    framesEncoded,
    drops: { capture: framesEncoded, queue: 0, encoder: 0, send: 0 },
    keyFrames: { start: 1, join: 0, pli: 0, drop: 0, request: 0, unasked: 0 },
    audioPackets: 0,
    inputEvents: 0,
    inputRejected: 0,
    ...change,
  }
}
