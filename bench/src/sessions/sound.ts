// SPDX-License-Identifier: Apache-2.0
// The sound rows of `bench:sessions`: how far a game's beep is behind its flash, on a clean and on a stalling connection.

import {
  inboundStats,
  type MediaProxies,
  openBrowser,
  openMediaProxies,
  openRelay,
  openUdpProxyProcess,
  SMALL_WINDOW,
} from '@nestri/e2e'
import { pause } from '@nestri/runtime'
import type { JSHandle, Page } from 'playwright-core'
import { type Row, valueRow } from '../report.ts'
import { median } from '../stats.ts'
import { buildNativePrograms, nativeProgram } from '../support/native-programs.ts'
import { openOwnRunner } from '../support/own-runner.ts'
import { type Press, recordPresses } from './sound-probe.ts'

const ROOM = 'beep'
/** The jitter buffer starts long, and first has to forget the busy start of the page. */
const WARM_UP_MS = 12_000
/** No multiple of a video frame or a sound buffer, so that the presses meet all of their phases. */
const PRESS_EVERY_MS = 803
/** A beep that is over a second late must still come before the next press. */
const SLOW_PRESS_EVERY_MS = 1_403
const STALL_EVERY_MS = 4_000

const ROWS = [
  { name: 'sound-behind clean', unit: 'ms', limit: 55 },
  { name: 'sound-behind stalls-150ms', unit: 'ms', limit: 100 },
  { name: 'sound-behind after-stall-1s', unit: 'ms', limit: 100 },
  { name: 'sound-concealed clean', unit: '% of the sound', limit: 0.1 },
  { name: 'sound-concealed stalls-150ms', unit: '% of the sound', limit: 8 },
] as const

export type SoundFigures = Record<(typeof ROWS)[number]['name'], number>

/** What the rows mean, by the first word of their names. */
export const SOUND_TEXTS: Record<string, string> = {
  'sound-behind':
    "From an SDL game's flash to its beep in Chromium, without the sound card. Stalls of 150 ms come every 4 s; the stall of 1 s ended 3 s before.",
  'sound-concealed': 'Samples that the browser had to make up.',
}

/** The medians of `runs`. */
export function soundRows(runs: readonly SoundFigures[]): Row[] {
  return ROWS.map(({ name, unit, limit }) =>
    valueRow(
      { name, unit, target: { value: limit } },
      runs.map((run) => run[name]),
    ),
  )
}

/** One run of about a minute, with its own relay, runner and browser. */
export async function measureSound(): Promise<SoundFigures> {
  await buildNativePrograms()
  await using relay = await openRelay()
  await using _runner = await openOwnRunner(relay, ROOM, {
    NESTRI_LAUNCH_CMD: nativeProgram('beep-game'),
    RESOLUTION: '320x240',
    FRAMERATE: '60',
    AUDIO_CAPTURE_METHOD: 'pulseaudio',
  })
  await using proxies = await openMediaProxies(relay, ROOM, openUdpProxyProcess)
  await using browser = await openBrowser()
  const page = await proxies.openPage(browser, 'player')
  // Painting a large flash in software would take the CPU from the sound at the moment of its beep.
  await page.setViewportSize(SMALL_WINDOW)
  await page.locator('.play').click()
  const presses = await recordPresses(page)
  await pause(WARM_UP_MS)

  const clean = await play(page, presses, 20)
  const [stalling] = await Promise.all([play(page, presses, 20), stallRepeatedly(proxies, 4)])
  await stall(proxies, 1_000)
  // The second of three presses comes 3 s after the stall.
  await pause(3_000 - SLOW_PRESS_EVERY_MS)
  const recovered = await play(page, presses, 3, SLOW_PRESS_EVERY_MS)
  return {
    'sound-behind clean': clean.behindMs,
    'sound-behind stalls-150ms': stalling.behindMs,
    'sound-behind after-stall-1s': recovered.behindMs,
    'sound-concealed clean': clean.concealedPercent,
    'sound-concealed stalls-150ms': stalling.concealedPercent,
  }
}

/** Delays the packets of `ms` by as much. Later ones queue behind them, so twice that length of sound is late. */
async function stall(proxies: MediaProxies, ms: number): Promise<void> {
  proxies.impair({ delayMs: ms })
  await pause(ms)
  proxies.impair({ delayMs: 0 })
}

async function stallRepeatedly(proxies: MediaProxies, count: number): Promise<void> {
  for (let i = 0; i < count; i++) await Promise.all([stall(proxies, 150), pause(STALL_EVERY_MS)])
}

/** @throws {Error} unless most presses were both seen and heard */
async function play(
  page: Page,
  presses: JSHandle<Press[]>,
  count: number,
  everyMs = PRESS_EVERY_MS,
): Promise<{ behindMs: number; concealedPercent: number }> {
  const samples = async (): Promise<Record<'concealedSamples' | 'totalSamplesReceived', number>> => ({
    concealedSamples: Number.NaN,
    totalSamplesReceived: Number.NaN,
    ...(await inboundStats(page, 'audio')),
  })
  const before = await samples()
  for (let i = 0; i < count; i++) await Promise.all([page.keyboard.press('KeyA', { delay: 100 }), pause(everyMs)])
  const after = await samples()
  const delays = (await presses.evaluate((list) => list.splice(0))).flatMap(({ flashMs, beepMs }) =>
    flashMs === undefined || beepMs === undefined ? [] : [beepMs - flashMs],
  )
  if (delays.length <= count / 2) throw new Error(`only ${delays.length} of ${count} key presses were seen and heard`)
  const concealed = after.concealedSamples - before.concealedSamples
  return {
    behindMs: median(delays),
    concealedPercent: (100 * concealed) / (after.totalSamplesReceived - before.totalSamplesReceived),
  }
}
