// SPDX-License-Identifier: Apache-2.0
// A viewer who is far away: what a picture takes over a line with delay and loss.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pause } from '@nestri/runtime'
import {
  FULL_RATE,
  glassToGlassMs,
  LONG,
  openBrowser,
  openMediaProxies,
  openRelay,
  openStreamer,
  readFrames,
  recordFrames,
} from '../support/index.ts'

const ROOM = 'far'
const MEASURE_MS = LONG ? 60_000 : 8_000
/** After a change of the line the bitrate has to settle. */
const SETTLE_MS = 3_000

/** Lines, and within how many ms half of the pictures are to come from glass to glass on a machine that has nothing else to do. */
const LINES = [
  { name: '30ms-rtt', delayMs: 15, loss: 0.01, targetMs: 75 },
  { name: '60ms-rtt 2%-loss', delayMs: 30, loss: 0.02, targetMs: 110 },
]
/** What a busy machine may add. */
const BUSY_MS = 200

test('over a line with delay and loss the picture comes as late as the line makes it, and little more', async (t) => {
  await using relay = await openRelay()
  await using _streamer = await openStreamer(relay, { room: ROOM, env: FULL_RATE })
  await using line = await openMediaProxies(relay, ROOM)
  const browser = await openBrowser()
  t.after(async () => await browser.close())
  const page = await line.openPage(browser, 'player')
  await recordFrames(page)
  for (const { name, delayMs, loss, targetMs } of LINES) {
    line.impair({ delayMs, loss })
    await pause(SETTLE_MS)
    await readFrames(page)
    await pause(MEASURE_MS)
    const ages = glassToGlassMs(await readFrames(page)).toSorted((a, b) => a - b)
    const at = (share: number): number => Math.round(ages[Math.floor(ages.length * share)] ?? Number.POSITIVE_INFINITY)
    const figures = `p50 ${at(0.5)} ms (target ${targetMs}), p95 ${at(0.95)} ms, ${ages.length} pictures`
    t.diagnostic(`row: glass-to-glass ${name} ${figures}`)
    assert.ok(at(0.5) >= delayMs, 'the proxy is on the way')
    assert.ok(at(0.5) <= targetMs + BUSY_MS, `${name}: ${figures}`)
  }
})
