// SPDX-License-Identifier: Apache-2.0
// A room's media source on this relay: producers on the room's home worker, fed by the runner (ingest.ts) or by the
// relay that carries the room (relay-pipe.ts). It is always replaced as a whole.

import type { DataProducer, Producer } from 'mediasoup/types'

export interface MediaSource {
  /** Whether it comes from the runner itself: other relays are shown nothing else, or they would be shown themselves. */
  readonly isOrigin: boolean
  readonly video: Producer | undefined
  /** The second rendition of the video, if the runner offers one. It is silent while nobody needs it. */
  readonly second: Producer | undefined
  readonly audio: Producer | undefined
  /** The same sound in 5.1, if the room has six channels; `audio` is its stereo downmix then. */
  readonly surround: Producer | undefined
  /** The runner's frame echo, for players. */
  readonly echo: DataProducer | undefined
  /** Whether packets can arrive. */
  readonly connected: boolean
  readonly closed: boolean
  close: () => void
}
