// SPDX-License-Identifier: Apache-2.0
// What every source of pictures does for the encoder process: the test picture, an X display and a Wayland desktop.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { spawnChild, waitFor } from '@nestri/runtime'
import { loadAddon, type NativeEncoder } from '../src/addon/addon.ts'
import type { SessionRequest } from '../src/encoder/contract.ts'
import { listCandidates } from '../src/pipeline/choose.ts'
import { describeEncoder } from '../src/pipeline/describe.ts'
import { HARDWARE_ENCODERS } from '../src/pipeline/hardware-encoders.ts'
import { startEncoder } from './support/encoder.ts'
import type { TestEncoder } from './support/encoder.ts'
import { sessionOptions, startSession } from './support/native-session.ts'
import { aRequest } from './support/requests.ts'
import { desktopKinds, desktopName, HEIGHT, startDesktop, WIDTH } from './support/test-desktop.ts'
import { CLOCK } from './support/test-runner.ts'

interface Open extends AsyncDisposable {
  source: SessionRequest['source']
  env: Readonly<Record<string, string>>
}

const SOURCES: readonly [name: string, open: () => Promise<Open>][] = [
  [
    'the test picture',
    async () => await Promise.resolve({ source: { kind: 'test' }, env: {}, [Symbol.asyncDispose]: nothing }),
  ],
  ...(await desktopKinds()).map((kind): [string, () => Promise<Open>] => [
    desktopName(kind),
    async () => await startDesktop(kind),
  ]),
]

async function nothing(): Promise<void> {
  await Promise.resolve()
}

/** Waits until ten more frames were captured, and as many more. */
async function framesFlow(encoder: TestEncoder): Promise<void> {
  const captured = async (): Promise<number> =>
    ((await encoder.process.request({ type: 'stats' })) as { framesCaptured: number }).framesCaptured
  const before = await captured()
  await waitFor(async () => (await captured()) > before + 10, { what: 'ten more frames', deadlineMs: 20_000 })
}

for (const [name, open] of SOURCES) {
  test(`${name}: gives frames while nothing is drawn, to an encoder that starts anew, and to the next process`, async () => {
    await using opened = await open()
    const { source, env } = opened
    const request = { ...aRequest({ video: { widthPx: WIDTH, heightPx: HEIGHT, framerateFps: 30 } }), source }
    for (const _ of ['first', 'next']) {
      await using encoder = startEncoder([], { ...env })
      await encoder.process.hello()
      const { encoder: info } = await encoder.process.start(request)
      assert.deepEqual([info.capture, info.fallbackReason], [source.kind, ''])
      await encoder.next('offer')
      await framesFlow(encoder)
      await encoder.process.request({ type: 'restart-encoder' })
      await encoder.next('offer', 1)
      await framesFlow(encoder)
      await encoder.process[Symbol.asyncDispose]()
      assert.match((await encoder.waitForEnd()).reason, /exit code 0/)
      const faults = encoder.events.filter(({ type }) => type === 'error' || type === 'video-stall')
      assert.deepEqual(faults, [])
    }
  })
}

/** For all hardware encoders and bit depths: the format of the capture, and what the CPU does with it until the GPU. */
function stagesBeforeGpu(): Map<string, { format: NativeEncoder['format']; stages: string[] }> {
  const sinkCaps = ['(memory:CUDAMemory)', '(memory:VAMemory)', ''].map((memory) => `video/x-raw${memory}`).join('; ')
  const everything = (name: string) => ({ name, klass: '', properties: [], sinkCaps, srcCaps: '' })
  const all = HARDWARE_ENCODERS.flatMap(({ element, codec }) =>
    (codec === 'h264' ? ([8] as const) : ([8, 10] as const)).flatMap((bitDepth) => {
      const { video, preference } = aRequest({ preference: { element, codec, bitDepth, type: 'hardware' } })
      // Without vapostproc, videoconvert is VA's upload (VA_SYSTEM_PATH). hardware-encoders.test.ts covers that path.
      const own = listCandidates(everything, preference).candidates.filter(
        ({ record, name }) => record.element === element && !/^va.*\(system\)$/.test(name),
      )
      assert.ok(own.length > 0, element)
      return own.map((candidate) => {
        const { format, launch } = describeEncoder(candidate, video).native
        const stages = launch.split(' ! ')
        return {
          format,
          stages: stages.slice(
            0,
            stages.findIndex((stage) => /^(cuda|nv|va|qsv)/.test(stage)),
          ),
        }
      })
    }),
  )
  return new Map(all.map((one) => [JSON.stringify(one), one]))
}

for (const kind of await desktopKinds()) {
  const open = async (refreshRateHz = 0) => {
    const desktop = await startDesktop(kind, 'us', refreshRateHz)
    if (desktop.env['XAUTHORITY'] !== undefined) process.env['XAUTHORITY'] = desktop.env['XAUTHORITY']
    return desktop
  }

  test(`${desktopName(kind)}: every hardware encoder gets the captured frames without a conversion`, async (t) => {
    await using desktop = await open()
    const options = { ...sessionOptions(), source: desktop.source, audio: null }
    for (const [name, { format, stages }] of stagesBeforeGpu()) {
      // Without videoconvert, the pipeline runs only if that has nothing to do. x264 stands in for the GPU.
      const passing = stages.map((stage) => (stage === 'videoconvert' ? 'identity' : stage))
      assert.ok(
        passing.every((stage) => /^(identity|video\/x-raw,)/.test(stage)),
        name,
      )
      const gpu = [...passing, 'identity', `video/x-raw,format=${format}`, options.encoder.launch]
      const encoder = { ...options.encoder, format, launch: gpu.join(' ! ') }
      const { session, events } = await startSession(loadAddon(), { ...options, encoder })
      t.after(async () => await session.close())
      await waitFor(() => events.find(({ type }) => type === 'first-frame'), { what: name, deadlineMs: 20_000 })
      await session.close()
    }
  })

  if (kind.kind !== 'labwc') continue
  test(`${desktopName(kind)}: of a game with twice the frame rate, only the frames that are sent are copied`, async (t) => {
    await using desktop = await open(20)
    await using _game = spawnChild({ name: 'game', command: CLOCK, args: ['--fps', '40'], env: desktop.env })
    const options = { ...sessionOptions(), source: desktop.source, audio: null, framerateFps: 10 }
    const { session } = await startSession(loadAddon(), options)
    t.after(async () => await session.close())
    const after = async (frames: number) =>
      await waitFor(() => (session.stats().framesCaptured >= frames ? session.stats() : undefined), {
        what: `${frames} frames`,
        deadlineMs: 30_000,
      })
    const [first, last] = [await after(30), await after(70)]
    const passedOver = last.drops.capture - first.drops.capture
    assert.ok(last.choosesMoment && passedOver <= 12, `${passedOver} frames were copied in vain for 40 that were sent`)
    await session.close()
  })
}
