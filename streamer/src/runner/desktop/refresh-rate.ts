// SPDX-License-Identifier: Apache-2.0
// The refresh rate of a room's own desktop. Pure.

import type { StreamSettings } from '@nestri/protocol'

/** Games that time themselves by the refresh rate would slow down at the rate of a slower stream. */
export const USUAL_HZ = 60
/** wlroots counts in whole milliseconds: above this rate a frame would have none. */
const MOST_LABWC_HZ = 500

export type Rates = Pick<StreamSettings, 'refreshRateHz' | 'framerateFps'>

/** The rate that the room asks for, or else the desktop's default for the stream's frame rate. */
export function refreshHzOf(desktop: 'xvfb' | 'labwc', { refreshRateHz, framerateFps }: Rates): number {
  if (refreshRateHz > 0) return refreshRateHz
  return desktop === 'xvfb' ? Math.max(USUAL_HZ, framerateFps) : Math.min(MOST_LABWC_HZ, 2 * framerateFps)
}
