// SPDX-License-Identifier: Apache-2.0
// Handles a WHEP player's offer: matches its payload types to the room's codecs and writes an answer that uses them.
// Pure.

import { NestriError, OPUS } from '@nestri/protocol'
import { parseParams } from 'sdp-transform'
import type { Dialect } from '../sfu/dialects.ts'
import type { RemoteDtls, RtpCodecParameters, RtpParameters, TransportDescription } from '../sfu/media-types.ts'
import { TRANSPORT_CC } from '../sfu/router-codecs.ts'
import { answeredSetup, remoteDtls } from './dtls.ts'
import { parseSdp } from './parse.ts'
import type { ParsedMedia } from './parse.ts'
import { codecLines, sessionLines, transportLines } from './transport.ts'
import { ssrcLines, streamOf } from './viewer-offer.ts'

export interface PlayOffer {
  remote: RemoteDtls
  sections: readonly ParsedMedia[]
}

/** RTCP feedback that the relay understands (RFC 4585, RFC 5104). */
const FEEDBACK = [{ type: 'nack' }, { type: 'nack', parameter: 'pli' }, { type: 'ccm', parameter: 'fir' }]

/** The highest id of a one-byte header extension (RFC 8285 §4.2). */
const MAX_EXTENSION_ID = 14

/** @throws {NestriError} ERR_SDP */
export function readPlayOffer(sdp: string): PlayOffer {
  const session = parseSdp(sdp)
  const sections = session.media.map((media, index) => ({ ...media, mid: media.mid ?? String(index) }))
  if (new Set(sections.map(({ mid }) => mid)).size !== sections.length) {
    throw new NestriError('ERR_SDP', { detail: 'two sections have the same mid' })
  }
  return { remote: remoteDtls(session), sections }
}

/** The offer's payload types for a room that sends `video`; undefined = it cannot be played as it was offered. */
export function dialectOf({ sections }: PlayOffer, video: RtpCodecParameters): Dialect | undefined {
  const payloadType = videoPayloadType(sectionOf(sections, 'video'), video)
  if (payloadType === undefined) return undefined
  const isOpus = ({ codec }: { codec: string }): boolean => `audio/${codec.toLowerCase()}` === OPUS.mimeType
  const audio = sectionOf(sections, 'audio')?.rtp.find(isOpus)?.payload
  const transportCc = transportCcId(sectionOf(sections, 'video'))
  // One number for both would leave the player guessing: it has nothing else to tell them apart by.
  return { video: payloadType, audio: audio === payloadType ? undefined : audio, ...(transportCc && { transportCc }) }
}

function transportCcId(section: ParsedMedia | undefined): number | undefined {
  if (section?.rtcpFb.some(({ type }) => type === 'transport-cc') !== true) return undefined
  const id = section.ext.find(({ uri }) => uri === TRANSPORT_CC)?.value ?? 0
  return Number.isInteger(id) && id >= 1 && id <= MAX_EXTENSION_ID ? id : undefined
}

export interface PlayAnswer {
  dialect: Dialect
  video: RtpCodecParameters
  transport: TransportDescription
  /** `o=` session id, a decimal number. */
  sessionId: string
  /**
   * What is sent, for players that tell picture and sound apart by stream (SSRC) alone. A browser is not told: it would
   * show no other stream from then on, and another one comes when the room's picture is replaced.
   */
  named?: readonly { kind: 'audio' | 'video'; parameters: RtpParameters }[]
}

/** The answer (RFC 3264): the offer's sections in their order, one picture and one sound, everything else refused. */
export function writePlayAnswer(
  { remote, sections }: PlayOffer,
  { dialect, video, transport, sessionId, named = [] }: PlayAnswer,
): string {
  const { mimeType, clockRate, channels } = OPUS
  const codecs = new Map<ParsedMedia | undefined, RtpCodecParameters>()
  const shown = sectionOf(sections, 'video')
  const { 'profile-level-id': profile } = parametersOf(shown, dialect.video)
  // An answer keeps the profile of the offer (RFC 6184 §8.2.2); what is sent may need less of a decoder.
  const parameters = { ...video.parameters, ...(profile === undefined ? {} : { 'profile-level-id': profile }) }
  codecs.set(shown, { ...video, parameters, payloadType: dialect.video, rtcpFeedback: FEEDBACK })
  if (dialect.audio !== undefined) {
    const audio = { mimeType, clockRate, channels, payloadType: dialect.audio, parameters: { 'sprop-stereo': 1 } }
    codecs.set(sectionOf(sections, 'audio'), audio)
  }
  const bundle = sections.filter((section) => codecs.has(section)).map(({ mid = '' }) => mid)
  const lines = sections.flatMap((section) => {
    const codec = codecs.get(section)
    if (codec === undefined) return refusedLines(section)
    const sent = named.find(({ kind }) => kind === section.type)?.parameters
    const media = sentLines(section, { codec, sent, transport: transportLines(transport, answeredSetup(remote)) })
    if (section !== shown || dialect.transportCc === undefined) return media
    return [...media, `a=rtcp-fb:${dialect.video} transport-cc`, `a=extmap:${dialect.transportCc} ${TRANSPORT_CC}`]
  })
  return `${[...sessionLines({ sessionId, version: 1, bundle }), ...lines].join('\r\n')}\r\n`
}

function sentLines(
  { type, mid = '' }: ParsedMedia,
  {
    codec,
    sent,
    transport,
  }: { codec: RtpCodecParameters; sent: RtpParameters | undefined; transport: readonly string[] },
): string[] {
  const msid = `msid:${streamOf(type, 'one')}`
  return [
    `m=${type} 9 UDP/TLS/RTP/SAVPF ${codec.payloadType}`,
    'c=IN IP4 127.0.0.1',
    ...transport,
    `a=mid:${mid}`,
    'a=sendonly',
    'a=rtcp-mux',
    'a=rtcp-rsize',
    `a=${msid}`,
    ...codecLines({ codecs: [codec] }),
    ...(sent === undefined ? [] : ssrcLines(sent, msid)),
  ]
}

function refusedLines({ type, protocol, payloads, mid = '' }: ParsedMedia): string[] {
  return [`m=${type} 0 ${protocol} ${payloads}`, 'c=IN IP4 127.0.0.1', `a=mid:${mid}`, 'a=inactive']
}

/** The first section of a kind that is not closed (RFC 9143 §6: bundle-only has port 0 and is alive). */
function sectionOf(sections: readonly ParsedMedia[], kind: 'audio' | 'video'): ParsedMedia | undefined {
  return sections.find(({ type, port, bundleOnly }) => type === kind && (port !== 0 || bundleOnly !== undefined))
}

function videoPayloadType(section: ParsedMedia | undefined, video: RtpCodecParameters): number | undefined {
  const offered = (section?.rtp ?? [])
    .filter(({ codec }) => `video/${codec}`.toLowerCase() === video.mimeType.toLowerCase())
    .map(({ payload }) => ({ payload, parameters: parametersOf(section, payload) }))
  if (video.mimeType.toLowerCase() === 'video/h265') {
    // A player that names no profile takes what its decoder can.
    const sent = Number(video.parameters?.['profile-id'] ?? 1)
    return offered.find(({ parameters }) => Number(parameters['profile-id'] ?? sent) === sent)?.payload
  }
  if (video.mimeType.toLowerCase() !== 'video/h264') return offered[0]?.payload
  const sent = h264ProfileOf(video.parameters?.['profile-level-id'])
  const differs = ({ constraints }: H264Profile): number => Number(constraints !== sent.constraints)
  // A decoder of a higher profile plays a lower one (H.264 A.2), and browsers do not refuse it.
  const able = offered
    .filter(({ parameters }) => Number(parameters['packetization-mode'] ?? 0) === 1)
    .map(({ payload, parameters }) => ({ payload, ...h264ProfileOf(parameters['profile-level-id']) }))
    .filter(({ profile }) => profile >= sent.profile)
    .sort((a, b) => a.profile - b.profile || differs(a) - differs(b))
  return able[0]?.payload
}

function parametersOf(section: ParsedMedia | undefined, payload: number): Record<string, unknown> {
  const config = section?.fmtp.find((fmtp) => fmtp.payload === payload)?.config
  return config === undefined ? {} : parseParams(config)
}

interface H264Profile {
  /** profile_idc, 66 = baseline where none is given. */
  profile: number
  /** The flags that tell constrained profiles from plain ones, as two digits. */
  constraints: string
}

/** Of a profile-level-id (RFC 6184 §8.1). */
function h264ProfileOf(profileLevelId: unknown): H264Profile {
  const isGiven = typeof profileLevelId === 'string' || typeof profileLevelId === 'number'
  const text = isGiven ? String(profileLevelId).toLowerCase() : '42000a'
  const profile = Number.parseInt(text.slice(0, 2), 16)
  return { profile: Number.isNaN(profile) ? 66 : profile, constraints: text.slice(2, 4) }
}
