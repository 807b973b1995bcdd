// SPDX-License-Identifier: Apache-2.0
// The schemas of what the host and the encoder process say to each other.

import {
  commandParser,
  type CommandParser,
  count,
  name,
  outputParser,
  type OutputParser,
  sdp,
  longText,
} from '@nestri/native'
import { encoderFacts, MAX_INPUT_BYTES, streamStats } from '@nestri/protocol'
import * as v from 'valibot'
import type { Capabilities, Command, EncoderEvent, ProbedEncoder, Started } from './contract.ts'

const kbps = v.pipe(v.number(), v.finite(), v.minValue(1), v.maxValue(1_000_000))
const base64 = v.pipe(v.string(), v.base64(), v.maxLength(Math.ceil(MAX_INPUT_BYTES / 3) * 4))
const codec = v.picklist(['h264', 'h265', 'av1', 'vp8'])
const stage = v.picklist(['source', 'encoder', 'packets'])

const video = v.object({
  cores: v.pipe(count, v.minValue(1)),
  widthPx: count,
  heightPx: count,
  framerateFps: v.pipe(count, v.minValue(1)),
  rateControl: v.picklist(['cbr', 'vbr', 'cqp']),
  bitrateKbps: kbps,
  maxBitrateKbps: kbps,
  quantizer: count,
  latency: v.picklist(['lowest-latency', 'highest-quality']),
  keyFrameSeconds: count,
})

const preference = v.object({
  codec,
  element: name,
  type: v.picklist(['hardware', 'software']),
  fallback: v.picklist(['allow', 'deny']),
  bitDepth: v.picklist([8, 10]),
  gpu: v.object({
    mode: v.picklist(['exclusive', 'shared', 'none']),
    vendor: v.picklist(['auto', 'nvidia', 'amd', 'intel']),
    index: v.pipe(v.number(), v.safeInteger()),
    cardPath: name,
  }),
  frameMemory: v.picklist(['system', 'DMABuf']),
  excluded: v.array(v.object({ name, reason: longText })),
})

const audio = v.object({
  server: name,
  device: name,
  bitrateKbps: kbps,
  rateControl: v.picklist(['cbr', 'vbr']),
  channels: v.picklist([1, 2]),
})

const session = v.object({
  source: v.variant('kind', [
    v.object({ kind: v.literal('test') }),
    v.object({ kind: v.literal('x11'), display: name }),
    v.object({ kind: v.literal('wayland'), display: name }),
  ]),
  video,
  preference,
  audio: v.nullable(audio),
  input: v.nullable(
    v.variant('kind', [
      v.object({ kind: v.literal('x11'), display: name, focuses: v.optional(v.boolean(), false) }),
      v.object({ kind: v.literal('wayland'), display: name, layout: name }),
    ]),
  ),
  gamepads: v.nullable(v.object({ folder: name, atStart: count, byKernel: v.boolean() })),
  sharesClipboard: v.boolean(),
  microphone: v.nullable(v.object({ server: name, device: name })),
  stunServer: name,
})

const id = count

const commands = [
  v.object({ type: v.literal('hello'), id, version: count }),
  v.object({ type: v.literal('start'), id, session }),
  v.object({ type: v.literal('probe'), id, video, preference, codecs: v.array(codec) }),
  v.object({ type: v.literal('answer'), id, sdp }),
  v.object({ type: v.literal('bitrate'), id, bitrateKbps: kbps }),
  v.object({ type: v.literal('watched'), id, watched: v.boolean() }),
  v.object({ type: v.literal('halved'), id, halved: v.boolean() }),
  v.object({ type: v.literal('keyframe'), id, reason: v.picklist(['join', 'request', 'drop']) }),
  v.object({ type: v.literal('input'), id, viewer: name, message: base64 }),
  v.object({
    type: v.literal('input-stream'),
    id,
    viewer: name,
    channel: v.picklist(['input', 'motion']),
    streamId: count,
  }),
  v.object({ type: v.literal('input-stream-closed'), id, streamId: count }),
  v.object({ type: v.literal('release'), id, viewer: name }),
  v.object({ type: v.literal('pads-only'), id, viewers: v.array(name) }),
  v.object({ type: v.literal('restart-encoder'), id, overlap: v.exactOptional(v.boolean()) }),
  v.object({ type: v.literal('stats'), id }),
  v.object({ type: v.literal('stop'), id }),
] as const

const event: v.GenericSchema<unknown, EncoderEvent> = v.variant('type', [
  v.object({
    type: v.literal('status'),
    state: v.picklist(['starting', 'ready', 'streaming', 'stopped']),
    reason: longText,
  }),
  v.object({ type: v.literal('offer'), sdp }),
  v.object({
    type: v.literal('connection'),
    state: v.picklist(['new', 'connecting', 'connected', 'disconnected', 'failed', 'closed']),
  }),
  v.object({ type: v.literal('probing'), name }),
  v.object({ type: v.literal('log'), level: v.picklist(['debug', 'info', 'warn', 'error']), message: longText }),
  v.object({ type: v.literal('stats'), stats: streamStats }),
  v.object({ type: v.literal('video-stall'), stage, stalledMs: count, attempt: count }),
  v.object({ type: v.literal('video-transition'), stage: name, before: longText, after: longText }),
  v.object({ type: v.literal('input-ready'), streamId: count }),
  v.object({ type: v.literal('error'), code: name, message: longText, encoder: name }),
])

/** Schemas of the results of replies. */
export const capabilitiesResult: v.GenericSchema<unknown, Capabilities> = v.object({
  version: count,
  backend: v.picklist(['gstreamer', 'stub']),
  requestedBackend: v.picklist(['gstreamer', 'stub']),
  fallbackReason: longText,
  gstreamer: name,
  encoders: v.array(name),
})

export const startedResult: v.GenericSchema<unknown, Started> = v.object({
  encoder: encoderFacts,
  missing: v.array(longText),
  liveBitrate: v.picklist(['smooth', 'key-frame']),
})

export const probedResult: v.GenericSchema<unknown, ProbedEncoder[]> = v.array(
  v.object({
    name,
    codec,
    type: v.picklist(['hardware', 'software']),
    works: v.boolean(),
    reason: longText,
    encodeMs: v.number(),
    missing: v.array(longText),
    quirks: v.array(longText),
    launch: longText,
    bitrateProperty: name,
    bitrateUnitsPerKbps: v.number(),
  }),
)

export const parseCommandLine: CommandParser<Command> = commandParser<Command>(v.variant('type', commands))
export const parseOutputLine: OutputParser<EncoderEvent> = outputParser(event)
