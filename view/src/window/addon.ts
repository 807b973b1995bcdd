// SPDX-License-Identifier: Apache-2.0
// The TypeScript interface of the window's addon (view/native). There is one window per process. Promises settle in
// call order.

import { fileURLToPath } from 'node:url'
import { loadNative, type NativeOffer } from '@nestri/native'
import { isInDist } from '@nestri/runtime'
import type { Notification, InputRules, Surface, WindowRequest } from './contract.ts'
import type { Stage } from './watchdog.ts'

export type NativeEvent =
  Notification | 'connection' | 'candidate' | 'format' | 'copied' | 'network-error' | 'decoder-error'

/** Counts since the start, `missedPackets` since that of the connection; times of each frame since the last call. */
export type Counts = Record<
  | 'packets'
  | 'frames'
  | 'decoded'
  | 'shown'
  | 'bytes'
  | 'keyFrames'
  | 'missedPackets'
  | 'inputBacklogBytes'
  | 'jitterMs',
  number
> &
  Record<'decodeMs' | 'glassMs' | 'photonMs', Float64Array>

export interface WindowAddon {
  interfaceVersion: number
  gstreamer: string
  hasElement: (name: string) => boolean
  /** Rejects with the reason where no picture comes of the frame. */
  tryDecoder: (launch: string, keyFrame: Uint8Array) => Promise<void>
  /** Says what draws the window. All that follows needs it. */
  open: (request: WindowRequest, onEvent: (type: NativeEvent, bytes: Buffer) => void) => Promise<string>
  setSurface: (surface: Surface) => void
  /** Whether the default audio device has speakers for 5.1. */
  hasSurround: () => boolean
  setInput: (rules: InputRules) => void
  setClipboard: (text: string) => void
  clipboard: () => Promise<string>
  screenshot: (path: string) => Promise<void>
  /** Replaces the decoder and drops all that waits for it. */
  decodeWith: (launch: string) => Promise<void>
  /** Gives the answer. The connection before it goes on until this one has a key frame. */
  connect: (offer: NativeOffer) => Promise<string>
  /** Ends connections, decoder and recording. */
  disconnect: () => Promise<void>
  record: (recording: { path: string; launch: string; hasSound: boolean; isSurround: boolean }) => Promise<void>
  /** How long a lost packet is waited for. */
  setLossTimeout: (ms: number) => void
  requestKeyFrame: () => void
  /** Of the newest thing that has passed each stage, in ms; -1 = none yet. */
  ages: () => Record<Stage, number>
  counts: () => Counts
  close: () => Promise<void>
}

const ADDON_PATH = fileURLToPath(
  new URL(`${isInDist(import.meta.url) ? '../../..' : '../..'}/native/build/nestri_view.node`, import.meta.url),
)

/** One element of each plugin that every room needs, with the part of GStreamer that has it. */
const NEEDED = {
  opusdec: 'base',
  rtpbin: 'good',
  webrtcbin: 'bad',
  srtpdec: 'bad',
  dtlsdec: 'bad',
  sctpdec: 'bad',
  nicesrc: 'libnice',
}

/** @throws {Error} with what is missing */
export function loadWindowAddon(): WindowAddon {
  const addon = loadNative<WindowAddon>(ADDON_PATH, 3)
  const missing = Object.entries(NEEDED).find(([element]) => !addon.hasElement(element))
  if (missing !== undefined) throw new Error(`GStreamer lacks ${missing[0]}, one of its "${missing[1]}" plugins`)
  return addon
}
