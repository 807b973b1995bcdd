// SPDX-License-Identifier: Apache-2.0
// Adds H.265 to the codecs that mediasoup's JavaScript accepts. Our worker forwards it (relay/worker/patches/09-h265.patch).

import { createRequire } from 'node:module'
import { VIDEO_CODECS } from '@nestri/protocol'
import type { RouterRtpCodecCapability } from 'mediasoup/types'

const { mimeType, clockRate } = VIDEO_CODECS.h265

// The package does not export this list, only copies of it.
const besideMediasoup = createRequire(import.meta.resolve('mediasoup'))
const { supportedRtpCapabilities: supported } = besideMediasoup('./supportedRtpCapabilities.js') as {
  supportedRtpCapabilities: { codecs: RouterRtpCodecCapability[] }
}
const rtcpFeedback = supported.codecs.find((codec) => codec.mimeType === VIDEO_CODECS.h264.mimeType)?.rtcpFeedback ?? []
supported.codecs.push({ kind: 'video', mimeType, clockRate, rtcpFeedback })

export const H265_CODEC: RouterRtpCodecCapability = { kind: 'video', mimeType, clockRate }

/** Whether a worker has refused a producer because it lacks the patch. */
export function isUnknownH265(error: unknown): boolean {
  return /unknown codec MIME subtype 'h265'/i.test(String(error))
}
