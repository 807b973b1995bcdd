// SPDX-License-Identifier: Apache-2.0
// What a session has used, for its record in the audit log.

import { rendererName } from '@nestri/protocol/library'
import type { SessionUsage } from '@nestri/protocol/library'
import type { RoomStatus } from '../backend.ts'
import type { Session } from './documents.ts'
import { MINUTE_MS } from './facts.ts'

/** A runner reports the name, and the document of sessions has a size limit. */
const MAX_GPU_CHARS = 100

/** Notes the session's GPU: by its driver's name if it draws, else by what the cluster has reserved or by its encoder. */
export function followGpu(session: Session, status: RoomStatus | undefined): void {
  if (status === undefined || status.step === 'ended') return
  const { renderer = 'software', encoder, encoderType } = status.graphics ?? {}
  const gpu =
    renderer === 'software'
      ? (session.gpu ?? status.gpuResource ?? (encoderType === 'hardware' ? encoder : undefined))
      : rendererName(renderer)
  if (gpu !== undefined) session.gpu = gpu.slice(0, MAX_GPU_CHARS)
}

/** What the session has used if it ends at `endMs`. */
export function usageOf(session: Session, endMs: number): SessionUsage {
  const { room, title, askedAt, readyAt = endMs, pausedAt = endMs, pausedMs = 0, gpu = '' } = session
  const tenths = (value: number): number => Math.max(0, Math.round(value * 10) / 10)
  const minutes = tenths((pausedAt - readyAt - pausedMs) / MINUTE_MS)
  return { session: room, title, minutes, waitSeconds: tenths((readyAt - askedAt) / 1_000), gpu }
}
