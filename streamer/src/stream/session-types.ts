// SPDX-License-Identifier: Apache-2.0
// The states, events and effects of session.ts.

import type { EncoderInfo, RelayToRunner, RunnerMessage } from '@nestri/protocol'
import type { CommandBody, EncoderEvent, Started } from '../encoder/contract.ts'
import type { LiveBitrate } from '../pipeline/encoder-record.ts'
import type { EncoderOverrides } from './encoder-overrides.ts'
import type { Failures } from './failed-encoders.ts'

/** The encoder process. */
export type EncoderPhase =
  /** Also while the next start waits for its time. `probing` names what is being tried. */
  | { kind: 'starting'; probing: string }
  /** `differingSeconds`: for how many seconds in a row the stats have contradicted `info.directFrames`. */
  | { kind: 'up'; info: EncoderInfo; liveBitrate: LiveBitrate; restarting: boolean; differingSeconds?: number }

/** The media connection. */
export type MediaPhase =
  | { kind: 'none' }
  /** An offer that was not sent yet. */
  | { kind: 'offer'; sdp: string }
  | { kind: 'offered' }
  | { kind: 'answered' }
  | { kind: 'connected' }

export interface RunningState extends Failures {
  kind: 'running'
  encoder: EncoderPhase
  /** Whether the relay has admitted us. */
  admitted: boolean
  media: MediaPhase
  /** Number of the last negotiation. */
  negotiation: number
  /** Starts of the encoder process that failed one after another. */
  failedStarts: number
  /** Of the encoder process, in the whole session. */
  crashes: number
  /** Media connections that failed one after another. */
  failedConnections: number
  /** Whether media ever flowed: from then on nothing but a refusal is given up. */
  everStreamed: boolean
  /** Who holds which seat. */
  holders: Readonly<Record<number, string>>
  overrides: EncoderOverrides
}

export type SessionState = RunningState | { kind: 'stopped' }

/** Why a session ends. */
export interface SessionEnd {
  /** 0 = it was asked to. */
  exitCode: 0 | 1
  /** One sentence. */
  reason: string
  /** Code of the error catalogue, where it ends by one. */
  code?: string
}

export type SessionEvent =
  /** Also of a process that replaces a running one. Its offer follows. */
  | { type: 'encoder-started'; started: Started }
  /** The relay is to hear again what the runner can encode. */
  | { type: 'formats-changed' }
  /** The start was refused with a code of the catalogue. */
  | { type: 'encoder-refused'; code: string; message: string }
  /** The process is gone, with its last words; `crashed` = by a fault of its own, not because somebody ended it. */
  | { type: 'encoder-ended'; reason: string; crashed: boolean }
  | { type: 'encoder-event'; event: EncoderEvent }
  | { type: 'restarted'; ok: boolean }
  | { type: 'answer-failed'; reason: string }
  | { type: 'media-timeout'; negotiation: number }
  | { type: 'admitted' }
  | { type: 'relay-lost'; reason: string }
  | { type: 'relay-message'; message: RelayToRunner }
  | { type: 'stop'; reason: string }

export type Effect =
  /** Start the encoder process; `failures` in a row set the wait before it. */
  | ({ kind: 'start-encoder'; failures: number } & Failures)
  /** Ask the encoder for a new offer; `failures` in a row set the wait before it. `overlap`: the old connection goes on. */
  | { kind: 'restart-encoder'; failures: number; overlap: boolean }
  | { kind: 'command'; body: CommandBody }
  | ({ kind: 'target' } & Omit<Extract<RelayToRunner, { type: 'target-bitrate' }>, 'type' | 'halved'>)
  | { kind: 'send'; message: RunnerMessage }
  /** Report `media-timeout` unless the negotiation has led to a connection by then. */
  | { kind: 'await-media'; negotiation: number }
  | { kind: 'status'; state: 'starting' | 'connecting' | 'streaming' | 'stopped'; reason: string }
  | { kind: 'end'; end: SessionEnd }

export interface Step {
  state: SessionState
  effects: readonly Effect[]
}
