// SPDX-License-Identifier: Apache-2.0
// Turns settings and a chosen encoder into what the addon takes: texts of pipelines and caps. Pure; the golden files
// beside it hold the results, one per encoder, so that a slip of a unit is seen in review.

import {
  ECHO_STREAM_ID,
  HEADER_EXTENSIONS,
  OPUS,
  SURROUND_ATTRIBUTE,
  SURROUND_OPUS,
  VIDEO_CODECS,
} from '@nestri/protocol'
import type { NativeAudio, NativeElement, NativeEncoder, ProbeOptions, SessionOptions } from '../addon/addon.ts'
import type { DirectOptions, NativeSource } from '../addon/options.ts'
import { formatOf, liveBitrateOf } from './choose.ts'
import type { Candidate } from './choose.ts'
import type { BitrateProperty, BufferProperty, MemoryPath, Setting, VideoInfo } from './encoder-record.ts'
import { fitSize } from './fit-size.ts'
import { rtpParametersOf } from './rtp-parameters.ts'
import type { AudioSettings, SoundDevice, VideoSettings } from './settings.ts'

/** Quality of variable bitrate where the encoder takes a quality: visually good for moving pictures. */
const VBR_QUANTIZER = 23

export interface DescribedEncoder {
  native: NativeEncoder
  /** What a setting was for that the element has no property for, with the spellings that were tried. */
  missing: readonly string[]
  /** Why it is of no use: it lacks what must hold. Empty = it has all of that. */
  unfit: string
}

/** The addon's description of a candidate. */
export function describeEncoder(candidate: Candidate, wanted: VideoSettings): DescribedEncoder {
  const video = { ...wanted, ...fitSize(candidate, wanted) }
  const { record } = candidate
  const { codec, bitrate } = record
  const { properties, missing, unfit } = propertiesOf(candidate, video)
  const buffer = record.buffers.find((one) => followsBitrate(one, video))
  const launch = [
    pathText(candidate, video),
    [candidate.element, 'name=encoder', ...properties].join(' '),
    // A text that becomes a bin cannot end in bare caps.
    `capsfilter caps=${quotedValue(outputCapsOf(candidate))}`,
  ].join(' ! ')
  return {
    missing,
    unfit,
    native: {
      codec,
      format: formatOf(candidate),
      launch,
      bitrateProperty: bitrate.property,
      bitrateUnitsPerKbps: unitsPerKbit(bitrate),
      bitrateKbps: video.bitrateKbps,
      bufferProperty: buffer?.property ?? '',
      bufferSeconds: buffer === undefined ? 0 : bufferSeconds(buffer, video),
      bufferReopensSession: buffer?.follows === 'resize',
      maxBitrateKbps: video.maxBitrateKbps,
      cleansFrames: record.type === 'hardware',
      keyFrameByBitrate: candidate.keyFrameByBitrate,
      restoresTimestamps: record.replacesTimestamps === true,
      restingShare: record.restingShare ?? 1,
      followsGameRate: followsGameRate(candidate, video),
      payloader: payloaderOf(record),
      rtpCaps: rtpCapsOf(candidate, video),
    },
  }
}

function followsGameRate(candidate: Candidate, { rateControl }: VideoSettings): boolean {
  const { type, followsTimestamps } = candidate.record
  if (followsTimestamps || liveBitrateOf(candidate) !== 'smooth') return false
  // A card's variable bitrate has a fixed peak, which its mean must not exceed.
  return type === 'software' || rateControl === 'cbr'
}

/** The encoder of the second rendition: the first one's element, format and profile, on half of its threads. */
export function describeSecondEncoder(candidate: Candidate, video: VideoSettings): NativeEncoder {
  const cores = Math.max(1, Math.floor(video.cores / 2))
  // It is for thin lines, which a constant quantizer or the peaks of a variable bitrate would overrun.
  return describeEncoder(candidate, { ...video, cores, rateControl: 'cbr' }).native
}

/** A short encode with the very settings of the session. */
export function describeProbe(
  candidate: Candidate,
  video: VideoSettings,
  frames: Pick<ProbeOptions, 'gpu'>,
): ProbeOptions {
  return {
    ...frames,
    format: formatOf(candidate),
    launch: describeEncoder(candidate, video).native.launch,
    ...fitSize(candidate, video),
    framerateFps: video.framerateFps,
    frames: 10,
    // The first use of a driver compiles kernels and wakes the card; software takes its time for large pictures.
    timeoutMs: 10_000,
  }
}

function outputCapsOf({ record: { outputCaps }, variant }: Candidate): string {
  if (variant === 'high') return outputCaps.replace('profile=constrained-baseline', 'profile=high')
  return variant === '10-bit' ? outputCaps.replace('profile=main', 'profile=main-10') : outputCaps
}

function pathText(candidate: Candidate, { widthPx, heightPx }: VideoInfo): string {
  const { path, renamed } = candidate
  // Square pixels: one of another shape gets borders instead.
  const size = path.scales === true ? `,width=${widthPx},height=${heightPx},pixel-aspect-ratio=1/1` : ''
  return `${path.launch}${size}`
    .replace(/(?<=format=)(I420|NV12)/, (format) => formatOf(candidate, format as MemoryPath['format']))
    .split(' ')
    .map((word) => renamed[word] ?? word)
    .join(' ')
}

function propertiesOf(
  candidate: Candidate,
  video: VideoSettings,
): { properties: string[]; missing: string[]; unfit: string } {
  const { info } = candidate
  const chosen = new Map<string, string>()
  const missing: string[] = []
  let unfit = ''
  for (const { anyOf, why, orElse } of settingsOf(candidate, video)) {
    const found = anyOf.find((text) => fits(text, info))
    if (found !== undefined) chosen.set(propertyOf(found), found)
    else missing.push(`${anyOf.join(' or ')} (${why})`)
    if (found === undefined && orElse !== undefined) unfit = `has no ${anyOf.join(' or ')} (${why}): ${orElse}`
  }
  return { properties: [...chosen.values()].map(quoted), missing, unfit }
}

function settingsOf({ record, variant, isOnAmd }: Candidate, video: VideoSettings): Setting[] {
  const { bitrateKbps, rateControl } = video
  const maxBitrateKbps = Math.max(bitrateKbps, video.maxBitrateKbps)
  const quantizer = rateControl === 'cqp' ? video.quantizer : VBR_QUANTIZER
  const { bitrate, peakBitrate } = record
  const peak = peakBitrate?.in.includes(rateControl) === true ? [rate(peakBitrate, maxBitrateKbps, 'peak bitrate')] : []
  return [
    ...record.lowLatency(video),
    ...(video.latency === 'highest-quality' ? record.highQuality(video) : []),
    ...(isOnAmd ? (record.onAmd?.(video.latency) ?? []) : []),
    ...(variant === 'high' ? (record.highProfile ?? []) : []),
    ...record.rateControl[rateControl]({ bitrateKbps, maxBitrateKbps, quantizer }),
    rate(bitrate, bitrateKbps, 'bitrate'),
    ...peak,
    ...record.buffers.map((buffer) => bufferSetting(buffer, { ...video, maxBitrateKbps })),
    keyFrameSetting(record, video),
  ]
}

function rate(property: BitrateProperty, kbps: number, why: string): Setting {
  return { anyOf: [`${property.property}=${kbps * unitsPerKbit(property)}`], why }
}

/** How many units of a bitrate property are one kbit/s. */
export function unitsPerKbit({ unit }: BitrateProperty): number {
  return unit === 'kbit' ? 1 : 1000
}

/** Rounded up: a buffer of less than it is meant to be makes the encoder starve key frames. */
function bufferSetting(buffer: BufferProperty, video: VideoSettings): Setting {
  const seconds = bufferSeconds(buffer, video)
  const kbps = followsBitrate(buffer, video) ? video.bitrateKbps : video.maxBitrateKbps
  const size = buffer.unit === 'ms' ? seconds * 1000 : seconds * kbps
  return { anyOf: [`${buffer.property}=${Math.ceil(size)}`], why: 'rate-control buffer' }
}

function followsBitrate({ follows }: BufferProperty, { rateControl }: VideoSettings): boolean {
  return follows === 'bitrate' || (follows === 'resize' && rateControl === 'cbr')
}

/** Its size in seconds of the bitrate that it goes by. */
function bufferSeconds({ frames, leastSeconds = 0 }: BufferProperty, video: VideoSettings): number {
  // What an element takes for its least size goes by the peak, which is above the bitrate where that varies.
  const peak = video.rateControl === 'vbr' ? Math.max(1, video.maxBitrateKbps / video.bitrateKbps) : 1
  return Math.max(frames / video.framerateFps, leastSeconds * peak)
}

function keyFrameSetting({ keyFrameDistance }: Candidate['record'], video: VideoSettings): Setting {
  const { property, infinite, most = Number.POSITIVE_INFINITY } = keyFrameDistance
  const frames = video.keyFrameSeconds * video.framerateFps
  return { anyOf: [`${property}=${frames === 0 ? infinite : Math.min(frames, most)}`], why: 'distance of key frames' }
}

/** Whether the element has the property, may be given one, and takes this value. */
function fits(text: string, { properties }: NativeElement): boolean {
  const property = properties.find(({ name }) => name === propertyOf(text))
  if (property?.writable !== true) return false
  const value = text.slice(propertyOf(text).length + 1)
  if (property.values !== undefined) return property.values.includes(value)
  const { minimum = Number.NEGATIVE_INFINITY, maximum = Number.POSITIVE_INFINITY } = property
  return Number.isNaN(Number(value)) || (Number(value) >= minimum && Number(value) <= maximum)
}

function propertyOf(text: string): string {
  return text.slice(0, text.indexOf('='))
}

/** A value with characters that mean something to gst-launch's parser is quoted. */
function quoted(text: string): string {
  const value = text.slice(propertyOf(text).length + 1)
  return /^[\w.-]*$/.test(value) ? text : `${propertyOf(text)}=${quotedValue(value)}`
}

function quotedValue(value: string): string {
  return `"${value.replaceAll(/["\\]/g, '\\$&')}"`
}

function payloaderOf({ codec, sendsParameterSets }: Candidate['record']): string {
  switch (codec) {
    case 'h264':
      return sendsParameterSets === true ? '' : 'rtph264pay config-interval=-1 aggregate-mode=zero-latency'
    case 'h265':
      return 'rtph265pay config-interval=-1 aggregate-mode=zero-latency'
    case 'vp8':
      return 'rtpvp8pay picture-id-mode=15-bit'
    case 'av1':
      // Ours: Debian has none.
      return 'nestriav1pay'
  }
}

function rtpCapsOf(candidate: Candidate, video: VideoInfo): string {
  const { mimeType, clockRate, payloadType } = VIDEO_CODECS[candidate.record.codec]
  const parameters = rtpParametersOf(candidate, video)
  const encodingName = mimeType.slice(mimeType.indexOf('/') + 1).toUpperCase()
  return [
    'application/x-rtp',
    'media=(string)video',
    `encoding-name=(string)${encodingName}`,
    `clock-rate=(int)${clockRate}`,
    `payload=(int)${payloadType}`,
    ...Object.entries(parameters).map(([name, value]) => `${name}=(string)${value}`),
  ].join(',')
}

/** Largest RTP packet without the IP and UDP headers: fits every path, tunnels included. */
const MTU_BYTES = 1200
/** Opus frames of 10 ms: half of the default's latency for a few per cent more bitrate. */
const OPUS_FRAME_MS = 10
/** The highest bitrate that opusenc accepts. */
const OPUS_MAX_KBPS = 650
/** Sound that the capture can hold while its thread waits for the CPU. It adds no delay. */
const CAPTURE_BUFFER_MS = 140
/** From 7 on, Opus analyses the sound's tonality. That is a large part of its CPU time, and matters only at low bitrates. */
const OPUS_COMPLEXITY = { low: 5, full: 10 }
const OPUS_LOW_COMPLEXITY_MIN_KBPS = 96
/** Front left and right, centre, LFE, rear left and right. */
const SURROUND_MASK = '(bitmask)0x3f'
/** Any number will do: it only has to differ from the random SSRCs of the same connection. */
const SURROUND_SSRC = 0x5151_5151
/** The room's bitrate is meant for two channels. 5.1 has two pairs, a centre and an LFE channel with little content. */
const SURROUND_BITRATE_FACTOR = 2.5
/**
 * 5.1 to stereo with the weights of ITU-R BS.775 plus the LFE channel, lowered by 6 dB as headroom. audioconvert's own
 * matrix would lower a stereo game by 10 dB.
 */
const DOWNMIX = [
  [0.5, 0, 0.354, 0.25, 0.354, 0],
  [0, 0.5, 0.354, 0.25, 0, 0.354],
]

/** The addon's description of the sound. Six channels are sent twice: as they are, and as a stereo downmix. */
export function describeAudio(audio: AudioSettings): NativeAudio {
  const { server, device, channels, frameMs = OPUS_FRAME_MS } = audio
  const isSurround = channels === SURROUND_OPUS.channels
  // There is no queue, because its thread would wake for each packet. The capture's buffer covers short waits.
  const capture = [
    [
      'pulsesrc client-name=nestri',
      ...(server === '' ? [] : [`server=${quotedValue(server)}`]),
      `device=${quotedValue(device)}`,
      // One read fills one Opus frame, so no remainder waits for the next read.
      `buffer-time=${CAPTURE_BUFFER_MS * 1000} latency-time=${frameMs * 1000} provide-clock=false`,
    ].join(' '),
    'audioconvert',
    'audioresample',
    `audio/x-raw,format=S16LE,rate=${OPUS.clockRate},channels=${channels}${isSurround ? `,channel-mask=${SURROUND_MASK}` : ''}`,
  ]
  return {
    launch: [...capture, ...(isSurround ? surroundAndDownmix(audio) : []), opusText(audio, 'name=audiopay')].join(
      ' ! ',
    ),
    rtpCaps: [
      'application/x-rtp',
      'media=(string)audio',
      'encoding-name=(string)OPUS',
      `clock-rate=(int)${OPUS.clockRate}`,
      `encoding-params=(string)${OPUS.channels}`,
      `payload=(int)${OPUS.payloadType}`,
      // webrtcbin turns `a-` fields into SDP attributes. It knows the clock rate of one payload type, so both share it.
      ...(isSurround ? [`a-${SURROUND_ATTRIBUTE}=(string)"${OPUS.payloadType} ${SURROUND_SSRC}"`] : []),
    ].join(','),
  }
}

/** A branch that ends in the appsink `surround`, then the start of the stereo branch. */
function surroundAndDownmix(audio: AudioSettings): string[] {
  const bitrateKbps = Math.min(audio.bitrateKbps * SURROUND_BITRATE_FACTOR, OPUS_MAX_KBPS)
  const matrix = DOWNMIX.map((row) => `<${row.map((weight) => `(float)${weight}`).join(',')}>`).join(',')
  return [
    'tee name=split',
    opusText(
      { ...audio, bitrateKbps, maxBitrateKbps: audio.maxBitrateKbps * SURROUND_BITRATE_FACTOR },
      `ssrc=${SURROUND_SSRC}`,
    ),
    'appsink name=surround async=false split.',
    `audioconvert mix-matrix="<${matrix}>"`,
    `audio/x-raw,channels=${OPUS.channels},channel-mask=(bitmask)0x3`,
  ]
}

function opusText(
  { bitrateKbps, maxBitrateKbps, rateControl, frameMs = OPUS_FRAME_MS }: AudioSettings,
  payloaderProperty: string,
): string {
  // Opus has no peak bitrate, but a largest packet.
  const packetBytes = Math.ceil((Math.min(maxBitrateKbps, OPUS_MAX_KBPS) * frameMs) / 8)
  const complexity = bitrateKbps >= OPUS_LOW_COMPLEXITY_MIN_KBPS ? OPUS_COMPLEXITY.low : OPUS_COMPLEXITY.full
  return [
    `opusenc audio-type=restricted-lowdelay complexity=${complexity} frame-size=${frameMs} bitrate=${bitrateKbps * 1000}`,
    rateControl === 'cbr' ? 'bitrate-type=cbr' : `bitrate-type=vbr max-payload-size=${packetBytes}`,
    `! rtpopuspay ${payloaderProperty} pt=${OPUS.payloadType} mtu=${MTU_BYTES}`,
  ].join(' ')
}

/** From a player's Opus to the sink whose monitor programs record. */
function describeMicrophone({ server, device }: SoundDevice): string {
  const at = server === '' ? '' : ` server=${quotedValue(server)}`
  // What is late is played when it comes: a gap is shorter than what waiting for the clock would cost each word.
  const sink = `pulsesink${at} device=${quotedValue(device)} sync=false buffer-time=80000 latency-time=10000`
  return `opusdec plc=true ! audioconvert ! audioresample ! ${sink}`
}

export interface SessionParts extends DirectOptions {
  source: NativeSource
  video: VideoSettings
  encoder: NativeEncoder
  audio: NativeAudio | null
  microphone: SoundDevice | null
}

/** The addon's description of a whole session. */
export function describeSession(parts: SessionParts): SessionOptions {
  const { source, video, encoder, audio, microphone, ...direct } = parts
  const { absCaptureTime, playoutDelay, mid, transportWideCc } = HEADER_EXTENSIONS
  return {
    source,
    widthPx: video.widthPx,
    heightPx: video.heightPx,
    framerateFps: video.framerateFps,
    encoder,
    audio,
    ...direct,
    microphone: microphone === null ? '' : describeMicrophone(microphone),
    extensions: {
      absCaptureTime: absCaptureTime.id,
      playoutDelay: playoutDelay.id,
      mid: mid.id,
      transportSeq: transportWideCc.id,
    },
    echoStreamId: ECHO_STREAM_ID,
  }
}
