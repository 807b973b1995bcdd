// SPDX-License-Identifier: Apache-2.0
// The schemas of what `nestri view` and its window process say to each other.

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
import { iceServer } from '@nestri/protocol'
import * as v from 'valibot'
import { type Capabilities, type Command, NOTIFICATIONS, type WindowEvent } from './contract.ts'
import { RECOVERY_ACTIONS, STAGES } from './watchdog.ts'

const id = count
const flag = v.boolean()
const window = v.object({
  widthPx: count,
  heightPx: count,
  vsync: flag,
  maxFps: count,
  decoder: name,
  excluded: v.array(name),
  record: longText,
})
const surface = v.object({
  title: longText,
  fullscreen: flag,
  muted: flag,
  notice: longText,
  note: longText,
  table: longText,
})
const rules = v.object({
  viewer: name,
  ...v.entriesFromList(['seated', 'keys', 'relative', 'clipboard', 'microphone'], flag),
  shortcuts: v.record(v.string(), name),
})
const stats = v.object({
  ...v.entriesFromList(['fps', 'shownFps', 'droppedFps', 'bitrateKbps', 'lossPercent', 'jitterMs'], v.number()),
  ...v.entriesFromList(['framesDropped', 'keyFrames', 'inputBacklogBytes'], count),
  ...v.entriesFromList(
    ['decodeMs', 'glassToGlassMs', 'inputToPhotonMs'],
    v.nullable(v.object({ p50: v.number(), p95: v.number() })),
  ),
})

export const parseCommandLine: CommandParser<Command> = commandParser<Command>(
  v.variant('type', [
    v.object({ type: v.literal('hello'), id, version: count }),
    v.object({ type: v.literal('start'), id, window }),
    v.object({ type: v.literal('probe'), id, element: name }),
    v.object({ type: v.literal('offer'), id, sdp, iceServers: v.array(iceServer), echoStreamId: v.nullable(count) }),
    v.object({ type: v.literal('surface'), id, surface }),
    v.object({ type: v.literal('input'), id, rules }),
    v.object({ type: v.literal('expect'), id, frames: flag, rttMs: count }),
    v.object({ type: v.literal('screenshot'), id, path: longText }),
    v.object({ type: v.literal('clipboard'), id }),
    v.object({ type: v.literal('stop'), id }),
  ]),
)

export const parseOutputLine: OutputParser<WindowEvent> = outputParser<WindowEvent>(
  v.variant('type', [
    v.object({ type: v.literal('status'), state: v.picklist(['streaming', 'stopped']), reason: longText }),
    v.object({ type: v.literal('connection'), state: name }),
    v.object({ type: v.literal('candidate'), line: longText }),
    v.object({ type: v.literal('probing'), name }),
    v.object({ type: v.literal('stats'), stats }),
    v.object({
      type: v.literal('video-stall'),
      stage: v.picklist(STAGES),
      action: v.picklist(RECOVERY_ACTIONS),
      reason: longText,
    }),
    v.object({
      type: v.literal('video-transition'),
      stage: v.picklist(['codec', 'decoder', 'format']),
      before: name,
      after: name,
    }),
    v.object({ type: v.literal('notification'), what: v.picklist(NOTIFICATIONS), text: longText }),
    v.object({ type: v.literal('error'), code: name, message: longText }),
  ]),
)

export const capabilitiesResult: v.GenericSchema<unknown, Capabilities> = v.object({
  version: count,
  backend: v.picklist(['gstreamer', 'stub']),
  fallbackReason: longText,
  gstreamer: name,
})
