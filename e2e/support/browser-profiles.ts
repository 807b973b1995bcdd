// SPDX-License-Identifier: Apache-2.0
// Imitates browsers that tests cannot run: Chromium, without the functions that they lack. CSS and codecs stay Chromium's.

import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { logPage } from './browser.ts'

export interface BrowserProfile {
  options: BrowserContextOptions
  /** Paths from `window`, such as `Array.prototype.toSorted`. */
  lacks: readonly string[]
  /** Its pointer is coarse, as a finger is, but it has no touch points. */
  hasRemote?: true
}

function members(owner: string, names: string): string[] {
  return names.split(' ').map((name) => `${owner}.${name}`)
}

const TOUCH = { hasTouch: true, isMobile: true }
/** Only the emulation of touch makes Chromium's pointer coarse. */
const TV = { options: { viewport: { width: 960, height: 540 }, hasTouch: true }, hasRemote: true } as const
const NOT_ON_IPAD = [
  ...members('Document.prototype', 'pointerLockElement exitPointerLock'),
  'Element.prototype.requestPointerLock',
  ...members('Navigator.prototype', 'keyboard vibrate'),
]
const FULL_SCREEN = [
  ...members('Document.prototype', 'fullscreenElement fullscreenEnabled exitFullscreen'),
  'Element.prototype.requestFullscreen',
]
const AFTER_CHROMIUM_108 = [
  ...members('Array.prototype', 'toSorted toReversed toSpliced with'),
  ...members('URL', 'canParse parse'),
  'AbortSignal.any',
  'Map.groupBy',
  'Object.groupBy',
  'Promise.withResolvers',
]
const AFTER_CHROMIUM_94 = [
  ...AFTER_CHROMIUM_108,
  ...members('Array.prototype', 'findLast findLastIndex'),
  ...members('AbortSignal', 'timeout prototype.throwIfAborted'),
  'structuredClone',
]

export const PROFILES: Readonly<Record<'android' | 'iPhone' | 'iPad' | 'tv2023' | 'tv2024', BrowserProfile>> = {
  android: { options: { ...TOUCH, viewport: { width: 740, height: 360 } }, lacks: [] },
  iPhone: { options: { ...TOUCH, viewport: { width: 390, height: 664 } }, lacks: [...NOT_ON_IPAD, ...FULL_SCREEN] },
  iPad: { options: { ...TOUCH, viewport: { width: 1024, height: 700 } }, lacks: NOT_ON_IPAD },
  tv2023: { ...TV, lacks: AFTER_CHROMIUM_94 },
  tv2024: { ...TV, lacks: AFTER_CHROMIUM_108 },
}

/** Opens `link` on a device of its own, without a gamepad. `errors` collects the page's uncaught errors. */
export async function openAs(
  browser: Browser,
  profile: BrowserProfile,
  link: string,
  options: BrowserContextOptions = {},
): Promise<{ page: Page; errors: string[] }> {
  const page = await browser.newPage({ ...profile.options, ...options })
  const errors: string[] = []
  page.setDefaultTimeout(60_000)
  page.on('pageerror', (error) => errors.push(error.stack ?? String(error)))
  logPage(page)
  await page.addInitScript(removeFeatures, profile.lacks)
  if (profile.hasRemote) await page.addInitScript("Object.defineProperty(navigator, 'maxTouchPoints', { value: 0 })")
  await page.goto(link)
  return { page, errors }
}

/** Runs in the page. */
function removeFeatures(paths: readonly string[]): void {
  for (const path of paths) {
    const names = path.split('.')
    const last = names.pop() ?? ''
    const owner = names.reduce<object>((parent, name) => Reflect.get(parent, name) as object, window)
    Reflect.deleteProperty(owner, last)
  }
  // An iPhone has only the system's video player.
  if (!('requestFullscreen' in Element.prototype))
    Object.assign(HTMLVideoElement.prototype, { webkitEnterFullscreen: () => undefined })
}

/** A script that makes a page's browser one without WebRTC, as a policy or an extension does. */
export const NO_WEBRTC = 'delete window.RTCPeerConnection; delete window.RTCRtpReceiver'
