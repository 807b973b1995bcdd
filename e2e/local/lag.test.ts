// SPDX-License-Identifier: Apache-2.0
// What the page names as the cause of lag, while that cause is really there.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import { openBrowser, openMediaProxies, openPage, openRelay, openStreamer, SMALL_WINDOW } from '../support/index.ts'

interface Sample {
  lag: { cause: string; text: string }
  hasCaptureTime: boolean
}

/** Waits until the page says `words`, and returns all that it said until then. */
async function untilItSays(page: Page, words: RegExp): Promise<string> {
  const said = new Set<string>()
  const says = async (): Promise<boolean> => {
    const sample = await page.evaluate(() =>
      (window as unknown as { nestri: { stats: () => Sample | undefined } }).nestri.stats(),
    )
    said.add(sample?.lag.text ?? '')
    return words.test(sample?.lag.text ?? '') && sample?.hasCaptureTime === true
  }
  await waitFor(says, { what: 'the cause', deadlineMs: 30_000, everyMs: 300 }).catch(() =>
    assert.fail([...said].join('\n')),
  )
  return [...said].join('\n')
}

test('the page blames an encoder that is too slow, and not the network', async () => {
  await using relay = await openRelay()
  const demanding = { RESOLUTION: '2560x1440', FRAMERATE: '240', VIDEO_LATENCY_CONTROL: 'highest-quality' }
  await using _streamer = await openStreamer(relay, { room: 'slow', env: demanding })
  await using browser = await openBrowser()
  const page = await openPage(browser, await relay.link('slow', 'spectator'), SMALL_WINDOW)
  assert.doesNotMatch(await untilItSays(page, /^The room's encoder is too slow/), /network/)
})

for (const [cause, impairment, words] of [
  ['loss', { loss: 0.08 }, /los[est]/],
  ['a long round trip', { delayMs: 90 }, /far away|round trip/],
  ['jitter', { jitterMs: 70 }, /uneven/],
  ['a thin line', { rateKbps: 1_500 }, /bitrate|Mbit/],
] as const) {
  test(`the page blames the line for ${cause}, and not the room`, async () => {
    await using relay = await openRelay()
    await using _streamer = await openStreamer(relay, { room: 'line', env: { RESOLUTION: '640x360' } })
    await using line = await openMediaProxies(relay, 'line')
    await using browser = await openBrowser()
    const page = await line.openPage(browser, 'player')
    await untilItSays(page, /./)
    line.impair(impairment)
    assert.doesNotMatch(await untilItSays(page, words), /room's/)
  })
}
