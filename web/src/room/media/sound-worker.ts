// SPDX-License-Identifier: Apache-2.0
// A worker that runs sound packets through the stall filter (W3C webrtc-encoded-transform). On the page's own thread,
// every long task would look like a stall.

import { StallFilter } from './stall-filter.ts'

// The page's types do not describe a worker's scope.
declare const self: {
  onrtctransform: (event: { transformer: ReadableWritablePair<RTCEncodedAudioFrame, RTCEncodedAudioFrame> }) => void
  postMessage: (message: string) => void
}

self.onrtctransform = ({ transformer: { readable, writable } }) => {
  const filter = new StallFilter()
  const filtered = new TransformStream<RTCEncodedAudioFrame, RTCEncodedAudioFrame>({
    transform(frame, output) {
      // Older browsers have the timestamp only on the frame.
      const timestamp = frame.getMetadata().rtpTimestamp ?? frame.timestamp
      if (!Number.isFinite(timestamp) || filter.passes(timestamp, performance.now())) output.enqueue(frame)
    },
  })
  // Closing the connection aborts the streams.
  readable
    .pipeThrough(filtered)
    .pipeTo(writable)
    .catch(() => undefined)
}
self.postMessage('ready')
