// SPDX-License-Identifier: Apache-2.0
// A pipe between two routers that tolerates the death of either worker. mediasoup mirrors one end's state to the other
// with requests whose rejections are unhandled, which would crash the relay.

import { SOCKET_BUFFER_BYTES } from '@nestri/runtime'
import type { PipeToRouterOptions, PipeToRouterResult, Router } from 'mediasoup/types'
import './paused-pipes.ts'

/** The default socket buffer holds about 90 packets, and a GPU's key frame has up to 1,000. */
const FOR_LARGE_FRAMES = {
  listenInfo: {
    protocol: 'udp',
    ip: '127.0.0.1',
    sendBufferSize: SOCKET_BUFFER_BYTES,
    recvBufferSize: SOCKET_BUFFER_BYTES,
  },
  // The kernel may grant a smaller buffer.
  enableRtx: true,
} as const

/** As `Router.pipeToRouter`, for a producer of media. Nothing flows until the caller resumes `pipeConsumer`. */
export async function pipeRouters(from: Router, options: PipeToRouterOptions): Promise<PipeToRouterResult> {
  const ends = await from.pipeToRouter({ ...FOR_LARGE_FRAMES, ...options } as PipeToRouterOptions)
  const { pipeConsumer, pipeProducer } = ends
  for (const change of ['pause', 'resume'] as const) {
    pipeConsumer?.observer.removeAllListeners(change)
    // It fails only where the far end is gone, and that closes the pipe.
    pipeConsumer?.observer.on(change, () => void pipeProducer?.[change]().catch(() => undefined))
  }
  return ends
}
