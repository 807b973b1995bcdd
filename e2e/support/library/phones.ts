// SPDX-License-Identifier: Apache-2.0
// What people do with phones around one screen, and what a phone's connection carries.

import assert from 'node:assert/strict'
import jsqr from 'jsqr'
import type { Page } from 'playwright-core'
import { LONG } from '../config.ts'
import { click, inspect, PAD, tap } from './pages.ts'

const PHONE_SIZES = [
  [375, 550],
  [390, 664],
  [430, 840],
] as const

/** Checks a screen on the smallest phone, both ways up. The long run adds two larger ones. */
export async function inspectOnPhones(page: Page, name: string): Promise<void> {
  const sizes = PHONE_SIZES.slice(0, LONG ? undefined : 1).flatMap(([short, long]) => [
    { width: short, height: long },
    { width: long, height: short },
  ])
  await inspect(page, name, Object.fromEntries(sizes.map((size) => [`${size.width}x${size.height}`, size])))
}

/** Opens the session's menu by gamepad, and chooses `names`. */
export async function inMenu(page: Page, ...names: (string | RegExp)[]): Promise<void> {
  await tap(page, ...PAD.menu)
  await click(page, ...names)
}

/** The link in the QR code, read from a screenshot of the whole screen. */
export async function scanScreen(screen: Page): Promise<string> {
  await screen.getByRole('img', { name: 'QR code' }).waitFor()
  const png = (await screen.screenshot()).toString('base64')
  const { width, height, greens } = await screen.evaluate(async (base64) => {
    const image = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))]))
    const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d')
    canvas?.drawImage(image, 0, 0)
    const pixels = canvas?.getImageData(0, 0, image.width, image.height).data
    return { width: image.width, height: image.height, greens: pixels?.filter((_, at) => at % 4 === 1).join() ?? '' }
  }, png)
  const rgba = Uint8ClampedArray.from(
    greens.split(',').flatMap((grey) => [grey, grey, grey, 255]),
    Number,
  )
  return jsqr.default(rgba, width, height)?.data ?? assert.fail('the screen shows no readable QR code')
}

/** Waits until the page can play, as this player, from 1. */
export async function isPlayer(page: Page, player: number): Promise<void> {
  await page
    .locator('.room[data-state="playing"] .player-badge', { hasText: `Player ${player}` })
    .waitFor({ state: 'attached' })
    .catch(async (cause: unknown) => {
      throw new Error(`the page is not player ${player}:\n${await page.innerText('body')}`, { cause })
    })
}

/** Reloads the page, and returns a count of the bytes that it gets from then on by WebRTC, WebSocket and HTTP. */
export async function reloadAndCount(page: Page): Promise<() => Promise<number>> {
  let bytes = 0
  const devtools = await page.context().newCDPSession(page)
  devtools.on('Network.webSocketFrameReceived', ({ response }) => (bytes += response.payloadData.length))
  devtools.on('Network.loadingFinished', ({ encodedDataLength }) => (bytes += encodedDataLength))
  await devtools.send('Network.enable')
  await page.addInitScript(`window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(...given) { super(...given); window.lastConnection = this }
  }`)
  await page.reload()
  const transportBytes = `lastConnection.getStats().then((all) => [...all.values()].find(({ type }) => type === 'transport').bytesReceived)`
  return async () => (await page.evaluate<number>(transportBytes)) + bytes
}
