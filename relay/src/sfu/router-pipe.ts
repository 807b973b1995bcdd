// SPDX-License-Identifier: Apache-2.0
// A pipe between two routers that a worker may leave at any moment. mediasoup lets the far end follow the near one by
// requests whose failure nobody hears, which would end the whole relay.

import type { PipeToRouterOptions, PipeToRouterResult, Router } from 'mediasoup/types'

/** As `Router.pipeToRouter`, for a producer of media. */
export async function pipeRouters(from: Router, options: PipeToRouterOptions): Promise<PipeToRouterResult> {
  const ends = await from.pipeToRouter(options)
  const { pipeConsumer, pipeProducer } = ends
  for (const change of ['pause', 'resume'] as const) {
    pipeConsumer?.observer.removeAllListeners(change)
    // It fails only where the far end is gone, and that closes the pipe.
    pipeConsumer?.observer.on(change, () => void pipeProducer?.[change]().catch(() => undefined))
  }
  return ends
}
