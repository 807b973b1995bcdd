// SPDX-License-Identifier: Apache-2.0
// What a session has used, for its record in the audit log.

import { rendererName } from '@nestri/protocol/library'
import type { SessionUsage } from '@nestri/protocol/library'
import type { RoomStatus } from '../backend.ts'
import type { Accounts, Session } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { EndEvent, Facts, TestProgress } from './facts.ts'
import { linkOf } from './test-links.ts'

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
export function usageOf(session: Session, endMs: number, test?: EndEvent['test']): SessionUsage {
  const { room, title, askedAt, readyAt = endMs, pausedAt = endMs, pausedMs = 0, gpu = '' } = session
  const tenths = (value: number): number => Math.max(0, Math.round(value * 10) / 10)
  const minutes = tenths((pausedAt - readyAt - pausedMs) / MINUTE_MS)
  const ofTest = test && {
    build: test.build,
    link: test.link,
    tester: test.tester,
    crashes: test.crashes,
    end: test.end,
  }
  return { session: room, title, minutes, waitSeconds: tenths((readyAt - askedAt) / 1_000), gpu, ...ofTest }
}

/** The time that a session was played until now, without pauses. */
export function playedMs({ readyAt, pausedAt, pausedMs = 0 }: Session, nowMs: number): number {
  return readyAt === undefined ? 0 : Math.max(0, (pausedAt ?? nowMs) - readyAt - pausedMs)
}

/** Undefined for a member's session, and in the queue. */
export function testProgress(accounts: Accounts, session: Session, facts: Facts): TestProgress | undefined {
  const { test, room, game, person, startedAt } = session
  if (test === undefined || startedAt === undefined) return undefined
  const status: RoomStatus = facts.rooms.get(room) ?? { step: 'node' }
  const { counted = { build: '', crashes: 0 } } = test
  const output = (status.step === 'ended' ? status.output : undefined) ?? status.crashOutput
  return {
    session: room,
    game,
    build: status.build || counted.build,
    link: test.link,
    linkName: linkOf(accounts, session)?.name ?? '',
    tester: test.number,
    handle: person,
    startedUnixMs: startedAt,
    playedSeconds: Math.round(playedMs(session, facts.nowMs) / 1_000),
    crashes: Math.max(status.crashes ?? 0, counted.crashes),
    ...(output?.length && { output }),
  }
}
