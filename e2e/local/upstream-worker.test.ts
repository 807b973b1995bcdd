// SPDX-License-Identifier: Apache-2.0
// A room is played through a media worker without our changes: `npm start` may begin with upstream's.

import assert from 'node:assert/strict'
import { readdir, readFile, readlink, realpath } from 'node:fs/promises'
import { test } from 'node:test'
import { INPUT_ROW } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { upstreamWorker } from '../../scripts/setup/worker.mjs'
import {
  inboundStats,
  LONG,
  inviteClaims,
  openBrowser,
  openPage,
  openReceiver,
  openRelay,
  openRunner,
  openStreamer,
  runnerClaims,
  readFrames,
  recordFrames,
} from '../support/index.ts'

const ROOM = 'upstream'
/** KEY_W of linux/input-event-codes.h. */
const KEY_W = 17

/** What the children of a process run. */
async function programsUnder(parent: number | undefined): Promise<string[]> {
  const stats = (await readdir('/proc')).filter((name) => /^\d+$/.test(name))
  const found = stats.map(async (pid) => {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '')
    const isChild = stat.slice(stat.lastIndexOf(')')).split(' ')[2] === String(parent)
    return isChild ? [await readlink(`/proc/${pid}/exe`)] : []
  })
  return (await Promise.all(found)).flat()
}

const worker = await upstreamWorker({ mayBuild: LONG })
const skip = worker === undefined && 'none was downloaded or built here; npm run verify:long builds one'

test('a room is played and watched through a worker without our changes', { skip }, async (t) => {
  await using relay = await openRelay({ MEDIASOUP_WORKER_BIN: worker ?? '' })
  await using _runner = await openRunner(relay, { room: ROOM })
  const binary = await realpath(worker ?? '')
  assert.deepEqual(await programsUnder(relay.program.child.pid), [binary, binary])

  const browser = await openBrowser()
  t.after(async () => await browser.close())
  const [player, spectator] = [
    await openPage(browser, await relay.link(ROOM, 'player')),
    await openPage(browser, await relay.link(ROOM, 'spectator')),
  ]
  for (const page of [player, spectator]) {
    const hasVideo = async (): Promise<boolean> => ((await inboundStats(page))?.framesDecoded ?? 0) > 30
    await waitFor(hasVideo, { what: 'a picture', deadlineMs: 20_000 })
  }
  await recordFrames(spectator)
  await player.mouse.click(640, 400)
  const showsKey = async (): Promise<boolean> => {
    await player.keyboard.press('KeyW', { delay: 50 })
    const values = (await readFrames(spectator)).flatMap(({ rows }) => rows[INPUT_ROW] ?? [])
    return values.some((value) => Math.floor(value / 2 ** 24) === KEY_W)
  }
  await waitFor(showsKey, { what: "the player's key in the spectator's picture", deadlineMs: 10_000, everyMs: 200 })
})

test('with that worker, the one stream follows a second player', { skip }, async () => {
  await using relay = await openRelay({ MEDIASOUP_WORKER_BIN: worker ?? '' })
  const NESTRI_TOKEN = await relay.keys.sign({ ...runnerClaims(ROOM), seats: 2 })
  await using _streamer = await openStreamer(relay, { room: ROOM, env: { NESTRI_TOKEN, RESOLUTION: '320x240' } })
  const player = { url: relay.url, room: ROOM, token: await relay.keys.sign(inviteClaims(ROOM, 'player')) }
  using first = openReceiver(player)
  await first.playing()
  using second = openReceiver({ ...player, maxKbps: 900 })
  await waitFor(async () => (await relay.targetKbps()) === 900, { what: 'a lower target', deadlineMs: 10_000 })
  const { frames } = second.received
  await waitFor(() => second.received.frames > frames + 10, { what: 'more frames', deadlineMs: 10_000 })
})
