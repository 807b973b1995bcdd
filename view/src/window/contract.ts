// SPDX-License-Identifier: Apache-2.0
// The commands and events between `nestri view` and its window process, in the line protocol of @nestri/native. The
// types are inferred from the schemas. Media and input do not pass here: the window has its own WebRTC connection.

import { commandParser, count, longText, name, outputParser, sdp, type WithoutId } from '@nestri/native'
import { decoders, iceServer, videoLayout } from '@nestri/protocol'
import * as v from 'valibot'
import { RECOVERY_ACTIONS, STAGES } from './watchdog.ts'

export const WINDOW_CONTRACT_VERSION = 1

const id = count
const flag = v.boolean()

const window = v.object({
  widthPx: count,
  heightPx: count,
  vsync: flag,
  /** 0 = every frame is shown. */
  maxFps: count,
  /** `auto`, a family of decoders, or an element. */
  decoder: name,
  /** Decoders that have crashed a window process. */
  excluded: v.pipe(v.array(name), v.readonly()),
  /** A file; a number is added if it exists. Empty = nothing is recorded. */
  record: longText,
})
export type WindowRequest = v.InferOutput<typeof window>

/** Everything that the window shows besides the video. Empty texts are hidden. */
const surface = v.object({
  title: longText,
  fullscreen: flag,
  muted: flag,
  /** In the middle; its first line is the title. */
  notice: longText,
  /** At the bottom. */
  note: longText,
  /** In the corner, with a tab between two columns. */
  table: longText,
  layout: v.optional(videoLayout),
})
export type Surface = v.InferOutput<typeof surface>

/** The input that the room allows and the player has switched on. */
const rules = v.object({
  viewer: name,
  ...v.entriesFromList(['seated', 'keys', 'relative', 'clipboard', 'microphone'], flag),
  /** Whether the window reports its size, which the room then takes. */
  screen: flag,
  /** Names of shortcuts by their letter. */
  shortcuts: v.record(v.string(), name),
})
export type InputRules = v.InferOutput<typeof rules>

const offer = v.object({ sdp, iceServers: v.pipe(v.array(iceServer), v.readonly()), echoStreamId: v.nullable(count) })
export type Offer = v.InferOutput<typeof offer>

const command = v.variant('type', [
  /** Result: Capabilities. */
  v.object({ type: v.literal('hello'), id, version: count }),
  /** Opens the window, hidden until `surface`. Result: its renderer. */
  v.object({ type: v.literal('start'), id, window }),
  /** Tests a decoder. Result: why it is refused; empty if it works. */
  v.object({ type: v.literal('probe'), id, element: name }),
  /** A new connection; the offer has all candidates of the relay. Result: the answer. */
  v.object({ type: v.literal('offer'), id, ...offer.entries }),
  v.object({ type: v.literal('surface'), id, surface }),
  v.object({ type: v.literal('input'), id, rules }),
  /** Whether the room sends frames, so that their absence is a stall, and the round-trip time to it. */
  v.object({ type: v.literal('expect'), id, frames: flag, rttMs: count }),
  v.object({ type: v.literal('screenshot'), id, path: longText }),
  /** Result: the beginning of the player's clipboard. */
  v.object({ type: v.literal('clipboard'), id }),
  v.object({ type: v.literal('stop'), id }),
])
export type Command = v.InferOutput<typeof command>
export type CommandBody = WithoutId<Command>

export const capabilitiesResult = v.object({
  version: count,
  backend: v.picklist(['gstreamer', 'stub']),
  /** Why it is the stub. */
  fallbackReason: longText,
  gstreamer: name,
})
export type Capabilities = v.InferOutput<typeof capabilitiesResult>

/** Of the last second. */
const stats = v.object({
  ...v.entriesFromList(['fps', 'shownFps', 'droppedFps', 'bitrateKbps', 'lossPercent', 'jitterMs'], v.number()),
  ...v.entriesFromList(['framesDropped', 'keyFrames', 'inputBacklogBytes'], count),
  ...v.entriesFromList(
    ['decodeMs', 'glassToGlassMs', 'inputToPhotonMs'],
    v.nullable(v.object({ p50: v.number(), p95: v.number() })),
  ),
})
export type WindowStats = v.InferOutput<typeof stats>

/** Events of the addon that may be shown to the player. */
const notification = v.picklist([
  'shortcut',
  'menu',
  'touched',
  'captured',
  'gamepad',
  'gamepad-unknown',
  'paste-too-long',
  'sound-error',
  'microphone-error',
  'recording',
  'record-error',
  'input-ready',
  'display',
])
export type Notification = v.InferOutput<typeof notification>

const event = v.variant('type', [
  /** `streaming`: frames are shown, for the first time or after a stall. */
  v.object({ type: v.literal('status'), state: v.picklist(['streaming', 'stopped']), reason: longText }),
  v.object({ type: v.literal('connection'), state: name }),
  /** A local ICE candidate. The relay learns it from our packets. */
  v.object({ type: v.literal('candidate'), line: longText }),
  /** Sent before a decoder is tested, so that the parent knows which one crashed the process. */
  v.object({ type: v.literal('probing'), name }),
  /** Before the result of `start`, and whenever a decoder has failed. */
  v.object({ type: v.literal('decoders'), decoders }),
  v.object({ type: v.literal('stats'), stats }),
  /** `reason`: GStreamer's error, if any. The parent carries out the action `connection`. */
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
  v.object({ type: v.literal('notification'), what: notification, text: longText }),
  /** The window cannot go on. */
  v.object({ type: v.literal('error'), code: name, message: longText }),
])
export type WindowEvent = v.InferOutput<typeof event>

export const parseCommandLine = commandParser<Command>(command)
export const parseOutputLine = outputParser<WindowEvent>(event)
