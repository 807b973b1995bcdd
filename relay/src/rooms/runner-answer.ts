// SPDX-License-Identifier: Apache-2.0
// Answers a runner's offer, and ends a runner whose media does not connect in time.

import { CONNECT_TIMEOUT_MS, NestriError } from '@nestri/protocol'
import { writeIngestAnswer } from '../sdp/runner-answer.ts'
import type { Ingest } from '../sfu/ingest.ts'
import type { IngestOffer } from '../sfu/media-types.ts'
import type { RoomRunner } from './peers.ts'

export function answerRunner(runner: RoomRunner, negotiation: number, offer: IngestOffer, ingest: Ingest): void {
  runner.send({ type: 'answer', negotiation, sdp: writeIngestAnswer(offer, ingest.description, String(Date.now())) })
  const timer = setTimeout(() => {
    ingest.close()
    runner.end(new NestriError('ERR_CONNECT_TIMEOUT', { seconds: CONNECT_TIMEOUT_MS / 1_000 }), { final: false })
  }, CONNECT_TIMEOUT_MS)
  ingest.transport.observer.once('close', () => clearTimeout(timer))
  ingest.onConnected(() => clearTimeout(timer))
}
