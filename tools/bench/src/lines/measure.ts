// SPDX-License-Identifier: Apache-2.0
// One room over one bad line. The page notes only time and RTP timestamp of each frame: reading pixels would slow it.

import { setTimeout as wait } from 'node:timers/promises'
import {
  inboundStats,
  linkThrough,
  openBrowser,
  openMediaProxies,
  openPage,
  openRelay,
  openStreamer,
  openUdpProxyProcess,
} from '@nestri/e2e'
import type { Page } from 'playwright-core'
import { median } from '../stats.ts'
import { CLEAN_LINE, type Figure, play, type Scenario } from './scenarios.ts'
import { type ShownFrame, stalenessOf } from './staleness.ts'

const ROOM = 'line'
const STREAM = { RESOLUTION: '960x540', FRAMERATE: '60', VIDEO_BITRATE: '6000', VIDEO_BITRATE_MAX: '8000' }
const BASELINE_MS = 3_000
/** The share of the capacity that is used is measured at the end, for so long. */
const USED_MS = 10_000
const BACK_WITHIN_MS = 45_000
const POLL_MS = 250

type Seen = [atUnixMs: number, rtpTimestamp: number]

export async function measureLine(
  scenario: Scenario,
  { seconds, warmUpSeconds }: { seconds: number; warmUpSeconds: number },
): Promise<Record<Figure, number>> {
  await using relay = await openRelay()
  await using line = await openMediaProxies(relay, ROOM, openUdpProxyProcess)
  line.impair(CLEAN_LINE)
  using uplink = await linkThrough(line, relay, `ws://127.0.0.1:${relay.port}`)
  const env = { ...STREAM, ...scenario.env, ...(scenario.isUplink && { RELAY_URL: uplink.href }) }
  await using _runner = await openStreamer(relay, { room: ROOM, env })
  await using browser = await openBrowser()
  const page = await (scenario.isUplink
    ? openPage(browser, await relay.link(ROOM, 'player'))
    : line.openPage(browser, 'player'))
  await wait(warmUpSeconds * 1_000)
  await watchFrames(page)
  const capacityKbps =
    scenario.capacityKbps?.(await arrivingKbps(page, BASELINE_MS)) ?? (await wait(BASELINE_MS, undefined))

  const ms = seconds * 1_000 * (scenario.length ?? 1)
  const [beforeKbps, before, fromMs] = [await relay.targetKbps(), await inboundStats(page), Date.now()]
  const usedMs = Math.min(USED_MS, ms / 2)
  const [lowestKbps, usedKbps] = await Promise.all([
    lowestOf(relay.targetKbps, ms),
    wait(ms - usedMs).then(async () => await arrivingKbps(page, usedMs)),
    play(scenario, line.impair, { ms, capacityKbps }),
  ])
  const toMs = Date.now()
  const { stalePercent, oldestMs } = stalenessOf(await framesShown(page, fromMs), fromMs, toMs)
  const keyFrames = ((await inboundStats(page))?.keyFramesDecoded ?? 0) - (before?.keyFramesDecoded ?? 0)
  while (Date.now() - toMs < BACK_WITHIN_MS && (await relay.targetKbps()) < 0.8 * beforeKbps) await wait(POLL_MS)
  return {
    stale: stalePercent,
    oldest: oldestMs,
    'lowest-bitrate': (100 * lowestKbps) / beforeKbps,
    used: (100 * usedKbps) / (capacityKbps ?? CLEAN_LINE.rateKbps),
    'back-after': (Date.now() - toMs) / 1_000,
    'key-frames': keyFrames,
  }
}

async function watchFrames(page: Page): Promise<void> {
  await page.evaluate(() => {
    const video = document.querySelector('video')
    const seen: Seen[] = []
    Object.assign(window, { seen })
    const onFrame = (_: number, { presentationTime, rtpTimestamp = 0 }: VideoFrameCallbackMetadata): void => {
      seen.push([performance.timeOrigin + presentationTime, rtpTimestamp])
      video?.requestVideoFrameCallback(onFrame)
    }
    video?.requestVideoFrameCallback(onFrame)
  })
}

/** From the last frame before `fromMs` on. The frames before that show what is normal. */
async function framesShown(page: Page, fromMs: number): Promise<ShownFrame[]> {
  const seen = await page.evaluate(() => (window as unknown as { seen: Seen[] }).seen)
  const clean = seen.filter(([atMs]) => atMs < fromMs)
  const [first] = clean
  if (first === undefined) throw new Error('the page showed no frame on the clean line')
  const delayMs = ([atMs, rtpTimestamp]: Seen): number => atMs - ((rtpTimestamp - first[1]) >>> 0) / 90
  const normalMs = median(clean.map(delayMs))
  return seen.slice(clean.length - 1).map((frame) => ({ atMs: frame[0], lateMs: delayMs(frame) - normalMs }))
}

/** Payload, without headers. */
async function arrivingKbps(page: Page, ms: number): Promise<number> {
  const bytes = async (): Promise<number> => (await inboundStats(page))?.bytesReceived ?? 0
  const before = await bytes()
  await wait(ms)
  return (((await bytes()) - before) * 8) / ms
}

async function lowestOf(read: () => Promise<number>, ms: number): Promise<number> {
  let lowest = Infinity
  for (const endMs = Date.now() + ms - POLL_MS; Date.now() < endMs; await wait(POLL_MS)) {
    lowest = Math.min(lowest, await read())
  }
  return lowest
}
