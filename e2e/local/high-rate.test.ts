// SPDX-License-Identifier: Apache-2.0
// A stream of a GPU's bitrate and frame rate, through the runner's sender and the relay.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { LONG, openReceiver, openRelay, startOurs } from '../support/index.ts'

const ROOM = 'fast'
/** The short run sends frames of the same size at half the rate, which two shared cores can carry. */
const [KBPS, FPS, SECONDS] = LONG ? [80_000, 120, 60] : [40_000, 60, 5]
const MIN_SHARE = 0.95
/** The relay defers a key frame request by up to 500 ms, even if an earlier key frame has served that receiver. */
const JOIN_KEY_FRAMES_MS = 1_500

type Stats = { atMs: number; framesEncoded: number; bytesEncoded: number; drops: { encoder: number; send: number } }

test(`${KBPS / 1_000} Mbit/s at ${FPS} frames a second reach three receivers without a lost frame`, async (t) => {
  await using relay = await openRelay({ NESTRI_AUTH: 'open' })
  const args = [`ws://127.0.0.1:${relay.port}`, ROOM, String(KBPS), String(FPS)]
  await using runner = startOurs('streamer/test/support/padded-stream.ts', {}, args)
  const stats = async (): Promise<Stats> => {
    const seen = runner.lines.length
    const next = () => runner.lines.slice(seen).find((line) => line.startsWith('{"frames'))
    return JSON.parse(await waitFor(next, { what: 'stats', deadlineMs: 20_000, everyMs: 5 })) as Stats
  }
  await waitFor(async () => (await stats()).framesEncoded > 10, { what: 'video', deadlineMs: 20_000 })

  using stack = new DisposableStack()
  const receivers = (['player', 'spectator', 'spectator'] as const).map((role) =>
    stack.use(openReceiver({ url: relay.url, room: ROOM, role })),
  )
  for (const receiver of receivers) await receiver.playing()
  await wait(JOIN_KEY_FRAMES_MS)
  const before = receivers.map(({ received }) => ({ ...received }))
  const sentBefore = await stats()
  await wait(SECONDS * 1_000)
  const sent = await stats()
  // By the sender's clock: this process is busy with its receivers, and reads the lines late.
  const elapsedMs = sent.atMs - sentBefore.atMs
  const frames = sent.framesEncoded - sentBefore.framesEncoded
  const kbps = ((sent.bytesEncoded - sentBefore.bytesEncoded) * 8) / elapsedMs
  const fps = (frames * 1_000) / elapsedMs
  const measured = `${fps.toFixed(1)} frames a second, ${Math.round(kbps)} kbit/s`
  t.diagnostic(measured)
  assert.ok(kbps > KBPS * MIN_SHARE && fps > FPS * MIN_SHARE, measured)
  assert.deepEqual([sent.drops.encoder, sent.drops.send], [0, 0])
  for (const [i, { received }] of receivers.entries()) {
    const hasAll = (): boolean => received.frames - (before[i]?.frames ?? 0) >= frames
    await waitFor(hasAll, { what: 'all frames', deadlineMs: 10_000 })
    assert.deepEqual([received.lost, received.keyFrames], [0, before[i]?.keyFrames])
  }
})
