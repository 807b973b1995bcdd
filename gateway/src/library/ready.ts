// SPDX-License-Identifier: Apache-2.0
// Holds a launch until the person's session is ready.

import { endText, stepText, waitText } from '@nestri/protocol/library'
import type { SessionView } from '@nestri/protocol/library'
import { pause } from '@nestri/runtime'
import { Refusal } from '../refusal.ts'
import type { Device } from './device.ts'

const POLL_MS = 50

/** @throws {Refusal} with the reason why the session ended, or with what it still waits for after `holdMs` */
export async function untilReady(
  device: Pick<Device, 'view'>,
  holdMs: number,
  signal: AbortSignal,
): Promise<SessionView> {
  for (const endMs = performance.now() + holdMs; ; await pause(POLL_MS, signal)) {
    signal.throwIfAborted()
    const { state, nowMs } = await device.view()
    const { session, ended } = state
    if (session === undefined) throw new Refusal(ended ? endText(ended) : 'No game is running. Start one.')
    if (session.step === 'ready') return session
    if (performance.now() < endMs) continue
    const advice = `Keep this app open, and resume ${session.title} in a minute.`
    throw new Refusal([`${stepText(session)}.`, waitText(session, nowMs), advice].filter(Boolean).join(' '))
  }
}
