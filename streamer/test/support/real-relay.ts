// SPDX-License-Identifier: Apache-2.0
// The real relay with its mediasoup workers, started as its users start it.

import { type RelayProcess, startRelay } from '@nestri/testing'

/** Starts an open relay with one worker. Its `url` is the address for runners. */
export async function openRealRelay(extra: Readonly<Record<string, string>> = {}): Promise<RelayProcess> {
  const relay = await startRelay({ NESTRI_WORKERS: '1', NESTRI_AUTH: 'open', METRICS: 'false', ...extra })
  return Object.assign(relay, { url: `ws://127.0.0.1:${relay.port}` })
}
