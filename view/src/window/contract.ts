// SPDX-License-Identifier: Apache-2.0
// What `nestri view` and its window process say to each other, in the form of ../child/contract.ts. Neither media nor
// input passes here: the window has the connection for both.

import type { IceServer } from '@nestri/protocol'
import type { RecoveryAction, Stage } from './watchdog.ts'

export const WINDOW_CONTRACT_VERSION = 1

export interface WindowRequest {
  widthPx: number
  heightPx: number
  vsync: boolean
  /** 0 = every picture is shown. */
  maxFps: number
  /** `auto`, a family of decoders, or an element. */
  decoder: string
  /** Decoders in which a window has died. */
  excluded: readonly string[]
  /** A file; a number is added where it exists. Empty = nothing is recorded. */
  record: string
}

/** What the window looks like, beside the picture. Empty texts are not shown. */
export interface Surface {
  title: string
  fullscreen: boolean
  muted: boolean
  /** In the middle; its first line is the title. */
  notice: string
  /** At the bottom. */
  note: string
  /** In the corner, with a tab between two columns. */
  table: string
}

/** What the player may send, and wants to. */
export interface InputRules {
  viewer: string
  seated: boolean
  keys: boolean
  relative: boolean
  clipboard: boolean
  microphone: boolean
  /** Names of shortcuts by their letter. */
  shortcuts: Readonly<Record<string, string>>
}

export interface Offer {
  sdp: string
  iceServers: readonly IceServer[]
  echoStreamId: number | null
}

export type CommandBody =
  /** Result: Capabilities. */
  | { type: 'hello'; version: number }
  /** Opens the window, hidden until `surface`. Result: what draws it. */
  | { type: 'start'; window: WindowRequest }
  /** Tries a decoder. Result: why it is refused; empty where it works. */
  | { type: 'probe'; element: string }
  /** A new connection; the offer has all candidates of the relay. Result: the answer. */
  | ({ type: 'offer' } & Offer)
  | { type: 'surface'; surface: Surface }
  | { type: 'input'; rules: InputRules }
  /** Whether the room sends pictures, so that their absence is a stall, and how far away it is. */
  | { type: 'expect'; frames: boolean; rttMs: number }
  | { type: 'screenshot'; path: string }
  /** Result: the beginning of the player's clipboard. */
  | { type: 'clipboard' }
  | { type: 'stop' }

export type Command = CommandBody & { id: number }

export interface Capabilities {
  version: number
  backend: 'gstreamer' | 'stub'
  /** Why it is the stub. */
  fallbackReason: string
  gstreamer: string
}

/** Of the last second. */
export interface WindowStats
  extends Record<
      | 'fps'
      | 'shownFps'
      | 'droppedFps'
      | 'bitrateKbps'
      | 'lossPercent'
      | 'jitterMs'
      | 'framesDropped'
      | 'keyFrames'
      | 'inputBacklogBytes',
      number
    >,
    Record<'decodeMs' | 'glassToGlassMs' | 'inputToPhotonMs', { p50: number; p95: number } | null> {}

/** What the native code tells that the player may want to know. */
export const NOTIFICATIONS = [
  'shortcut',
  'captured',
  'gamepad',
  'gamepad-unknown',
  'paste-too-long',
  'sound-error',
  'microphone-error',
  'recording',
  'record-error',
  'input-ready',
] as const
export type Notification = (typeof NOTIFICATIONS)[number]

export type WindowEvent =
  /** `streaming`: pictures are shown, for the first time or after a stall. */
  | { type: 'status'; state: 'streaming' | 'stopped'; reason: string }
  | { type: 'connection'; state: string }
  /** One of ours. The relay learns it from our packets. */
  | { type: 'candidate'; line: string }
  /** Before a decoder is tried, so that one in which the process dies is known. */
  | { type: 'probing'; name: string }
  | { type: 'stats'; stats: WindowStats }
  /** `reason`: what GStreamer said, if anything. The cure `connection` is for the receiver to carry out. */
  | { type: 'video-stall'; stage: Stage; action: RecoveryAction; reason: string }
  | { type: 'video-transition'; stage: 'codec' | 'decoder' | 'format'; before: string; after: string }
  | { type: 'notification'; what: Notification; text: string }
  /** It cannot go on. */
  | { type: 'error'; code: string; message: string }
