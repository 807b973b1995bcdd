// SPDX-License-Identifier: Apache-2.0
// The frames that `nestri check` judges are those of the game, on each desktop and with direct frames.

import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import { pause, spawnChild, waitFor } from '@nestri/runtime'
import * as v from 'valibot'
import { directStateResult } from '../src/encoder/contract.ts'
import { TRIAL_SECONDS } from '../src/encoder/rest.ts'
import { parseFrame, showsPicture } from '../src/runner/check/frame.ts'
import type { DesktopKind } from '../src/runner/desktop/desktop-kinds.ts'
import { FrameLimiter } from '../src/runner/game/frame-limiter.ts'
import { openGamepads } from '../src/runner/game/gamepads.ts'
import { connect } from './support/connected-encoder.ts'
import { startEncoder } from './support/encoder.ts'
import { openRealRelay } from './support/real-relay.ts'
import { aRequest } from './support/requests.ts'
import { desktopKinds, desktopName, HEIGHT, startDesktop, WIDTH } from './support/test-desktop.ts'

const RATES = { framerateFps: 20, refreshRateHz: 20, maxGameFps: 20 }
const WITHIN = { deadlineMs: 30_000, everyMs: 100 }

/** Waits for a new frame that shows a picture, or for one that shows none. */
async function untilFrame(file: string, isPicture: boolean): Promise<void> {
  rmSync(file, { force: true })
  const look = (): boolean => {
    const frame = parseFrame(readFileSync(file, { flag: 'a+' }))
    return frame?.widthPx === WIDTH && showsPicture(frame) === isPicture
  }
  await waitFor(look, { what: isPicture ? 'a picture' : 'a black frame', ...WITHIN })
}

async function playCube(kind: DesktopKind, isDirect: boolean): Promise<void> {
  await using stack = new AsyncDisposableStack()
  const { path: folder } = stack.use(mkdtempDisposableSync(join(tmpdir(), 'nestri-last-frame-')))
  const { env, source } = stack.use(await startDesktop(kind))
  const limiter = stack.use(FrameLimiter.open(stack.use(openGamepads(folder)))) ?? assert.fail()
  const file = join(folder, '100%d.ppm')
  const relay = stack.use(await openRealRelay())
  const started = stack.use(startEncoder([], env))
  const encoder = started.process
  const request = aRequest({ video: { widthPx: WIDTH, heightPx: HEIGHT, framerateFps: RATES.framerateFps } })
  const direct = isDirect && { directSocket: limiter.directSocket }
  await encoder.hello()
  await encoder.start({ ...request, source: { ...source, ...direct }, lastFrameTo: file })
  stack.adopt(await connect(started, relay.url), (link) => link.close())
  await encoder.request({ type: 'watched', watched: false })
  // An ordinary room rests by then.
  await pause((TRIAL_SECONDS + 2) * 1_000)
  await untilFrame(file, false)

  const gpu = isDirect ? stack.use(await openTestGpu(['nvidia-no-drm'], {}, { draws: true })) : undefined
  const variables = gpu
    ? limiter.env({ ...env, ...gpu.env }, RATES, { isDrawnByCpu: false, directApis: ['Vulkan'] })
    : env
  const cube = spawnChild({ name: 'vkcube', command: 'vkcube', args: [], env: variables, stdin: 'ignore' })
  stack.defer(async () => void (await cube.stop({ graceMs: 200 })))
  const takesPath = async (): Promise<boolean> =>
    v.parse(directStateResult, await encoder.request({ type: 'direct-state' })).isDirect === isDirect
  await waitFor(takesPath, { what: 'the path of the frames', ...WITHIN })
  await untilFrame(file, true)
  assert.ok(await takesPath())

  await cube.stop({ graceMs: 200 })
  await untilFrame(file, false)
}

for (const kind of await desktopKinds()) {
  test(`without a viewer, the last frame shows a game while it runs on ${desktopName(kind)}`, async () => {
    await playCube(kind, false)
  })
}

test('the last frame shows a game that hands its frames directly to the encoder', async () => {
  await playCube({ kind: 'xvfb' }, true)
})
