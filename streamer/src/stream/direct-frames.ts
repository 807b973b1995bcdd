// SPDX-License-Identifier: Apache-2.0
// Decides when a room's status says that it uses direct frames. Each dialog and each loading screen interrupts them, and
// each change of the status is a write to the API server. Pure.

import type { EncoderInfo, StreamStats } from '@nestri/protocol'

const DIRECT_AFTER_SECONDS = 2
const INDIRECT_AFTER_SECONDS = 15

interface Followed {
  info: EncoderInfo
  differingSeconds?: number
}

/** Takes one second's stats. `info` stays the same object unless the status must change. */
export function followDirectFrames(
  { info, differingSeconds: before = 0 }: Followed,
  { isDirect = false, resting }: Pick<StreamStats, 'isDirect' | 'resting'>,
): Followed {
  const { directFrames = false, ...without } = info
  // Nothing is captured in a room that nobody watches.
  const differingSeconds = resting === true || isDirect === directFrames ? 0 : before + 1
  if (differingSeconds < (isDirect ? DIRECT_AFTER_SECONDS : INDIRECT_AFTER_SECONDS)) return { info, differingSeconds }
  return { info: isDirect ? { ...info, directFrames: true } : without, differingSeconds: 0 }
}
