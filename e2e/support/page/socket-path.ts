// SPDX-License-Identifier: Apache-2.0
// Pages that WebRTC does not reach, and that play over their WebSocket.

import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { receivedInput, showsNewFrames } from '../frames.ts'

type Path = 'webrtc' | 'websocket'

/** evdev codes, by the names of the keys. */
const KEYS = { KeyW: 17, KeyE: 18 } as const

/** Runs in the page. While `window.isBlocked` is true, as at first, WebRTC learns no address of the relay. */
export function blockWebRtc(): void {
  Object.assign(window, { isBlocked: true })
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override async setRemoteDescription({ type, sdp = '' }: RTCSessionDescriptionInit): Promise<void> {
      const isBlocked = Reflect.get(window, 'isBlocked') === true
      await super.setRemoteDescription({ type, sdp: isBlocked ? sdp.replaceAll(/^a=candidate:.*\r\n/gm, '') : sdp })
    }
  }
}

export async function pathOf(page: Page): Promise<Path | undefined> {
  return await page.evaluate(() => (window as unknown as { nestri?: { path?: Path } }).nestri?.path)
}

/** Waits until the page shows new frames of the clock program, and gets them on that path. */
export async function playsOver(page: Page, path: Path): Promise<void> {
  const isUsed = async (): Promise<boolean> => (await pathOf(page)) === path
  try {
    await waitFor(isUsed, { what: `the path ${path}`, deadlineMs: 90_000, everyMs: 50 })
    await showsNewFrames(page, `new frames over ${path}`, 30_000)
  } catch (cause) {
    const stats = await page.evaluate<string>('JSON.stringify({ ...window.nestri?.stats(), room: undefined })')
    throw new Error(`the page does not play over ${path}:\n${await page.innerText('body')}\n${stats}`, { cause })
  }
}

/** Clicks into the game, and presses a key until the clock program draws it. */
export async function keyReachesGame(page: Page, key: keyof typeof KEYS = 'KeyW'): Promise<void> {
  const isDrawn = async (): Promise<boolean> => {
    if (!(await page.evaluate('nestri.engaged'))) await page.locator('.stage').click({ force: true })
    if ((await receivedInput(page))?.code === KEYS[key]) return true
    await page.keyboard.press(key)
    return false
  }
  await waitFor(isDrawn, { what: `${key} in the game`, deadlineMs: 20_000, everyMs: 250 })
}

/** Waits until an expression is true in the page, whose policy forbids `waitForFunction` with a string. */
export async function untilTrue(page: Page, expression: string): Promise<void> {
  const isTrue = async (): Promise<boolean> => await page.evaluate(`Boolean(${expression})`)
  await waitFor(isTrue, { what: expression, deadlineMs: 60_000, everyMs: 100 })
}
