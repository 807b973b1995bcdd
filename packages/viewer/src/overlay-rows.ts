// SPDX-License-Identifier: Apache-2.0
// What the stats overlay says: from a sample to rows of words and figures, in the order in which a player asks. Pure.

import type { EncoderInfo, Rendition, StreamStats } from '@nestri/protocol'

/** In milliseconds. */
interface Latency {
  p50: number
  p95: number
}

/** How long sound waited on the viewer's device during the last second. */
export interface SoundStats {
  bufferMs: number
  /** From the jitter buffer to the speakers, if the browser reports it. */
  outputMs: number | undefined
  /** Share of the sound that was missing and had to be made up, 0..100. */
  concealedPercent: number | undefined
}

/** What a viewer knows of the last second. */
export interface OverlayStats
  extends Record<
      | 'fps'
      | 'width'
      | 'height'
      | 'bitrateKbps'
      | 'rttMs'
      | 'lossPercent'
      | 'jitterBufferMs'
      | 'jitterMs'
      | 'decodeMs'
      | 'framesDropped'
      | 'keyFrames',
      number | undefined
    >,
    Record<'codec' | 'decoder' | 'protocol', string | undefined> {
  room: { encoder: EncoderInfo | null; stats: StreamStats | null } | undefined
  rendition?: Rendition
  sound?: SoundStats | undefined
  glassToGlassMs: Latency | undefined
  /** False if this browser has never reported a frame's capture time. */
  hasCaptureTime?: boolean
  inputToPhotonMs: Latency | undefined
  /** This machine's clock beside that of the relay. */
  clock: { aheadMs: number; uncertaintyMs: number } | undefined
}

/** One line of the overlay. */
export interface OverlayRow {
  label: string
  value: string
  /** Longer explanation. */
  title: string
  /** Whether the explanation is part of the answer and stands under the figure; else it is shown on hover. */
  explained: boolean
}

/** Rows that have a graph, with the figure that it shows and the least top of its scale. */
export const GRAPHS: readonly {
  label: string
  ceiling: number
  value: (sample: OverlayStats) => number | undefined
}[] = [
  { label: 'Frames', ceiling: 60, value: (sample) => sample.fps },
  { label: 'Bitrate', ceiling: 2_000, value: (sample) => sample.bitrateKbps },
  { label: 'Round trip', ceiling: 20, value: (sample) => sample.rttMs },
  { label: 'Glass to glass', ceiling: 40, value: (sample) => sample.glassToGlassMs?.p50 },
  { label: 'Input to photon', ceiling: 60, value: (sample) => sample.inputToPhotonMs?.p50 },
]

/** Stands for a figure that is not known. */
export const UNKNOWN = '–'

/** Rows for a sample. */
export function overlayRows(sample: OverlayStats): OverlayRow[] {
  const stats = sample.room?.stats
  const encoder = sample.room?.encoder
  return [
    row('Frames', perSecond(sample.fps), `Decoded here; the room sends ${perSecond(stats?.framesPerSecond)}`),
    row('Picture', videoSize(sample), `Decoded by ${sample.decoder ?? 'an unknown decoder'}`),
    ...renditionRows(sample),
    row(
      'Encoder',
      encoder == null ? UNKNOWN : `${encoder.name} (${encoder.type}), ${ms(stats?.encodeMsP50)}`,
      encoderReason(sample),
      true,
    ),
    ...(encoder?.renderer === undefined
      ? []
      : [
          row(
            'Drawn by',
            drawnBy(encoder.renderer) + exceptApis(encoder) + (stats?.isDirect === true ? ', direct frames' : ''),
            copiesNote(encoder, stats?.isDirect),
          ),
        ]),
    bitrateRow(sample),
    ...pathRows(sample),
    row('Decode', ms(sample.decodeMs), 'Mean time per frame'),
    row('Glass to glass', latency(sample.glassToGlassMs), clockNote(sample), true),
    row('Input to photon', latency(sample.inputToPhotonMs), 'From your input to the first picture that shows it'),
    ...soundRows(sample),
    ...(sample.protocol === 'websocket'
      ? []
      : [row('Dropped', count(sample.framesDropped), 'Frames that arrived here but were not shown')]),
    row('Key frames', count(sample.keyFrames), 'Whole pictures since the stream began; made only on request'),
  ]
}

/** How the capture time of another machine was brought to the local clock. */
export function clockNote(sample: OverlayStats): string {
  const { clock } = sample
  if (sample.hasCaptureTime === false) return 'This browser does not report the capture time'
  if (sample.glassToGlassMs === undefined) return 'No frame could be timed in the last second'
  if (clock === undefined) return 'Capture to screen, if the clocks of both machines agree'
  if (clock.aheadMs === 0) return `Capture to screen; the clocks agree to ± ${ms(clock.uncertaintyMs)}`
  const side = clock.aheadMs < 0 ? 'behind' : 'ahead of'
  return `Capture to screen; this clock is ${ms(Math.abs(clock.aheadMs))} ${side} the server's, ± ${ms(clock.uncertaintyMs)}`
}

/** TCP hides loss, and frames from a WebSocket are decoded as they arrive. */
function pathRows({ protocol, rttMs, lossPercent, jitterBufferMs, jitterMs }: OverlayStats): OverlayRow[] {
  const roundTrip = row('Round trip', ms(rttMs), 'To the server and back')
  if (protocol === 'websocket') return [row('Path', 'WebSocket', 'WebRTC does not connect from here', true), roundTrip]
  return [
    row('Path', protocol === undefined ? 'WebRTC' : `WebRTC over ${protocol.toUpperCase()}`, 'How the video arrives'),
    roundTrip,
    row('Loss', percent(lossPercent), 'Lost packets; most are sent again'),
    row('Jitter buffer', ms(jitterBufferMs), `Packets vary by ${ms(jitterMs)}`),
  ]
}

function renditionRows({ rendition = 'first' }: OverlayStats): OverlayRow[] {
  if (rendition === 'first') return []
  const value = rendition === 'second' ? 'second, lower quality' : 'none, sound only'
  return [row('Rendition', value, 'The first one needs more than your connection or your bitrate limit allows', true)]
}

/** A viewer that measures sound always has the row, so that the overlay does not jump during a stall. */
function soundRows(sample: OverlayStats): OverlayRow[] {
  if (!('sound' in sample)) return []
  if (sample.sound === undefined) return [row('Sound delay', UNKNOWN, 'No sound was played in the last second')]
  const { bufferMs, outputMs, concealedPercent } = sample.sound
  const parts = `jitter buffer ${ms(bufferMs)}, output ${ms(outputMs)}; ${percent(concealedPercent)} concealed`
  return [row('Sound delay', ms(bufferMs + (outputMs ?? 0)), `From arrival to the speakers: ${parts}`)]
}

/** The room's stats tell only the target of the first rendition. */
function bitrateRow({ bitrateKbps, room, rendition = 'first' }: OverlayStats): OverlayRow {
  if (rendition !== 'first') return row('Bitrate', `${mega(bitrateKbps)} Mbit/s`, 'Received')
  const value = `${mega(bitrateKbps)} of ${mega(room?.stats?.targetBitrateKbps)} Mbit/s`
  return row('Bitrate', value, "Received, and the encoder's target")
}

/** Games of these APIs are drawn by the CPU, and the page cannot know which one this game uses. */
function exceptApis({ renderer, drawing = [], eglDrawing = [] }: EncoderInfo): string {
  const missed = [...drawing, ...eglDrawing].filter(({ onGpu, bits }) => !onGpu && bits === 64).map(({ api }) => api)
  return renderer === 'software' || missed.length === 0 ? '' : ` (not ${missed.join(' or ')})`
}

/** Drivers add numbers of chips and versions in brackets. */
function drawnBy(renderer: string): string {
  return renderer === 'software' ? 'the processor' : renderer.replace(/ \(.*/, '')
}

function copiesNote({ renderer, copies = [] }: EncoderInfo, isDirect = false): string {
  if (isDirect) return `${renderer}. The game hands its frames directly to the encoder`
  const way =
    copies.length === 0 ? 'No frame is copied by the processor' : `Copied by the processor: ${copies.join(', ')}`
  return renderer === 'software' ? way : `${renderer}. ${way}`
}

function encoderReason(sample: OverlayStats): string {
  const encoder = sample.room?.encoder
  if (encoder == null) return 'The room has not reported its encoder yet'
  if (encoder.fallbackReason !== '') return encoder.fallbackReason
  const [first] = encoder.rejected
  if (first === undefined || encoder.type === 'hardware') return `The best encoder for ${encoder.codec} here`
  return first.reason.includes(first.name) ? first.reason : `${first.name}: ${first.reason}`
}

function videoSize(sample: OverlayStats): string {
  if (sample.width === undefined || sample.height === undefined) return UNKNOWN
  return `${sample.width}×${sample.height} ${sample.codec ?? ''}`.trim()
}

function latency(value: Latency | undefined): string {
  return value === undefined ? UNKNOWN : `${value.p50.toFixed(0)} ms, p95 ${value.p95.toFixed(0)}`
}

function ms(value: number | undefined): string {
  return value === undefined ? UNKNOWN : `${value.toFixed(value < 10 ? 1 : 0)} ms`
}

function mega(kilo: number | undefined): string {
  return kilo === undefined ? UNKNOWN : (kilo / 1000).toFixed(1)
}

function perSecond(value: number | undefined): string {
  return value === undefined ? UNKNOWN : `${value.toFixed(0)} fps`
}

function percent(value: number | undefined): string {
  return value === undefined ? UNKNOWN : `${value.toFixed(1)} %`
}

function count(value: number | undefined): string {
  return value === undefined ? UNKNOWN : String(value)
}

function row(label: string, value: string, title: string, explained = false): OverlayRow {
  return { label, value, title, explained }
}
