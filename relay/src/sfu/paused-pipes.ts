// SPDX-License-Identifier: Apache-2.0
// Importing this file makes every consumer on a pipe start paused. One that starts unpaused requests a key frame before
// any viewer can take it, and the first viewer then waits for the throttle of ingest.ts. mediasoup's worker has the
// option, but `PipeTransport.consume` does not pass it on, so it is added to that request here.

import { createRequire } from 'node:module'
import type { Builder } from 'flatbuffers'

interface RequestWriter {
  addType: (builder: Builder, type: number) => void
  addPaused: (builder: Builder, isPaused: boolean) => void
}

// The package does not export its message classes.
const load = createRequire(import.meta.resolve('mediasoup'))
const { TransportConsumeRequest: ConsumeRequest } = load('./fbs/rtc/transport-consume-request.js') as {
  TransportConsumeRequest: RequestWriter
}
const { RtpParametersType } = load('./fbs/rtc/rtp/types/rtp-parameters-type.js') as {
  RtpParametersType: { PIPE: number }
}

const { addType } = ConsumeRequest
ConsumeRequest.addType = (builder, type): void => {
  addType(builder, type)
  if (type === RtpParametersType.PIPE) ConsumeRequest.addPaused(builder, true)
}
