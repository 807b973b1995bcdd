// SPDX-License-Identifier: Apache-2.0
// The same room over long lines: a proxy between relay and page delays what passes, loses some of it, or lets it wait by chance.

import { setTimeout as wait } from 'node:timers/promises'
import { openBrowser, openMediaProxies, openRelay, openRunner, openUdpProxyProcess, X11_CLOCK } from '@nestri/e2e'
import { startRecording, takeRecording } from './page-reader.ts'
import { LINES } from './rows.ts'
import type { Line } from './rows.ts'
import { glassToGlassMs } from './samples.ts'
import { ROOM } from './scene.ts'

/** After a change of the line the bitrate has to settle. */
const SETTLE_MS = 4_000

/** Drawn to presented, in ms, over each line. */
export async function measureLines(seconds: number): Promise<Record<Line, number[]>> {
  await using relay = await openRelay()
  const game = `${X11_CLOCK} --fps 60`
  const env = { FRAMERATE: '60', VIDEO_BITRATE: '6000', VIDEO_BITRATE_MAX: '6000' }
  await using _runner = await openRunner(relay, { room: ROOM, game, env })
  await using proxies = await openMediaProxies(relay, ROOM, openUdpProxyProcess)
  await using browser = await openBrowser()
  const page = await proxies.openPage(browser, 'player')
  await startRecording(page)
  const found: Record<Line, number[]> = { '30ms-rtt': [], '30ms-rtt 1%-loss': [], '30ms-rtt 5ms-jitter': [] }
  for (const name of Object.keys(LINES) as Line[]) {
    proxies.impair(LINES[name])
    await wait(SETTLE_MS)
    await takeRecording(page)
    await wait(seconds * 1_000)
    found[name] = glassToGlassMs((await takeRecording(page)).frames)
  }
  return found
}
