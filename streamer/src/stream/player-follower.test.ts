// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Resolution } from '@nestri/protocol'
import { largestSides, PlayerFollower, SETTLE_MS, sizeForPlayer } from './player-follower.ts'
import { SharedScreen } from './shared-screen.ts'

function size(widthPx: number, heightPx: number): Resolution {
  return { widthPx, heightPx }
}

const ROOM = size(1280, 720)

test("the stream takes the window's shape, with no more pixels than the window or the room", () => {
  assert.deepEqual(sizeForPlayer(size(1920, 1080), ROOM), ROOM)
  assert.deepEqual(sizeForPlayer(size(3440, 1440), ROOM), size(1482, 620))
  assert.deepEqual(sizeForPlayer(size(1080, 1920), ROOM), size(720, 1280))
  assert.deepEqual(sizeForPlayer(size(801, 601), ROOM), size(800, 600))
  assert.deepEqual(sizeForPlayer(size(200, 400), ROOM), size(320, 640))
})

test("no reported size takes the stream beyond the room's limits", () => {
  const sides = [0, 1, 2, 239, 321, 719, 1080, 4321, 7681, 65_535]
  for (const room of [size(320, 240), size(640, 360), ROOM, size(7680, 240), size(320, 4320), size(7680, 4320)]) {
    const largest = largestSides(room)
    for (const window of sides.flatMap((width) => sides.map((height) => size(width, height)))) {
      const { widthPx, heightPx } = sizeForPlayer(window, room)
      const what = `${JSON.stringify([window, room])} gives ${widthPx}x${heightPx}`
      assert.ok(widthPx % 2 === 0 && heightPx % 2 === 0, what)
      assert.ok(widthPx >= 320 && widthPx <= largest.widthPx && heightPx >= 240 && heightPx <= largest.heightPx, what)
      assert.ok(widthPx * heightPx <= room.widthPx * room.heightPx, what)
    }
  }
})

test('a window that is being dragged resizes the room once, and repeated reports do not delay that', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const screen = new SharedScreen(ROOM)
  const sizes: Resolution[] = []
  screen.watch(() => sizes.push(screen.framing.size))
  using follower = new PlayerFollower(screen, ROOM)
  for (const widthPx of [700, 750, 800, 800]) {
    follower.report({ viewer: 'anna', screen: size(widthPx, 600) }, 'anna')
    t.mock.timers.tick(SETTLE_MS / 2)
  }
  assert.deepEqual(sizes, [size(800, 600)])
})

test('only the player in the first occupied seat is followed, and not while that window is hidden', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const screen = new SharedScreen(ROOM)
  using follower = new PlayerFollower(screen, ROOM)
  const after = (viewer: string, window: Resolution, holders: Record<number, string>): Resolution => {
    follower.report({ viewer, screen: window }, Object.values(holders)[0])
    t.mock.timers.tick(SETTLE_MS)
    return screen.framing.size
  }
  assert.deepEqual(after('ben', size(800, 600), { 10: 'ben', 2: 'anna' }), ROOM)
  assert.deepEqual(after('ben', size(800, 600), {}), ROOM)
  assert.deepEqual(after('ben', size(800, 600), { 10: 'ben' }), size(800, 600))
  assert.deepEqual(after('ben', size(0, 0), { 10: 'ben' }), size(800, 600))
})
