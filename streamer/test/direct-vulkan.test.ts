// SPDX-License-Identifier: Apache-2.0
// An unmodified Vulkan program on a test card hands its frames directly to the encoder process (ADR 71).

import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import { spawnChild, waitFor } from '@nestri/runtime'
import * as v from 'valibot'
import { directStateResult } from '../src/encoder/contract.ts'
import { DECODED_SIDE_PX } from '../src/encoder/decoders.ts'
import { FrameLimiter } from '../src/runner/game/frame-limiter.ts'
import { openGamepads } from '../src/runner/game/gamepads.ts'
import { connect } from './support/connected-encoder.ts'
import { startEncoder, type TestEncoder } from './support/encoder.ts'
import { openRealRelay } from './support/real-relay.ts'
import { aRequest } from './support/requests.ts'
import { HEIGHT, startDesktop, WIDTH } from './support/test-desktop.ts'
import { WINDOW } from './support/test-runner.ts'

const RATES = { framerateFps: 20, refreshRateHz: 20, maxGameFps: 20 }
const WITHIN = { deadlineMs: 30_000, everyMs: 100 }
const FRAME_BYTES = 3 * DECODED_SIDE_PX ** 2
/** Decoded frames that must come in a row while frames are direct. */
const WATCHED_FRAMES = 15
/** Captured frames that may still be in the encoder or the decoder. */
const FRAMES_ON_THE_WAY = 5
/** In 8-bit levels. An encoder refines a still picture by less. */
const MIN_MOTION = 40

async function isDirect(encoder: TestEncoder): Promise<boolean> {
  return v.parse(directStateResult, await encoder.process.request({ type: 'direct-state' })).isDirect
}

async function countDirect(encoder: TestEncoder): Promise<number> {
  const stats = await encoder.process.request({ type: 'stats' })
  return v.parse(v.object({ framesDirect: v.optional(v.number(), 0) }), stats).framesDirect
}

/** Frames become direct only once one of them has equalled the X server's screen, so this proves their pixels too. */
async function playsDirectly(encoder: TestEncoder, video: string, when: string): Promise<void> {
  const before = await countDirect(encoder)
  let startBytes: number | undefined
  const watch = async (): Promise<Buffer | false> => {
    const decoded = await readFile(video).catch(() => Buffer.alloc(0))
    const nextBytes = startBytes ?? decoded.length + FRAMES_ON_THE_WAY * FRAME_BYTES
    startBytes = (await isDirect(encoder)) ? nextBytes : undefined
    const frames = decoded.subarray(startBytes ?? Infinity)
    return frames.length >= WATCHED_FRAMES * FRAME_BYTES && (await countDirect(encoder)) > before && frames
  }
  const frames = await waitFor(watch, { what: `direct frames ${when}`, ...WITHIN })
  const moves = frames.some((level, at) => Math.abs(level - (frames[at % FRAME_BYTES] ?? 0)) >= MIN_MOTION)
  assert.ok(moves, `the video stands still ${when}`)
}

test("vkcube's frames go directly to the encoder, and do so again after a dialog and a resize", async () => {
  await using stack = new AsyncDisposableStack()
  const { path: folder } = stack.use(mkdtempDisposableSync(join(tmpdir(), 'nestri-direct-')))
  const gpu = stack.use(await openTestGpu(['nvidia-no-drm'], {}, { draws: true }))
  const { env, screen, source } = stack.use(await startDesktop({ kind: 'xvfb' }))
  const limiter = stack.use(FrameLimiter.open(stack.use(openGamepads(folder))))
  assert.ok(limiter && source.kind === 'x11')
  const video = join(folder, 'video.rgb')
  const relay = stack.use(await openRealRelay())
  const encoder = stack.use(startEncoder([], env))
  const request = aRequest({ video: { widthPx: WIDTH, heightPx: HEIGHT, framerateFps: RATES.framerateFps } })
  const session = { ...request, source: { ...source, directSocket: limiter.directSocket }, decodeTo: video }
  await encoder.process.hello()
  await encoder.process.start(session)
  // Until a relay takes the video, the encoder cannot change its size.
  stack.adopt(await connect(encoder, relay.url), (link) => link.close())
  stack.defer(screen.watch(() => void encoder.process.request({ type: 'framing', framing: screen.framing })))
  const start = (command: string, args: string[], variables: Readonly<Record<string, string>>) =>
    stack.adopt(spawnChild({ name: command, command, args, env: variables, stdin: 'ignore' }), async (child) => {
      await child.stop({ graceMs: 200 })
    })

  start('vkcube', [], limiter.env({ ...env, ...gpu.env }, RATES, { isDrawnByCpu: false, directApis: ['Vulkan'] }))
  await playsDirectly(encoder, video, 'at the start')

  const dialog = start(WINDOW, ['dialog', '200', '100'], env)
  await waitFor(async () => !(await isDirect(encoder)), { what: 'captured frames under a dialog', ...WITHIN })
  await dialog.stop({ graceMs: 200 })
  await playsDirectly(encoder, video, 'after a dialog')

  screen.update({ size: { widthPx: 324, heightPx: 242 } })
  const isResized = (): boolean =>
    encoder.events.some((event) => event.type === 'video-transition' && event.after.includes('width=(int)324'))
  await waitFor(isResized, { what: 'frames of the new size', ...WITHIN })
  await playsDirectly(encoder, video, 'after a resize')
})
