// SPDX-License-Identifier: Apache-2.0
// What the command loop drives: the addon, or a stub where the addon cannot be loaded. One backend lives as long as its
// process and runs at most one session.

import { CommandError, type Failure } from '@nestri/native'
import type { StreamStats } from '@nestri/protocol'
import type {
  Capabilities,
  CommandBody,
  DirectState,
  EncoderEvent,
  ProbedEncoder,
  SessionRequest,
  Started,
} from './contract.ts'
import type { Loopbacks } from './loopbacks.ts'
import type { SecondEncoder } from './second-encoder.ts'

/** The body of one command. */
export type CommandOf<T extends CommandBody['type']> = Extract<CommandBody, { type: T }>

/** Methods throw or reject with CommandError or NestriError. */
export interface EncoderBackend extends AsyncDisposable {
  capabilities: () => Capabilities
  start: (session: SessionRequest) => Promise<Started>
  probe: (request: CommandOf<'probe'>) => Promise<ProbedEncoder[]>
  loopbacks: () => Loopbacks
  answer: (sdp: string) => Promise<void>
  /** Takes effect at the next frame. */
  setBitrate: (bitrateKbps: number) => void
  pause: (ms: number) => void
  second: () => Pick<SecondEncoder, 'set' | 'pause'>
  setWatched: (watched: boolean) => void
  setHalved: (halved: boolean) => void
  sendPointer: (isOn: boolean) => void
  setFraming: (framing: CommandOf<'framing'>['framing']) => void
  requestKeyFrame: (reason: 'join' | 'request' | 'drop') => void
  input: (viewer: string, message: Uint8Array) => void
  addInputStream: (stream: CommandOf<'input-stream'>) => void
  removeInputStream: (streamId: number) => void
  release: (viewer: string) => void
  setGamepadsOnly: (viewers: readonly string[]) => void
  setSeats: (players: CommandOf<'seats'>['players']) => void
  setKeyboardLayout: (layout: string) => void
  restartEncoder: (overlap: boolean) => Promise<void>
  /** Figures of the last second. */
  stats: () => StreamStats
  directState: () => DirectState
}

/** Where a backend tells what happens. */
export interface BackendEvents {
  emit: (event: EncoderEvent) => void
  /** The session cannot go on: the process is to end. Called at most once. */
  onFatal: (failure: Failure & { encoder: string }) => void
}

export function notStarted(): never {
  throw new CommandError('not-started', 'no session was started')
}
