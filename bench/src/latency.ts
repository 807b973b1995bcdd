// SPDX-License-Identifier: Apache-2.0
// `npm run bench:latency`: one room from a drawn pixel to a presented frame and from a key to its frame, through the
// real relay into a real Chromium. Each start uses new processes, because the phases of their timers are random.

import { setTimeout as wait } from 'node:timers/promises'
import { VIDEO_CODECS } from '@nestri/protocol'
import { measureJoins } from './latency/joins.ts'
import { measureFar } from './latency/lines.ts'
import { measureGamepads } from './latency/gamepads.ts'
import { GAMES, gapRow, latencyRows } from './latency/rows.ts'
import type { Measured } from './latency/rows.ts'
import { startRecording, takeRecording } from './latency/page-reader.ts'
import { openScene, ROOM, type Scene, treeOf } from './latency/scene.ts'
import { gapsBetween, glassToGlassMs, ingestMbps } from './latency/samples.ts'
import { measureWindow, type Window } from './latency/window.ts'
import { readOptions, wants } from './options.ts'
import { SELKIES } from './peers/pair-rows.ts'
import { compareRooms, ROOM_PARTS } from './peers/rooms.ts'
import type { Row } from './report.ts'
import { percentiles } from './stats.ts'
import { buildNativePrograms } from './support/native-programs.ts'
import { Receivers } from './support/receivers.ts'
import { progress, runBench } from './support/run-bench.ts'
import { compareViewers } from './viewers.ts'

const PARTS = ['720p60', '720p30', 'input', 'pad', 'join', 'pli', 'lines', 'pace'] as const
const PLIS_PER_START = 20
const JOINS_PER_START = 20
const PRESSES_PER_START = 200
/** Above the origin's throttle of 500 ms, with a remainder that fits no frame rate. */
const BETWEEN_PLIS_MS = 700

const DEFAULTS = process.argv.some((word) => word.startsWith('--peer'))
  ? { starts: 8, seconds: 3, warmUpSeconds: 3, peerParts: ROOM_PARTS }
  : { starts: 3, seconds: 30, warmUpSeconds: 20 }
const options = readOptions('latency', PARTS, DEFAULTS, process.argv.slice(2), [SELKIES])
/** CPU of programs that are not ours above which a window's results are unreliable, in percent of a core. */
const BUSY_PERCENT = 25
/** A quick run makes fewer samples of everything. */
const share = options.seconds < 10 ? 0.2 : 1
/** For what is measured many times. */
const SHORT_MS = Math.min(10, options.seconds) * 1_000
/** Until a browser has finished starting, and its notices have gone. */
const SETTLE_SECONDS = Math.min(8, options.warmUpSeconds)
/** They open scenes of their own. */
const ELSEWHERE: ReadonlySet<string> = new Set(['720p30', 'lines', 'pace'])

async function measure720p60(measured: Measured): Promise<void> {
  await using scene = await openScene(60)
  await startRecording(scene.page)
  await wait(options.warmUpSeconds * 1000)
  if (wants(options, '720p60')) measured.still.push(describe(await measureWindow(scene, options.seconds, false)))
  if (wants(options, 'input')) measured.played.push(describe(await measureWindow(scene, options.seconds, true)))
  if (wants(options, 'pad'))
    measured.gamepadMs.push(
      await measureGamepads(scene.page, treeOf(scene.runner), Math.ceil(PRESSES_PER_START * share)),
    )
  if (wants(options, 'pli')) measured.pliMs.push(await measurePlis(scene))
  if (wants(options, 'join')) {
    const link = await scene.relay.link(ROOM, 'spectator')
    measured.joinMs.push(await measureJoins(scene.browser, link, Math.ceil(JOINS_PER_START * share)))
  }
}

async function measure720p30(measured: Measured): Promise<void> {
  await using scene = await openScene(30)
  await startRecording(scene.page)
  await wait(options.warmUpSeconds * 1000)
  measured.slow.push(describe(await measureWindow(scene, options.seconds, false)))
}

/** How evenly a game comes that draws faster or slower than the stream. */
async function measurePace(measured: Measured): Promise<void> {
  for (const game of GAMES) {
    await using scene = await openScene(60, `--fps ${game.fps}${game.isUneven ? ' --uneven' : ''}`)
    await startRecording(scene.page)
    await wait(SETTLE_SECONDS * 1_000)
    await takeRecording(scene.page)
    await wait(SHORT_MS)
    const gapsMs = gapsBetween((await takeRecording(scene.page)).frames)
    progress(`${gapRow(game)}: ${percentiles(gapsMs).p99.toFixed(1)} ms (p99)`)
    ;(measured.gapsMs[gapRow(game)] ??= []).push(gapsMs)
  }
}

/** Requests of a spectator that is no browser, one at a time. */
async function measurePlis({ relay }: Scene): Promise<number[]> {
  await using receivers = new Receivers()
  const id = await receivers.join(relay, ROOM, 'spectator')
  const times: number[] = []
  for (let i = 0; i < Math.ceil(PLIS_PER_START * share); i++) {
    await wait(BETWEEN_PLIS_MS + 40 * Math.random())
    times.push(await receivers.pliToKeyFrameMs(id))
  }
  return times
}

/** Logs the window's main results while the bench runs. */
function describe(window: Window): Window {
  const { frames, framesDecoded, tapped, startMs, seconds, runnerDetails, cpu } = window
  const { p50, p95, p99 } = percentiles(glassToGlassMs(frames))
  const mbps = ingestMbps(tapped, VIDEO_CODECS.h264.payloadType, { fromMs: startMs, lengthMs: seconds * 1000 })
  const shown = `${frames.length} presented, ${framesDecoded} decoded in ${seconds.toFixed(1)} s, ${mbps.toFixed(1)} Mbit/s`
  if (cpu.others > BUSY_PERCENT)
    progress(`others use ${cpu.others.toFixed(0)} % of a core: these results are unreliable`)
  progress(`glass to glass ${[p50, p95, p99].map((ms) => ms.toFixed(1)).join(' / ')} ms, ${shown}`)
  for (const line of runnerDetails) progress(`  ${line}`)
  return window
}

async function measureAlone(save: (rows: Row[]) => Promise<void>): Promise<Row[]> {
  await buildNativePrograms()
  const measured: Measured = {
    still: [],
    played: [],
    slow: [],
    pliMs: [],
    joinMs: [],
    gamepadMs: [],
    farMs: [],
    gapsMs: {},
  }
  for (let i = 0; i < options.starts; i++) {
    progress(`start ${i + 1} of ${options.starts}`)
    if (PARTS.some((part) => !ELSEWHERE.has(part) && wants(options, part))) await measure720p60(measured)
    if (wants(options, '720p30')) await measure720p30(measured)
    if (wants(options, 'lines')) measured.farMs.push(await measureFar(SHORT_MS / 1_000))
    if (wants(options, 'pace')) await measurePace(measured)
    await save(latencyRows(measured))
  }
  return latencyRows(measured)
}

if (options.native) await runBench('viewers', options, async (save) => await compareViewers(options, save))
else if (options.peers.length > 0) await runBench('rooms', options, async (save) => await compareRooms(options, save))
else await runBench('latency', options, measureAlone)
