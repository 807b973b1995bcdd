// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DecoderWatch, FAILED_AFTER_MS } from './decoder-watch.ts'

/** When the decoder first counts as failed within ten seconds. */
function failsAtMs(counters: (atMs: number) => Record<string, number>, everyMs = 250): number | undefined {
  const watch = new DecoderWatch()
  for (let atMs = 0; atMs <= 10_000; atMs += everyMs) {
    const video = { framesDecoded: 7, packetsLost: 0, nackCount: 0, bytesReceived: atMs, ...counters(atMs) }
    if (watch.add({ atMs, streamId: 'video', video })) return atMs
  }
  return undefined
}

test('a decoder has failed if video arrives whole for seconds and gives no frame', () => {
  assert.equal(
    failsAtMs(() => ({})),
    FAILED_AFTER_MS,
  )
})

test('silence, loss, slow decoding and a page that was not run are no failure of the decoder', () => {
  for (const name of ['packetsLost', 'nackCount', 'framesDecoded'])
    assert.equal(
      failsAtMs((atMs) => ({ [name]: Math.floor(atMs / 2_000) })),
      undefined,
      name,
    )
  assert.equal(
    failsAtMs(() => ({ bytesReceived: 9 })),
    undefined,
  )
  assert.equal(
    failsAtMs(() => ({}), 5_000),
    undefined,
  )
})
