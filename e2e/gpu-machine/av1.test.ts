// SPDX-License-Identifier: Apache-2.0
// AV1 from the encoders of Debian 13 through a relay into Chromium.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { startOursInDebian13 } from '../support/debian13.ts'
import { inboundStats, openBrowser, openPage, openRelay, roomIsLive, runnerEnv } from '../support/index.ts'

for (const element of ['av1enc', 'svtav1enc']) {
  test(`${element}: Chromium shows 720p`, async (t) => {
    await using relay = await openRelay()
    const settings = { VIDEO_CODEC: 'av1', VIDEO_ENCODER: element, NESTRI_ENCODER_FALLBACK: 'deny', FRAMERATE: '30' }
    const env = await runnerEnv(relay, { room: element, env: settings })
    await using streamer = await startOursInDebian13('streamer/src/main.ts', env)
    await roomIsLive(relay, element, streamer, 60_000)
    await using browser = await openBrowser()
    const page = await openPage(browser, await relay.link(element, 'player'))
    const decoded = async (): Promise<number> => (await inboundStats(page))?.framesDecoded ?? 0
    await waitFor(async () => (await decoded()) > 30, { what: 'a picture', deadlineMs: 30_000 })
    const [before, startedAt] = [await decoded(), performance.now()]
    await waitFor(async () => (await decoded()) > before + 100, { what: 'a moving picture', deadlineMs: 60_000 })
    const perSecond = Math.round(((await decoded()) - before) / ((performance.now() - startedAt) / 1_000))
    const stats = await inboundStats(page)
    t.diagnostic(`${perSecond} frames a second, ${(await relay.room(element))?.stats?.encodeMsP50} ms to encode one`)
    assert.deepEqual([stats?.frameWidth, stats?.frameHeight], [1280, 720])
  })
}
