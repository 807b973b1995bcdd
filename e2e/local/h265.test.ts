// SPDX-License-Identifier: Apache-2.0
// H.265 from x265enc to nestri view, and what those are told who cannot have it. clients.test.ts plays it by WHEP.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { upstreamWorker } from '../../scripts/setup/worker.mjs'
import {
  LONG,
  openBrowser,
  openPage,
  openRelay,
  openRunner,
  openScreen,
  openStreamer,
  runnerEnv,
  showsNewFrames,
  SMALL_WINDOW,
  startOurs,
  startView,
} from '../support/index.ts'

const H265 = {
  VIDEO_CODEC: 'h265',
  RESOLUTION: '960x540',
  FRAMERATE: '10',
  VIDEO_BITRATE: '2000',
  VIDEO_BITRATE_MAX: '2000',
}

for (const [bits, format] of [
  ['8', 'I420'],
  ['10', 'I420_10LE'],
] as const) {
  test(`nestri view joins a desktop in H.265 with ${bits} bits, shows it and records it`, async () => {
    await using relay = await openRelay()
    await using _runner = await openRunner(relay, { room: 'hevc', env: { ...H265, VIDEO_BIT_DEPTH: bits } })
    await using screen = await openScreen()
    await using view = startView(
      ['--record', join(screen.folder, 'a.mkv'), await relay.link('hevc', 'spectator')],
      screen.env,
    )
    for (let frame = 0; frame < 5; frame++) await screen.showsNewFrame({ scale: 4 / 3 })
    await view[Symbol.asyncDispose]()
    const args = '-v filesrc location=a.mkv ! matroskademux ! h265parse ! avdec_h265 ! fakesink'.split(' ')
    const played = execFileSync('gst-launch-1.0', args, { cwd: screen.folder, encoding: 'utf8' })
    assert.ok(played.includes(`video/x-raw, format=(string)${format}, width=(int)960`), played)
  })
}

test('a browser without H.265 is told why it cannot watch, and plays in H.264', async () => {
  await using relay = await openRelay()
  await using _streamer = await openStreamer(relay, { room: 'hevc', env: H265 })
  await using browser = await openBrowser()
  const spectator = await openPage(browser, await relay.link('hevc', 'spectator'), SMALL_WINDOW)
  await spectator.getByRole('heading', { name: 'This browser cannot decode H.265' }).waitFor()
  await spectator.getByText(/changes to another format only for players/).waitFor()
  const player = await openPage(browser, await relay.link('hevc', 'player'), SMALL_WINDOW)
  for (const page of [player, spectator]) await showsNewFrames(page, 'video in H.264', 30_000)
})

const worker = await upstreamWorker({ mayBuild: LONG })
const skip = worker === undefined && 'none was downloaded or built here; npm run verify:long builds one'

test("a runner whose relay has upstream's worker ends with the remedy", { skip }, async () => {
  await using relay = await openRelay({ MEDIASOUP_WORKER_BIN: worker ?? '' })
  await using streamer = startOurs('streamer/src/main.ts', await runnerEnv(relay, { room: 'hevc', env: H265 }))
  await streamer.child.exited
  assert.match(streamer.lines.join('\n'), /cannot forward H\.265[^]*MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD=1/)
})
