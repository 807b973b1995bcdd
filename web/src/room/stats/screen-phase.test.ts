// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ScreenPhase, wantedLaterMs } from './screen-phase.ts'

const REFRESH_MS = 1000 / 60

/** Waits around `meanMs`, as a screen sees them: never below 0, never a whole refresh. */
function waits(meanMs: number, spreadMs = 1): number[] {
  return Array.from({ length: 60 }, (_, i) => {
    const waitMs = meanMs + spreadMs * Math.sin(i)
    return waitMs - REFRESH_MS * Math.floor(waitMs / REFRESH_MS)
  })
}

test('pictures that wait long are wanted later, until they come shortly before the refresh', () => {
  const laterMs = wantedLaterMs(waits(9), REFRESH_MS) ?? 0
  assert.ok(laterMs > 6 && laterMs < 8, `${laterMs}`)
  const settledMs = wantedLaterMs(waits(9 - laterMs), REFRESH_MS) ?? 9
  assert.ok(Math.abs(settledMs) < 0.3, `${settledMs}`)
})

test('pictures that come when the screen refreshes, half of them too late, are wanted a little earlier', () => {
  const laterMs = wantedLaterMs(waits(0), REFRESH_MS) ?? 0
  assert.ok(laterMs < -1 && laterMs > -3, `${laterMs}`)
})

test('the more uneven they come, the more time they get', () => {
  const [even = 0, uneven = 0] = [0.5, 3].map((spreadMs) => wantedLaterMs(waits(9, spreadMs), REFRESH_MS))
  assert.ok(even - uneven > 1, `${even} ${uneven}`)
})

test('a pace that is not that of the screen has no phase', () => {
  const drifting = Array.from({ length: 60 }, (_, i) => (i * REFRESH_MS) / 60)
  assert.equal(wantedLaterMs(drifting, REFRESH_MS), undefined)
  assert.equal(wantedLaterMs([], REFRESH_MS), undefined)
})

test('a wish comes after a second of frames, and the next one not before it can be seen', () => {
  const phase = new ScreenPhase()
  const requests: number[] = []
  for (let i = 0; i < 240; i++) {
    const shownMs = i * REFRESH_MS
    if (phase.add({ readyMs: shownMs - 9, shownMs }, REFRESH_MS) !== undefined) requests.push(i)
  }
  assert.deepEqual(requests, [59, 142, 225])
})
