// SPDX-License-Identifier: Apache-2.0
// What every source of pictures does for the encoder process: the test picture, an X display and a Wayland desktop.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import type { SessionRequest } from '../src/encoder/contract.ts'
import { startEncoder } from './support/encoder.ts'
import type { TestEncoder } from './support/encoder.ts'
import { aRequest } from './support/requests.ts'
import { desktopKinds, desktopName, HEIGHT, startDesktop, WIDTH } from './support/test-desktop.ts'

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
