// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Resolution } from '@nestri/protocol'
import { desktopSize, findOversized, fitWindows, lastMinimized, viewportOf } from './window-layout.ts'
import type { DesktopWindow, Rect } from './window-layout.ts'

function size(widthPx: number, heightPx: number): Resolution {
  return { widthPx, heightPx }
}

function rect(x: number, y: number, widthPx: number, heightPx: number): Rect {
  return { x, y, widthPx, heightPx }
}

const DESKTOP = size(1280, 720)
const LARGEST = size(2560, 1600)

function resizable(at: Rect, more: Partial<DesktopWindow> = {}): DesktopWindow {
  const states = { isMinimized: false, isMaximized: false, isFullscreen: false }
  const limits = { min: size(0, 0), max: size(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY) }
  return { id: 1, client: 1, classNames: [], role: 'main', rect: at, ...limits, ...states, ...more }
}

function fixed(at: Rect, more: Partial<DesktopWindow> = {}): DesktopWindow {
  return resizable(at, { min: size(at.widthPx, at.heightPx), max: size(at.widthPx, at.heightPx), ...more })
}

function desktopFor(...windows: readonly DesktopWindow[]): Resolution {
  return desktopSize(DESKTOP, findOversized(windows, DESKTOP, new Map()), LARGEST)
}

test("the desktop grows in the stream's shape for a window that cannot shrink, up to its limit", () => {
  assert.deepEqual(desktopFor(fixed(rect(0, 0, 1024, 768))), size(1366, 768))
  assert.deepEqual(desktopFor(resizable(rect(0, 0, 1920, 1080), { min: size(1600, 100) })), size(1600, 900))
  assert.deepEqual(desktopFor(resizable(rect(0, 0, 1920, 1080))), DESKTOP)
  assert.deepEqual(desktopFor(fixed(rect(0, 0, 640, 480))), DESKTOP)
  assert.deepEqual(desktopFor(fixed(rect(0, 0, 30_000, 30_000))), LARGEST)
})

test('a fixed window that becomes full screen at its own size keeps the desktop large', () => {
  const before = findOversized([fixed(rect(0, 0, 1920, 1080))], DESKTOP, new Map())
  assert.deepEqual(findOversized([resizable(rect(0, 0, 1920, 1080), { isFullscreen: true })], DESKTOP, before), before)
  assert.equal(findOversized([resizable(rect(0, 0, 2000, 1124), { isFullscreen: true })], DESKTOP, before).size, 0)
})

test('a resizable main window gets the size of the desktop, and a fixed one does not stay maximized', () => {
  assert.deepEqual(fitWindows([resizable(rect(0, -40, 1280, 800))], DESKTOP), [
    { kind: 'resize', window: 1, rect: rect(0, 0, 1280, 720) },
  ])
  assert.deepEqual(fitWindows([fixed(rect(0, 0, 640, 480), { isMaximized: true })], DESKTOP), [
    { kind: 'unmaximize', window: 1 },
  ])
})

test('a window that reaches beyond the desktop is centred, and shrunk if it allows that', () => {
  assert.deepEqual(fitWindows([fixed(rect(900, -24, 640, 480))], DESKTOP), [
    { kind: 'move', window: 1, rect: rect(320, 120, 640, 480) },
  ])
  assert.deepEqual(fitWindows([resizable(rect(0, 0, 400, 900), { role: 'dialog' })], DESKTOP), [
    { kind: 'resize', window: 1, rect: rect(440, 0, 400, 720) },
  ])
})

test('dialogs, menus, helpers, full-screen windows and fitted ones are left alone', () => {
  const small = rect(10, 10, 300, 200)
  const windows = [
    resizable(small, { role: 'dialog' }),
    resizable(rect(1200, 10, 300, 200), { role: 'popup' }),
    resizable(rect(-100, -100, 1, 1)),
    resizable(small, { isFullscreen: true }),
    resizable(small, { isMinimized: true }),
    resizable(rect(0, 0, 1280, 720), { isMaximized: true }),
    fixed(rect(0, 0, 1280, 720)),
  ]
  assert.deepEqual(fitWindows(windows, DESKTOP), [])
})

test('the viewport holds a small game with its menus, and hides the launcher behind it', () => {
  const launcher = resizable(rect(0, 0, 1280, 720), { client: 2, isMaximized: true })
  const game = fixed(rect(320, 120, 640, 480))
  const menu = resizable(rect(900, 500, 101, 150), { role: 'popup' })
  assert.deepEqual(viewportOf([launcher, game], DESKTOP), { ...game.rect, desktop: DESKTOP })
  assert.deepEqual(viewportOf([launcher, game, menu], DESKTOP), { ...rect(320, 120, 682, 530), desktop: DESKTOP })
  assert.equal(viewportOf([game, launcher], DESKTOP), null)
})

test("neither a dialog nor a game's second window is zoomed in", () => {
  const small = rect(500, 300, 300, 200)
  assert.equal(viewportOf([fixed(small, { role: 'dialog' })], DESKTOP), null)
  assert.equal(viewportOf([resizable(rect(0, 0, 1280, 720)), fixed(small, { id: 2 })], DESKTOP), null)
})

test('a window of the full height is centred and not scaled', () => {
  const game = fixed(rect(0, 0, 960, 720))
  assert.deepEqual(fitWindows([game], DESKTOP), [{ kind: 'move', window: 1, rect: rect(160, 0, 960, 720) }])
  assert.equal(viewportOf([game], DESKTOP), null)
})

test('a full-screen window has no viewport, whatever size it reports', () => {
  const mode = rect(0, 0, 640, 480)
  assert.equal(viewportOf([fixed(mode, { isFullscreen: true })], DESKTOP), null)
  assert.equal(viewportOf([fixed(mode), fixed(mode, { role: 'popup' })], DESKTOP), null)
})

test('the viewport of a tiny window has a minimum size and lies inside the desktop', () => {
  assert.deepEqual(viewportOf([fixed(rect(1250, 0, 30, 21))], DESKTOP), {
    ...rect(1120, 0, 160, 160),
    desktop: DESKTOP,
  })
})

test('a minimized window is restored only if no other one is shown', () => {
  const [first, second] = [{ isMinimized: true }, { isMinimized: true }]
  assert.equal(lastMinimized([first, second]), second)
  assert.equal(lastMinimized([first, { isMinimized: false }]), undefined)
  assert.equal(lastMinimized([]), undefined)
})
