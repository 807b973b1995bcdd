// SPDX-License-Identifier: Apache-2.0
// Negotiates the video's parity stream (draft-ietf-payload-flexible-fec-scheme-03, RFC 5956). Pure.

import type { RtpParameters } from '../sfu/media-types.ts'
import { parseSdp } from './parse.ts'

/** The last one that a router would assign. relay/worker/overlay/src/RTC/Parity.cpp has the same value. */
export const PARITY_PAYLOAD_TYPE = 99
/** From the video's SSRC, as in the worker. The one between is that of the retransmissions. */
const SSRC_OFFSET = 2
const CODEC = 'flexfec-03'
/** The draft requires this parameter. libwebrtc offers the same value. */
const REPAIR_WINDOW_US = 10_000_000

/** The lines that offer parity for `video`. They must follow its own `a=ssrc` lines: viewers read the first one. */
export function parityLines(video: RtpParameters, msid: string): string[] {
  const videoSsrc = video.encodings?.[0]?.ssrc ?? 0
  const ssrc = videoSsrc + SSRC_OFFSET
  return [
    `a=rtpmap:${PARITY_PAYLOAD_TYPE} ${CODEC}/90000`,
    `a=fmtp:${PARITY_PAYLOAD_TYPE} repair-window=${REPAIR_WINDOW_US}`,
    `a=rtcp-fb:${PARITY_PAYLOAD_TYPE} transport-cc`,
    `a=ssrc-group:FEC-FR ${videoSsrc} ${ssrc}`,
    `a=ssrc:${ssrc} cname:${video.rtcp?.cname ?? 'nestri'}`,
    `a=ssrc:${ssrc} ${msid}`,
  ]
}

/**
 * Whether an answer lists the parity codec.
 * @throws {NestriError} ERR_SDP
 */
export function acceptsParity(answer: string): boolean {
  const codecs = parseSdp(answer).media.flatMap(({ type, rtp }) => (type === 'video' ? rtp : []))
  return codecs.some(({ payload, codec }) => payload === PARITY_PAYLOAD_TYPE && codec.toLowerCase() === CODEC)
}
