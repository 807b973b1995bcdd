// SPDX-License-Identifier: Apache-2.0
// The video quality that this device asks for in the library.

import { remember, remembered } from './storage.ts'

const PREFIX = 'nestri:video:'
/** Sent to `window` when the part of the choice that applies to a running stream has changed. */
export const VIDEO_CHOICE_EVENT = 'nestri-video-choice'

/** 0 = automatic. */
export interface VideoChoice {
  heightPixels: number
  framerate: number
  maxKbps: number
  pinned: boolean
}

/** The stored choice. What is missing or damaged is automatic. */
export function videoChoice(): VideoChoice {
  return {
    heightPixels: storedAmount('heightPixels'),
    framerate: storedAmount('framerate'),
    maxKbps: storedAmount('maxKbps'),
    pinned: remembered(`${PREFIX}pinned`) === 'true',
  }
}

/** What Play asks for. Bitrate and pin go to the relay instead, so that they can change during the session. */
export function videoRequest(): { heightPixels?: number; framerate?: number } {
  const { heightPixels, framerate } = videoChoice()
  return { ...(heightPixels > 0 && { heightPixels }), ...(framerate > 0 && { framerate }) }
}

/** Stores the choice for every person of this device. */
export function rememberVideoChoice(choice: VideoChoice): void {
  for (const [key, value] of Object.entries(choice)) remember(PREFIX + key, String(value))
}

function storedAmount(key: keyof VideoChoice): number {
  const text = remembered(PREFIX + key) ?? ''
  return /^\d{1,6}$/.test(text) ? Number(text) : 0
}
