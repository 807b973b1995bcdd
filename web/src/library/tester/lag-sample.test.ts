// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lagSampleOf, type Second } from './lag-sample.ts'

const SECOND: Second = {
  atMs: 0,
  hidden: false,
  fps: 60,
  rttMs: 12.34,
  lossPercent: 0,
  lag: { cause: 'none', text: '' },
}

test('a sample stays within what the portal accepts, and names only causes of lag', () => {
  assert.deepEqual(lagSampleOf(SECOND, 0), { roundTripMs: 12.3, lossPercent: 0, fps: 60 })
  const wild: Second = { ...SECOND, fps: 5_000, rttMs: Number.NaN, lossPercent: -3, lag: { cause: 'loss', text: '' } }
  assert.deepEqual(lagSampleOf(wild, 0), { roundTripMs: 0, lossPercent: 0, fps: 1_000, cause: 'loss' })
})

test('a hidden page, a frozen video and an old measurement give no sample', () => {
  for (const change of [{ hidden: true }, { fps: 0 }, { atMs: -5_000 }])
    assert.equal(lagSampleOf({ ...SECOND, ...change }, 0), undefined)
})
