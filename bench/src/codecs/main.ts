// SPDX-License-Identifier: Apache-2.0
// `npm run bench:codecs`: how long a player's video pauses when the room changes its codec for another player.

import { longestPauseMs, openBrowser, openPage, openRelay, showsNewFrames, SMALL_WINDOW, X11_CLOCK } from '@nestri/e2e'
import { SIGNALING_VERSION } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inviteClaims } from '@nestri/testing'
import { readOptions } from '../options.ts'
import { openOwnRunner } from '../support/own-runner.ts'
import { expectingRestarts } from '../support/restarts.ts'
import { measureWarm, runBench, type Times } from '../support/run-bench.ts'

const ROOM = 'codecs'
const DEADLINE_MS = 30_000

const options = readOptions('codecs', [], { starts: 8, seconds: 1, warmUpSeconds: 0 }, process.argv.slice(2))

async function measure(): Promise<Times> {
  await using relay = await openRelay()
  const settings = { FRAMERATE: '30', NESTRI_LAUNCH_CMD: `${X11_CLOCK} --fps 30` }
  await using _runner = await openOwnRunner(relay, ROOM, settings)
  await using browser = await openBrowser()
  const page = await openPage(browser, await relay.link(ROOM, 'player'), SMALL_WINDOW)
  await showsNewFrames(page, 'video', DEADLINE_MS)
  const pauseAt = async (codec: string, cause: () => void): Promise<number> => {
    await longestPauseMs(page)
    cause()
    const decoded = async (): Promise<string | undefined> =>
      await page.evaluate<string | undefined>('nestri.stats()?.codec?.toLowerCase()')
    await waitFor(async () => (await decoded()) === codec, { what: codec, deadlineMs: DEADLINE_MS })
    await showsNewFrames(page, codec, DEADLINE_MS)
    return await longestPauseMs(page)
  }
  // The other player only signals, so that its decoder takes no CPU from the one that is measured.
  const token = await relay.keys.sign(inviteClaims(ROOM, 'player'))
  const socket = new WebSocket(`ws://127.0.0.1:${relay.port}/signal`)
  await new Promise((resolve) => socket.addEventListener('open', resolve))
  const decoders = { formats: ['vp8'], hardware: [] }
  const hello = JSON.stringify({ type: 'hello', version: SIGNALING_VERSION, room: ROOM, token, decoders })
  return await expectingRestarts(async () => ({
    'pause at change to vp8': await pauseAt('vp8', () => socket.send(hello)),
    'pause at change to h264': await pauseAt('h264', () => socket.close(1000)),
  }))
}

await runBench('codecs', options, async () => await measureWarm(options.starts, measure))
