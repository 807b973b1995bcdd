// SPDX-License-Identifier: Apache-2.0
// Computes the last second's stats from the addon's counters. The addon is polled four times a second for the stall
// watchdog, and its percentiles cover the frames since the previous poll. Pure.

import type { StreamStats } from '@nestri/protocol'
import type { NativeStats } from '../addon/addon.ts'
import type { EncoderLoad } from './contract.ts'

/** What players may share with the room's programs beside input. */
export type Shares = NonNullable<StreamStats['shares']>

/** What one sample adds to: everything since the last figures were made. */
export interface StatsWindow {
  startMs: number
  atStart: NativeStats
  samples: readonly NativeStats[]
}

/** The counters of a session that did nothing yet. */
const NOTHING: NativeStats = {
  framesCaptured: 0,
  framesDirect: 0,
  isDirect: false,
  framesEncoded: 0,
  bytesEncoded: 0,
  encodeMsP50: 0,
  encodeMsP99: 0,
  captureToSendMsP50: 0,
  captureToSendMsP99: 0,
  drops: { capture: 0, queue: 0, encoder: 0, send: 0, network: 0 },
  keyFrames: { start: 0, join: 0, pli: 0, drop: 0, request: 0, unasked: 0 },
  largestFrameBytes: 0,
  choosesMoment: false,
  audioPackets: 0,
  inputEvents: 0,
  inputRejected: 0,
  gamepads: [],
  gamepadPlayers: [],
  ages: { captured: -1, encoded: -1, sent: -1 },
  second: { framesEncoded: 0, bytesEncoded: 0, framesMissed: 0, keyFrames: 0 },
  eventsDropped: 0,
}

/** An empty window that starts with these counters. */
export function openWindow(nowMs: number, stats: NativeStats): StatsWindow {
  return { startMs: nowMs, atStart: stats, samples: [] }
}

/** The window with one more sample. */
export function addSample(window: StatsWindow, stats: NativeStats): StatsWindow {
  return { ...window, samples: [...window.samples, stats] }
}

/** The figures of a window; its last sample gives the counters. */
export function statsOf(
  window: StatsWindow,
  { nowMs, targetBitrateKbps, shares }: { nowMs: number; targetBitrateKbps: number; shares: Shares },
): StreamStats {
  const last = window.samples.at(-1) ?? NOTHING
  const seconds = Math.max(0.001, (nowMs - window.startMs) / 1000)
  const per = (now: number, before: number): number => Math.max(0, now - before) / seconds
  const { framesCaptured, framesEncoded, drops, keyFrames, choosesMoment, audioPackets, inputEvents, inputRejected } =
    last
  // A sample without frames reports zeros, which would pull the median down.
  const busy = window.samples.filter(({ encodeMsP99 }) => encodeMsP99 > 0)
  return {
    framesPerSecond: round(per(framesEncoded, window.atStart.framesEncoded)),
    bitrateKbps: Math.round((per(last.bytesEncoded, window.atStart.bytesEncoded) * 8) / 1000),
    targetBitrateKbps,
    encodeMsP50: round(median(busy.map(({ encodeMsP50 }) => encodeMsP50))),
    encodeMsP99: round(largest(busy.map(({ encodeMsP99 }) => encodeMsP99))),
    captureToSendMsP50: round(median(busy.map(({ captureToSendMsP50 }) => captureToSendMsP50))),
    captureToSendMsP99: round(largest(busy.map(({ captureToSendMsP99 }) => captureToSendMsP99))),
    framesCaptured,
    ...(last.framesDirect > 0 && { framesDirect: last.framesDirect, isDirect: last.isDirect }),
    framesEncoded,
    drops,
    keyFrames,
    choosesMoment,
    audioPackets,
    inputEvents,
    inputRejected,
    // The relay's protocol has the short names.
    pads: last.gamepads.map(({ gamepad, readers, unreadBy }) => ({
      pad: gamepad,
      readers,
      ...(unreadBy !== '' && { unreadBy }),
    })),
    gamepadPlayers: last.gamepadPlayers,
    shares,
  }
}

/** What each encoder did in a window. */
export function loadOf(
  { startMs, atStart, samples }: StatsWindow,
  nowMs: number,
): Record<'first' | 'second', EncoderLoad> {
  const last = samples.at(-1) ?? atStart
  const growth = (read: (stats: NativeStats) => Omit<NativeStats['second'], 'keyFrames'>): EncoderLoad => {
    const [from, to] = [read(atStart), read(last)]
    return {
      frames: to.framesEncoded - from.framesEncoded,
      missed: to.framesMissed - from.framesMissed,
      spentKbps: Math.round(((to.bytesEncoded - from.bytesEncoded) * 8) / Math.max(1, nowMs - startMs)),
    }
  }
  return {
    first: growth((stats) => ({ ...stats, framesMissed: stats.drops.queue })),
    second: growth((stats) => stats.second),
  }
}

function round(value: number): number {
  return Math.max(0, Math.round(value * 100) / 100)
}

function largest(values: readonly number[]): number {
  return Math.max(0, ...values)
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
}
