// SPDX-License-Identifier: Apache-2.0
// The rows of the latency bench, from what its starts measured. Pure.

import type { StreamStats } from '@nestri/protocol'
import { VIDEO_CODECS } from '@nestri/protocol'
import { distributionRow, type Row, valueRow } from '../report.ts'
import { median, significant } from '../stats.ts'
import { captureToRtpMs, glassToGlassMs, ingestMbps, inputToPhotonMs, type Stages, stagesMs } from './samples.ts'
import type { Window } from './window.ts'

/** Everything that was measured, one entry per start. */
export interface Measured {
  /** 720p60 that is watched. */
  still: Window[]
  /** 720p60 that is played by keys. */
  played: Window[]
  /** 720p30 that is watched. */
  slow: Window[]
  pliMs: number[][]
  joinMs: number[][]
  /** Buttons of a gamepad. */
  gamepadMs: number[][]
  /** Glass to glass over a long connection. */
  farMs: number[][]
  /** Times between different frames, by the name of the row. */
  gapsMs: Partial<Record<string, number[][]>>
}

export interface Game {
  fps: number
  isUneven: boolean
}

/** What games draw, in frames a second; the stream has 60. */
export const GAMES: readonly Game[] = [
  ...[30, 59, 60, 75, 144].map((fps) => ({ fps, isUneven: false })),
  { fps: 60, isUneven: true },
]

export function gapRow({ fps, isUneven }: Game): string {
  return `gap of a game with ${isUneven ? 'uneven ' : ''}${fps} fps`
}

const { payloadType } = VIDEO_CODECS.h264

interface Distribution {
  row: Parameters<typeof distributionRow>[0]
  /** Samples of each start. */
  starts: (measured: Measured) => number[][]
}

interface Value {
  row: Parameters<typeof valueRow>[0]
  /** One value of each start. */
  values: (measured: Measured) => number[]
}

const VIDEO: readonly Distribution[] = [
  {
    row: { name: 'glass-to-glass 720p60', unit: 'ms' },
    starts: ({ still }) => still.map(({ frames }) => glassToGlassMs(frames)),
  },
  {
    row: { name: 'glass-to-glass 720p30', unit: 'ms' },
    starts: ({ slow }) => slow.map(({ frames }) => glassToGlassMs(frames)),
  },
  {
    row: { name: 'input-to-photon 720p60', unit: 'ms' },
    starts: ({ played }) => played.map(({ keysMs, frames }) => inputToPhotonMs(keysMs, frames)),
  },
  {
    row: { name: 'capture-to-rtp 720p60', unit: 'ms' },
    starts: ({ still }) => still.map(({ tapped }) => captureToRtpMs(tapped, payloadType)),
  },
]

const FAR: Distribution = {
  row: { name: 'glass-to-glass 30ms-rtt 1%-loss', unit: 'ms' },
  starts: ({ farMs }) => farMs,
}

const EVENNESS: readonly Distribution[] = GAMES.map((game) => ({
  row: { name: gapRow(game), unit: 'ms' },
  starts: ({ gapsMs }) => gapsMs[gapRow(game)] ?? [],
}))

const REQUESTS: readonly Distribution[] = [
  {
    row: { name: 'join', unit: 'ms' },
    starts: ({ joinMs }) => joinMs,
  },
  {
    row: { name: 'pad-to-game', unit: 'ms' },
    starts: ({ gamepadMs }) => gamepadMs,
  },
  {
    row: { name: 'pli-to-idr', unit: 'ms' },
    starts: ({ pliMs }) => pliMs,
  },
]

const VALUES: readonly Value[] = [
  cpu('runner-cpu', 'runner'),
  cpu('x-server-cpu', 'xServer'),
  cpu('game-cpu', 'game'),
  {
    row: { name: 'runner-pss', unit: 'MiB' },
    values: ({ still }) => still.map(({ runnerPssMib }) => runnerPssMib),
  },
  cpu('relay-cpu', 'relay'),
  cpu('browser-cpu', 'browser'),
  cpu('others-cpu', 'others'),
  {
    row: { name: 'stream-bitrate 720p60', unit: 'Mbit/s', target: { atLeast: 4 } },
    values: ({ still }) =>
      still.map(({ tapped, startMs, seconds }) =>
        ingestMbps(tapped, payloadType, { fromMs: startMs, lengthMs: seconds * 1000 }),
      ),
  },
  {
    row: { name: 'frames-decoded 720p60', unit: '% of sent', target: { atLeast: 95 } },
    values: ({ still }) =>
      still.map(({ framesDecoded, tapped }) => (100 * framesDecoded) / captureToRtpMs(tapped, payloadType).length),
  },
]

const STAGES: readonly Distribution[] = [
  stage('drawn to captured', 'drawnToCaptured'),
  stage('captured to sent', 'capturedToSent'),
  stage('relay', 'relay'),
  stage('received to decoded', 'receivedToDecoded'),
  stage('decoded to presented', 'decodedToPresented'),
]

/** Every row that has measurements. */
export function latencyRows(measured: Measured): Row[] {
  const distributions = (specs: readonly Distribution[]): Row[] =>
    specs.flatMap(({ row, starts }) => {
      const samples = starts(measured)
      return samples.some((start) => start.length > 0) ? [distributionRow(row, samples)] : []
    })
  const values = VALUES.flatMap(({ row, values: read }) => {
    const found = read(measured)
    return found.length > 0 ? [valueRow(row, found)] : []
  })
  return [
    ...distributions(VIDEO),
    ...distributions([FAR]),
    ...distributions(EVENNESS),
    ...encodeRow(measured.still),
    ...distributions(REQUESTS),
    ...values,
    ...distributions(STAGES),
  ]
}

function cpu(name: string, part: keyof Window['cpu']): Value {
  return {
    row: { name: `${name} 720p60`, unit: '% of a core' },
    values: ({ still }) => still.map((window) => window.cpu[part]),
  }
}

function stage(name: string, part: keyof Stages): Distribution {
  return {
    row: { name: `stage ${name}`, unit: 'ms' },
    starts: ({ still }) => still.map(({ frames, tapped }) => stagesMs(frames, tapped, payloadType)[part]),
  }
}

/** The streamer reports percentiles for each second; a start's result is their median. */
function encodeRow(windows: readonly Window[]): Row[] {
  const seconds = windows.flatMap(({ stats }) => (stats.length === 0 ? [] : [stats]))
  if (seconds.length === 0) return []
  const figure = (read: (stats: StreamStats) => number): number =>
    significant(median(seconds.map((stats) => median(stats.map(read)))))
  const [p50, p99] = [figure(({ encodeMsP50 }) => encodeMsP50), figure(({ encodeMsP99 }) => encodeMsP99)]
  return [{ name: 'encode 720p60', unit: 'ms', n: seconds.flat().length, p50, p99, target: null, ok: null }]
}
