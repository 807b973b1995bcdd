// SPDX-License-Identifier: Apache-2.0
// What the page names as the cause of lag, while that cause is really there.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { openBrowser, openPage, openRelay, openStreamer, SMALL_WINDOW } from '../support/index.ts'
import '../support/end-process.ts'

interface Sample {
  lag: { cause: string; text: string }
  hasCaptureTime: boolean
}

test('the page blames an encoder that is too slow, and not the network', async () => {
  await using relay = await openRelay()
  const demanding = { RESOLUTION: '2560x1440', FRAMERATE: '240', VIDEO_LATENCY_CONTROL: 'highest-quality' }
  await using _streamer = await openStreamer(relay, { room: 'slow', env: demanding })
  await using browser = await openBrowser()
  const page = await openPage(browser, await relay.link('slow', 'spectator'), SMALL_WINDOW)
  const said = new Set<string>()
  const blamesEncoder = async (): Promise<Sample | undefined> => {
    const sample = await page.evaluate(() => (window as unknown as { nestri: { stats: () => Sample | undefined } }).nestri.stats())
    said.add(sample?.lag.text ?? '')
    return sample?.lag.text.startsWith("The room's encoder is too slow") === true ? sample : undefined
  }
  const sample = await waitFor(blamesEncoder, { what: 'the cause', deadlineMs: 40_000, everyMs: 300 }).catch(() =>
    assert.fail([...said].join('\n')),
  )
  assert.doesNotMatch([...said].join('\n'), /network/)
  assert.equal(sample.hasCaptureTime, true)
})
