// SPDX-License-Identifier: Apache-2.0
// A room of any streaming system, as the comparison starts and measures it.

import type { Resolution } from '@nestri/protocol'
import type { ProcessInfo } from '../processes.ts'

/** A room that runs, with the game in it. */
export interface Room extends AsyncDisposable {
  /** Page of its player. */
  link: string
  /** Page of those who only watch. */
  spectatorLink: string
  /** All its processes, game and X server among them. */
  processes: () => ProcessInfo[]
  /** Those of a server between room and player, where there is one. */
  relay?: () => ProcessInfo[]
}

export interface Work {
  size: Resolution
  framerateFps: number
  bitrateKbps: number
  /** The game's command line. */
  game: readonly string[]
  /** Where it listens, instead of loopback. */
  address?: string
  /** For a system that has other transports too. */
  isWebRtc?: boolean
  /** Of our room. Default: H.264. */
  codec?: 'h264' | 'vp8'
  /** The machine's card draws and encodes, as far as it has one that can. */
  usesCard?: boolean
}

export type OpenRoom = (work: Work) => Promise<Room>

/** A room finds its card through these, and the tests' environment lacks them. */
const DRIVER_VARIABLE = /^(LD_LIBRARY_PATH|GST_REGISTRY_1_0|(LIBVA|VK|__EGL)_\w+)$/

/** The bench's own variables that name the machine's drivers, if the work uses the card. */
export function driverEnv({ usesCard = false }: Pick<Work, 'usesCard'>): Record<string, string> {
  // oxlint-disable-next-line node/no-process-env -- the bench measures the machine's own drivers
  const all = usesCard ? (Object.entries(process.env) as [string, string][]) : []
  return Object.fromEntries(all.filter(([name]) => DRIVER_VARIABLE.test(name)))
}
