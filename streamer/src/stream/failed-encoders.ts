// SPDX-License-Identifier: Apache-2.0
// Decides which encoders a session does not try again. Pure.

import type { EncoderInfo } from '@nestri/protocol'
import { encoderRecord } from '../pipeline/encoders.ts'
import type { Rejection } from '../pipeline/settings.ts'

/** A single crash during play may have any cause. From this one on, the GPU's driver gets the blame. */
const BLAMED_FROM_CRASH = 2

/** What has failed in a session. */
export interface Failures {
  excluded: readonly Rejection[]
  /** How zero copy failed; empty if it did not. The session then copies in every format. */
  zeroCopyFailure: string
}

export const NO_FAILURES: Failures = { excluded: [], zeroCopyFailure: '' }

/** Whether the compositor's frames reach the encoder's pipeline on the GPU. */
export function isZeroCopy({ capture, copies }: EncoderInfo): boolean {
  return capture === 'wayland' && copies?.includes('capture') === false
}

type Phase = { probing: string } | { info: EncoderInfo }

/** Whether a hardware encoder is being probed or used. Its failure is reported once, as the reason of the fallback. */
export function isOnGpu(phase: Phase): boolean {
  return ('info' in phase ? phase.info : encoderRecord(phase.probing.split(' ')[0] ?? ''))?.type === 'hardware'
}

/** What the GPU has a part in may work in a probe and fail in use. Of software there may be no other. */
export function failedInUse({ type, memory }: EncoderInfo, name: string, message: string): Rejection[] {
  if (name === '' || (type === 'software' && memory === 'system')) return []
  return [{ name, reason: `it failed in use: ${message}` }]
}

/** What to exclude after the encoder process has crashed, while it probed or used an encoder. `crashes` counts this one. */
export function crashedEncoders(phase: Phase, crashes: number, reason: string): Rejection[] {
  if ('probing' in phase)
    return phase.probing === '' ? [] : [{ name: phase.probing, reason: `the process died: ${reason}` }]
  const { info } = phase
  return crashes < BLAMED_FROM_CRASH ? [] : failedInUse(info, `${info.name} (${info.memory})`, reason)
}
