// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Resolution } from '@nestri/protocol'
import { GameMode, isPlausibleMode, USUAL_MODES } from './display-modes.ts'
import type { DesktopWindow } from './window-layout.ts'

const size = (widthPx: number, heightPx: number): Resolution => ({ widthPx, heightPx })
const [STREAM, MODE] = [size(1280, 720), size(800, 600)]
const WINDOW: DesktopWindow = {
  id: 1,
  client: 1,
  classNames: [],
  role: 'main',
  rect: { x: 0, y: 0, ...MODE },
  min: MODE,
  max: MODE,
  isMinimized: false,
  isMaximized: false,
  isFullscreen: false,
}
const FULL = { ...WINDOW, isFullscreen: true }

test('a game keeps its mode while it loads and while it replaces its window, but not after its end', () => {
  const mode = new GameMode(STREAM)
  assert.ok(mode.isKept([], MODE, STREAM, 0))
  assert.ok(mode.isKept([], MODE, STREAM, 60_000))
  assert.ok(mode.isKept([FULL], MODE, STREAM, 61_000))
  assert.ok(mode.isKept([], MODE, STREAM, 62_000))
  assert.ok(mode.isKept([FULL], MODE, STREAM, 64_000))
  assert.ok(mode.isKept([], MODE, STREAM, 70_000) && mode.isWaiting)
  assert.ok(!mode.isKept([], MODE, STREAM, 73_000) && !mode.isWaiting)
})

test("a size that the runner has set is no game's mode", () => {
  const mode = new GameMode(STREAM)
  mode.onResized(size(1366, 768))
  assert.ok(!mode.isKept([WINDOW], size(1366, 768), STREAM, 0))
})

test("the stream's size is a game's mode only in full screen, so that a large window can grow the desktop again", () => {
  const mode = new GameMode(STREAM)
  mode.onResized(size(1920, 1080))
  assert.ok(mode.isKept([FULL], STREAM, STREAM, 0))
  assert.ok(!mode.isKept([WINDOW], STREAM, STREAM, 1))
})

test('a new size of the stream ends a mode, unless the game is in full screen', () => {
  const mode = new GameMode(STREAM)
  assert.ok(mode.isKept([FULL], MODE, size(720, 1280), 0))
  assert.ok(mode.isKept([WINDOW], MODE, size(720, 1280), 1))
  assert.ok(!mode.isKept([WINDOW], MODE, STREAM, 2))
})

test('a game gets each usual mode and that of the stream, but no absurd one', () => {
  assert.ok(USUAL_MODES.every((one) => isPlausibleMode(one, size(640, 360))))
  assert.ok(isPlausibleMode(size(3840, 2160), size(3840, 2160)))
  for (const one of [size(0, 0), size(7680, 4320)]) assert.ok(!isPlausibleMode(one, STREAM))
})
