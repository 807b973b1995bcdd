// SPDX-License-Identifier: Apache-2.0
// `npm run bench:codecs`: how long a player's video pauses when the room changes its codec for another player.

import { longestPauseMs, openBrowser, openPage, openRelay, openRunner, showsNewFrames, SMALL_WINDOW } from '@nestri/e2e'
import { SIGNALING_VERSION } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inviteClaims } from '@nestri/testing'
import { readOptions } from '../options.ts'
import { type Row, valueRow } from '../report.ts'
import { expectingRestarts } from '../support/restarts.ts'
import { progress, runBench } from '../support/run-bench.ts'

const ROOM = 'codecs'
const TARGET_MS = 1_500
const DEADLINE_MS = 30_000
/** In the order in which the room takes them. */
const CODECS = ['vp8', 'h264'] as const

const options = readOptions('codecs', [], { starts: 5, seconds: 1, warmUpSeconds: 0 }, process.argv.slice(2))

/** The pause at each of CODECS. */
async function measure(): Promise<number[]> {
  await using relay = await openRelay()
  await using _runner = await openRunner(relay, { room: ROOM, env: { FRAMERATE: '30' } })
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
  return await expectingRestarts(async () => [
    await pauseAt(CODECS[0], () => socket.send(hello)),
    await pauseAt(CODECS[1], () => socket.close(1000)),
  ])
}

function rowsOf(turns: readonly number[][]): Row[] {
  return CODECS.map((codec, index) =>
    valueRow(
      { name: `pause at change to ${codec}`, unit: 'ms', target: { value: TARGET_MS } },
      turns.flatMap((pauses) => pauses[index] ?? []),
    ),
  )
}

await runBench('codecs', options, async (save) => {
  const turns: number[][] = []
  for (let start = 1; start <= options.starts; start++) {
    progress(`start ${start} of ${options.starts}`)
    turns.push(await measure())
    await save(rowsOf(turns))
  }
  return rowsOf(turns)
})
