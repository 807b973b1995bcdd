// SPDX-License-Identifier: Apache-2.0
// An encoder process that sends to a real relay.

import { INGEST_VERSION } from '@nestri/protocol'
import type { RelayToRunner, StreamStats } from '@nestri/protocol'
import { createLogger, waitFor } from '@nestri/runtime'
import { RelayLink } from '../../src/stream/relay-link.ts'
import type { TestEncoder } from './encoder.ts'

/** Connects an encoder process to a relay, as the streamer does, and waits until media flows. */
export async function connect(encoder: TestEncoder, url: string): Promise<RelayLink> {
  const { sdp } = await encoder.next('offer')
  const answered = Promise.withResolvers<string>()
  const link = new RelayLink({
    relayUrl: url,
    announce: () => ({
      type: 'announce',
      version: INGEST_VERSION,
      room: 'demo',
      epoch: 1,
      bitrate: { minKbps: 500, startKbps: 6000, maxKbps: 8000 },
      encoder: null,
    }),
    log: createLogger('test', 'silent'),
    onAdmitted: () => void link.send({ type: 'offer', negotiation: 1, sdp }),
    onMessage: (message: RelayToRunner) => {
      if (message.type === 'answer') answered.resolve(message.sdp)
      if (message.type === 'error') answered.reject(new Error(message.message))
    },
    onLost: (reason) => answered.reject(new Error(reason)),
  })
  link.open()
  await encoder.process.request({ type: 'answer', sdp: await answered.promise })
  await waitFor(() => encoder.events.some((event) => event.type === 'connection' && event.state === 'connected'), {
    what: 'a media connection',
    deadlineMs: 10_000,
    everyMs: 20,
  })
  return link
}

/** The figures of the next `seconds` seconds. */
export async function collectStats(encoder: TestEncoder, seconds: number): Promise<StreamStats[]> {
  const all = (): StreamStats[] => encoder.events.flatMap((event) => (event.type === 'stats' ? [event.stats] : []))
  const before = all().length
  await encoder.next('stats', before + seconds - 1)
  return all().slice(before)
}
