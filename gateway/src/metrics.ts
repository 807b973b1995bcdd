// SPDX-License-Identifier: Apache-2.0
// The gateway's Prometheus metrics. No label names a person or a device.

import { Counter, Gauge, Registry } from 'prom-client'
import type { StreamCounts } from './media/media.ts'

export class GatewayMetrics {
  readonly registry: Registry = new Registry()
  readonly streams: Gauge = new Gauge({
    name: 'nestri_gateway_streams',
    help: 'Apps that connect or play',
    registers: [this.registry],
  })
  readonly pairings: Counter = this.#counter('pairings', 'Pairings for which a PIN was typed', 'result')
  readonly launches: Counter = this.#counter('launches', 'Launches and resumes', 'result')
  readonly mediaExits: Counter = this.#counter('media_exits', 'Crashes of the media process, which end all streams')
  readonly #bytes = this.#counter('sent_bytes', 'Bytes sent to apps, with parity', 'kind')
  readonly #frames = this.#counter('frames', 'Video frames sent to apps')
  readonly #lost = this.#counter('lost_packets', 'Video packets that apps reported as lost')
  readonly #keyFrames = this.#counter('key_frame_requests', 'Key frames that apps asked for')
  readonly #refused = this.#counter('refused_packets', 'Forged or replayed control packets')

  constructor() {
    // A series that appears with the value 1 shows no increase.
    for (const counter of [this.pairings, this.launches])
      for (const result of ['ok', 'refused']) counter.inc({ result }, 0)
    for (const kind of ['video', 'audio']) this.#bytes.inc({ kind }, 0)
  }

  add(counts: StreamCounts): void {
    this.#bytes.inc({ kind: 'video' }, counts.videoBytes)
    this.#bytes.inc({ kind: 'audio' }, counts.audioBytes)
    this.#frames.inc(counts.frames)
    this.#lost.inc(counts.lostPackets)
    this.#keyFrames.inc(counts.keyFrameRequests)
    this.#refused.inc(counts.refusedPackets)
  }

  #counter(name: string, help: string, ...labelNames: string[]): Counter {
    return new Counter({ name: `nestri_gateway_${name}_total`, help, labelNames, registers: [this.registry] })
  }
}
