// SPDX-License-Identifier: Apache-2.0
// The page recovers from a browser that refuses to play, and from a media connection that dies.

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import type { BrowserContext } from 'playwright-core'
import { openMediaProxies } from '../support/media-proxies.ts'
import { openStreamer } from '../support/programs.ts'
import { browser, countClicks, relay, seen, shows } from './page.support.ts'
import type { Clicks } from './page.support.ts'

describe('the page of a room', () => {
  test('where the browser refuses to start the picture there is a button, and a click plays with sound', async () => {
    await using streamer = await openStreamer(relay, { room: 'refused' })
    const context = await browser.newContext({ viewport: { width: 1280, height: 720 } })
    await refuseAutoplay(context)
    const page = await context.newPage()
    await page.goto(await relay.link('refused', 'player'))
    const button = page.getByRole('button', { name: 'Play with sound' })
    await button.waitFor()
    const connection = await page.evaluateHandle(() => (window as unknown as Diagnostics).nestri.peerConnection())
    // Longer than a picture that stands still is waited for.
    await waitFor(() => page.evaluate(() => performance.now() > 8_000), {
      what: 'a patient person',
      deadlineMs: 20_000,
    })
    assert.match(await page.locator('.screen').innerText(), /after a click/)
    assert.ok(
      await connection.evaluate((first) => first === (window as unknown as Diagnostics).nestri.peerConnection()),
      'a new connection would not help',
    )
    await button.click()
    await shows(page, 'playing')
    assert.deepEqual(await page.locator('#video').evaluate((video: HTMLVideoElement) => [video.paused, video.muted]), [
      false,
      false,
    ])
    assert.equal(streamer.child.status, undefined)
    await context.close()
  })

  test('a dead way for media is noticed long before the relay would, and the game goes on in the same seat', async (t) => {
    await using streamer = await openStreamer(relay, { room: 'dead' })
    await using line = await openMediaProxies(relay, 'dead')
    const page = await line.openPage(browser, 'player', () => void Reflect.deleteProperty(window, 'VideoDecoder'))
    await shows(page, 'preview')
    const { viewer } = await seen(page)
    line.impair({ loss: 1 })
    const cutAtMs = performance.now()
    const isAsked = (): boolean => relay.program.lines.some((text) => text.includes('viewer restarts its media'))
    await waitFor(isAsked, { what: 'the wish for another connection', deadlineMs: 15_000, everyMs: 20 })
    t.diagnostic(`asked ${Math.round(performance.now() - cutAtMs)} ms after the cut`)
    line.impair({ loss: 0 })
    await shows(page, 'preview')
    const back = await seen(page)
    assert.deepEqual([back.viewer, back.seat], [viewer, 0])
    assert.equal(streamer.child.status, undefined)
    await page.context().close()
  })
})

interface Diagnostics {
  nestri: { peerConnection: () => RTCPeerConnection | undefined }
}

/** As iPhones in Low Power Mode, Safari's "Never Auto-Play" and Firefox's "Block Audio and Video": muted or not, a click is needed. */
async function refuseAutoplay(context: BrowserContext): Promise<void> {
  await countClicks(context)
  await context.addInitScript(() => {
    const media = HTMLMediaElement.prototype
    Object.defineProperty(media, 'autoplay', { get: () => false, set: () => {} })
    // oxlint-disable-next-line typescript/unbound-method -- called with its element below
    const original = media.play
    media.play = async function (this: HTMLMediaElement) {
      await Reflect.apply(original, this, [])
      if ((window as unknown as Clicks).msSinceClick() < 2_000) return
      // Only an element that was paused stands still here: one that never played shows a live stream all the same.
      this.pause()
      throw new DOMException('a click is needed', 'NotAllowedError')
    }
  })
}
