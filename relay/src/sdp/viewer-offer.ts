// SPDX-License-Identifier: Apache-2.0
// Writes the relay's offer to a viewer and reads the answer. The relay makes the offer because consumers use the
// router's payload types and extension ids.

import { NestriError, SURROUND_ATTRIBUTE } from '@nestri/protocol'
import type { RemoteDtls, RtpCodecParameters, RtpParameters, TransportDescription } from '../sfu/media-types.ts'
import { remoteDtls } from './dtls.ts'
import { PARITY_PAYLOAD_TYPE, parityLines } from './parity.ts'
import { parseSdp } from './parse.ts'
import { codecLines, codecName, sessionLines, transportLines } from './transport.ts'

/** What is offered in one m-section. A section keeps its place for the transport's whole life (RFC 9429 §5.2.2). */
export type ViewerSection =
  | {
      use: 'media'
      kind: 'audio' | 'video'
      mid: string
      parameters: RtpParameters
      /** A 5.1 stream that the viewer may take instead. */
      surround?: RtpParameters | undefined
      /** Whether a parity stream is offered with the video. */
      parity?: boolean
      /** False = nothing is sent in this section at the moment; `parameters` are the last ones then. */
      active: boolean
    }
  | { use: 'data'; mid: string }

export interface ViewerOffer {
  sessionId: string
  version: number
  transport: TransportDescription
  sections: readonly ViewerSection[]
  /**
   * Media streams of picture and sound. `apart` for our own page: a browser that plays them in sync would hold the picture
   * back for the sound. `one` for players of others, which show the picture's stream and would else play no sound.
   */
  streams: 'apart' | 'one'
}

/** The media stream and track of a kind as `a=msid` names them (RFC 8830). */
export function streamOf(kind: string, streams: ViewerOffer['streams']): string {
  return `nestri${streams === 'one' ? '' : `-${kind}`} ${kind}`
}

/** Writes the offer (RFC 3264, RFC 9429). */
export function writeViewerOffer({ sessionId, version, transport, sections, streams }: ViewerOffer): string {
  const lines = [
    ...sessionLines({ sessionId, version, bundle: sections.map(({ mid }) => mid) }),
    ...sections.flatMap((section) =>
      section.use === 'data' ? dataLines(section.mid, transport) : mediaLines(section, transport, streams),
    ),
  ]
  return `${lines.join('\r\n')}\r\n`
}

/**
 * Reads a viewer's answer: only its fingerprint and role matter, and whether it takes every section.
 * @throws {NestriError} ERR_SDP when it is no answer to `sections`, ERR_CODEC when a media section is rejected
 */
export function readViewerAnswer(sdp: string, sections: readonly ViewerSection[]): RemoteDtls {
  const session = parseSdp(sdp)
  if (session.media.length !== sections.length) {
    throw new NestriError('ERR_SDP', { detail: `the offer has ${sections.length} m-lines, the answer does not` })
  }
  session.media.forEach(({ port, bundleOnly }, index) => {
    const section = sections[index]
    if (section?.use !== 'media' || port !== 0 || bundleOnly !== undefined) return
    const [codec] = section.parameters.codecs
    throw new NestriError('ERR_CODEC', { codec: codec === undefined ? section.kind : nameWithProfile(codec) })
  })
  return remoteDtls(session)
}

/** A browser may have H.264 and lack this profile. */
function nameWithProfile(codec: RtpCodecParameters): string {
  return `${codecName(codec)}${String(codec.parameters?.['profile-level-id']).startsWith('64') ? ' High' : ''}`
}

function dataLines(mid: string, transport: TransportDescription): string[] {
  return [
    'm=application 9 UDP/DTLS/SCTP webrtc-datachannel',
    'c=IN IP4 127.0.0.1',
    ...transportLines(transport, 'actpass'),
    `a=mid:${mid}`,
    `a=sctp-port:${transport.sctp?.port ?? 5000}`,
    `a=max-message-size:${transport.sctp?.maxMessageSizeBytes ?? 0}`,
  ]
}

function mediaLines(
  { kind, mid, parameters, surround, parity = false, active }: ViewerSection & { use: 'media' },
  transport: TransportDescription,
  streams: ViewerOffer['streams'],
): string[] {
  const msid = `msid:${streamOf(kind, streams)}`
  const payloadTypes = parameters.codecs.map(({ payloadType }) => payloadType)
  if (parity) payloadTypes.push(PARITY_PAYLOAD_TYPE)
  const retransmits = parameters.codecs[0]?.rtcpFeedback?.some(({ type }) => type === 'nack') ?? false
  return [
    `m=${kind} 9 UDP/TLS/RTP/SAVPF ${payloadTypes.join(' ')}`,
    'c=IN IP4 127.0.0.1',
    ...transportLines(transport, 'actpass'),
    `a=mid:${mid}`,
    active ? 'a=sendonly' : 'a=inactive',
    'a=rtcp-mux',
    'a=rtcp-rsize',
    `a=${msid}`,
    ...codecLines(parameters),
    // Without it a browser does not know the round trip, and repeats a request for a lost packet only after 100 ms.
    ...(retransmits ? ['a=rtcp-xr:rcvr-rtt=all'] : []),
    ...(parameters.headerExtensions ?? []).map(({ id, uri }) => `a=extmap:${id} ${uri}`),
    ...(active ? ssrcLines(parameters, msid) : []),
    ...(parity ? parityLines(parameters, msid) : []),
    ...(surround === undefined ? [] : [surroundLine(surround)]),
  ]
}

function surroundLine({ codecs, encodings }: RtpParameters): string {
  return `a=${SURROUND_ATTRIBUTE}:${codecs[0]?.payloadType} ${encodings?.[0]?.ssrc}`
}

/** Names the streams that are sent (RFC 5576), with those of their retransmissions. */
export function ssrcLines({ encodings = [], rtcp }: RtpParameters, msid: string): string[] {
  const [encoding] = encodings
  if (encoding?.ssrc === undefined) return []
  const cname = rtcp?.cname ?? 'nestri'
  const rtx = encoding.rtx?.ssrc
  const describe = (ssrc: number): string[] => [`a=ssrc:${ssrc} cname:${cname}`, `a=ssrc:${ssrc} ${msid}`]
  return [
    ...(rtx === undefined ? [] : [`a=ssrc-group:FID ${encoding.ssrc} ${rtx}`]),
    ...describe(encoding.ssrc),
    ...(rtx === undefined ? [] : describe(rtx)),
  ]
}
