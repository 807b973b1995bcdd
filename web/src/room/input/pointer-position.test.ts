// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PointerPosition } from '@nestri/protocol'
import { CONFIRM_MS, desktopShare, HandTrail } from './pointer-position.ts'

const WHOLE = { x: 1, y: 1 }

function at(x: number, y = 500): PointerPosition {
  return { x, y, widthPx: 1001, heightPx: 1001 }
}

function trailOf(...steps: [x: number, atMs: number][]): HandTrail {
  const trail = new HandTrail()
  for (const [x, atMs] of steps) trail.add({ x, y: 0.5 }, atMs)
  return trail
}

test('a pointer that is a round trip behind the hand follows it', () => {
  const trail = trailOf([0.1, 0], [0.2, 5_000], [0.3, 5_050])
  assert.ok(trail.leads(at(100), WHOLE, 5_060), 'the place where the hand had rested')
  assert.ok(trail.leads(at(201), WHOLE, 5_100))
  assert.ok(trail.leads(at(300), WHOLE, 60_000))
})

test('a pointer that the game has moved does not follow, not even at a place that the hand has just passed', () => {
  const trail = trailOf([0.1, 0], [0.2, 10])
  assert.ok(trail.leads(at(200), WHOLE, 110))
  assert.ok(!trail.leads(at(100), WHOLE, 120))
  assert.ok(!trail.leads(at(200, 510), WHOLE, 130))
  assert.ok(!new HandTrail().leads(at(100), WHOLE, 0))
})

test('a pointer that the game confines stops following once its position is overdue', () => {
  const trail = trailOf([0.1, 0], [0.9, 10])
  assert.ok(trail.leads(at(100), WHOLE, 10 + CONFIRM_MS))
  assert.ok(!trail.leads(at(100), WHOLE, 11 + CONFIRM_MS))
})

test('a position that is sent again does not count as a movement', () => {
  assert.equal(trailOf([0.1, 0], [0.1, 900]).last?.atMs, 0)
})

test('bars in the frame are left out, and a hand on a bar leads the pointer at the edge', () => {
  const share = desktopShare(at(0), { x: 2000, y: 1000 }, undefined)
  assert.deepEqual(share, { x: 0.5, y: 1 })
  assert.ok(trailOf([0.375, 0]).leads(at(250), share, 0))
  assert.ok(trailOf([0.05, 0]).leads(at(0), share, 0))
})

test("a desktop with a shape fills frames of the desktop's size and frames of that shape", () => {
  const desktop = { widthPixels: 640, heightPixels: 400 }
  const layout = { desktop, pixelArt: true, shape: { widthPixels: 4, heightPixels: 3 }, maxSize: desktop }
  for (const frame of [
    { x: 640, y: 400 },
    { x: 800, y: 600 },
  ]) {
    const share = desktopShare({ x: 0, y: 0, widthPx: 640, heightPx: 400 }, frame, layout)
    assert.deepEqual([share.x.toFixed(6), share.y.toFixed(6)], ['1.000000', '1.000000'])
  }
})
