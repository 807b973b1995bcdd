// SPDX-License-Identifier: Apache-2.0
// What the backend keeps about the session that it runs.

import type { StreamStats } from '@nestri/protocol'
import type { NativeSession } from '../addon/addon.ts'
import type { Candidate } from '../pipeline/choose.ts'
import { describeSecondEncoder } from '../pipeline/describe.ts'
import { fitSize } from '../pipeline/fit-size.ts'
import type { VideoSettings } from '../pipeline/settings.ts'
import type { BackendEvents } from './backend.ts'
import type { SessionRequest } from './contract.ts'
import { Rest } from './rest.ts'
import { SecondEncoder } from './second-encoder.ts'
import { startOfStalls } from './stall-watchdog.ts'
import type { FaultState, StallState } from './stall-watchdog.ts'
import type { Fault } from './start-failure.ts'
import { Starvation } from './starvation.ts'
import { openWindow, statsOf } from './stream-stats.ts'
import type { Shares, StatsWindow } from './stream-stats.ts'

export interface Running {
  session: NativeSession
  /** Errors that came while it started: the start's own failure tells them. */
  startFaults: Fault[] | undefined
  candidate: Candidate
  video: VideoSettings
  connected: boolean
  stall: StallState
  starvation: Starvation
  faults: FaultState
  window: StatsWindow
  stats: StreamStats
  shares: Shares
  /** Seconds in a row in which the encoder was too slow. */
  slowSeconds: number
  /** The player has chosen sharper video, at half the frame rate. */
  isHalved: boolean
  restarting: Promise<void> | undefined
  /** The encoder before the current one still sends. */
  overlaps: boolean
  timer: NodeJS.Timeout
  second: SecondEncoder
  rest: Rest
  lastFrameTo: string | undefined
}

/** The state of a session that was opened, but not yet started. */
export function openRunning(
  { session, candidate, timer }: Pick<Running, 'session' | 'candidate' | 'timer'>,
  { video, sharesClipboard, microphone, lastFrameTo }: SessionRequest,
  emit: BackendEvents['emit'],
): Running {
  const shares = { clipboard: sharesClipboard, microphone: microphone !== null }
  const nowMs = performance.now()
  const window = openWindow(nowMs, session.stats())
  return {
    session,
    startFaults: [],
    candidate,
    video,
    connected: false,
    stall: startOfStalls(nowMs),
    starvation: new Starvation(),
    faults: [],
    window,
    stats: statsOf(window, { nowMs, targetBitrateKbps: video.bitrateKbps, shares }),
    shares,
    slowSeconds: 0,
    isHalved: false,
    restarting: undefined,
    overlaps: false,
    timer,
    lastFrameTo,
    rest: new Rest((isCapturing) => session.setWatched(isCapturing)),
    second: new SecondEncoder({
      session,
      describe: (bitrateKbps) => describeSecondEncoder(candidate, { ...video, bitrateKbps }),
      fit: (size) => fitSize(candidate, size),
      onFailed: (message) => emit({ type: 'second-failed', message }),
    }),
  }
}
