// SPDX-License-Identifier: Apache-2.0
// Decides how a game's windows fill the stream: how large the desktop must be, which windows are resized, moved or
// restored, and which part of the desktop is shown (ADR 17). Pure.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import type { Viewport } from '../../addon/options.ts'

/** Smaller windows are helpers that toolkits hide, and are left alone. */
const MIN_WINDOW_PX = 16
/** Limits the zoom for tiny windows. */
const MIN_VIEWPORT_PX = 160
/** A smaller zoom is not worth the CPU time and the blur of scaling. */
const MIN_ZOOM = 1.05
/** A popup at the origin and at least this large is the full-screen window of an old game. */
export const SMALLEST_MODE: Resolution = { widthPx: 320, heightPx: 200 }

export interface Rect extends Resolution {
  x: number
  y: number
}

/** A top-level X11 window that is shown or minimized. */
export interface DesktopWindow {
  id: number
  /** The same for all windows of one connection to the display. */
  client: number
  /** The names in WM_CLASS. */
  classNames: readonly string[]
  /** `dialog` includes splash screens and tool windows; a `popup` bypasses the window manager, as menus do. */
  role: 'main' | 'dialog' | 'popup'
  rect: Rect
  /** The sizes that it accepts; equal for a fixed window. */
  min: Resolution
  max: Resolution
  isMinimized: boolean
  isMaximized: boolean
  isFullscreen: boolean
}

export type WindowAction =
  { kind: 'unmaximize' | 'restore'; window: number } | { kind: 'move' | 'resize'; window: number; rect: Rect }

/** The size that each window needs, for those that do not fit into the stream's size. */
export type Oversized = ReadonlyMap<number, Resolution>

/**
 * Finds the windows that do not fit into `size`.
 * @param before the previous result
 */
export function findOversized(windows: readonly DesktopWindow[], size: Resolution, before: Oversized): Oversized {
  const needs = windows.flatMap(({ id, role, min, rect, isFullscreen }): [number, Resolution][] => {
    if (role === 'popup') return []
    if (!isFullscreen) return [[id, min]]
    // Wine marks a window as full screen once the desktop has grown to its size. It still cannot shrink.
    const known = before.get(id)
    return known?.widthPx === rect.widthPx && known.heightPx === rect.heightPx ? [[id, known]] : []
  })
  return new Map(needs.filter(([, need]) => !fitsInto(need, size)))
}

/** The stream's size, enlarged in its own shape until all oversized windows fit, but not beyond `largest`. */
export function desktopSize(size: Resolution, oversized: Oversized, largest: Resolution): Resolution {
  const factors = [...oversized.values()].flatMap((need) => [
    need.widthPx / size.widthPx,
    need.heightPx / size.heightPx,
  ])
  const factor = Math.max(1, ...factors)
  const side = (key: keyof Resolution): number => Math.min(largest[key], evenUp(Math.round(size[key] * factor)))
  return { widthPx: side('widthPx'), heightPx: side('heightPx') }
}

/** What is to be asked of the window manager, so that every window is whole and resizable ones fill the desktop. */
export function fitWindows(windows: readonly DesktopWindow[], desktop: Resolution): WindowAction[] {
  return shownOf(windows)
    .filter(({ role, isFullscreen }) => role !== 'popup' && !isFullscreen)
    .flatMap((window) => fitWindow(window, desktop))
}

/** A window is resized, not maximized: SDL draws at the wrong size if a game's own resize request is refused. */
function fitWindow(window: DesktopWindow, desktop: Resolution): WindowAction[] {
  const { id, role, rect, min, max, isMaximized } = window
  if (isMaximized) return fitsInto(desktop, max) ? [] : [{ kind: 'unmaximize', window: id }]
  const side = (key: keyof Resolution): number =>
    Math.max(min[key], Math.min(desktop[key], role === 'main' ? max[key] : rect[key]))
  const [widthPx, heightPx] = [side('widthPx'), side('heightPx')]
  const [x, y] = [Math.floor((desktop.widthPx - widthPx) / 2), Math.floor((desktop.heightPx - heightPx) / 2)]
  const centred = { x, y, widthPx, heightPx }
  if (widthPx !== rect.widthPx || heightPx !== rect.heightPx) return [{ kind: 'resize', window: id, rect: centred }]
  const isWhole = isDeepStrictEqual(clip(rect, desktop), rect)
  // A large main window gets no viewport that would centre it.
  const mayStay = isWhole && (role !== 'main' || gainsByZoom(rect, desktop))
  return mayStay || isDeepStrictEqual(centred, rect) ? [] : [{ kind: 'move', window: id, rect: centred }]
}

/** The newest minimized window, if no other one is shown. */
export function lastMinimized<T extends { isMinimized: boolean }>(windows: readonly T[]): T | undefined {
  return windows.every(({ isMinimized }) => isMinimized) ? windows.at(-1) : undefined
}

/** The windows that a player would see if all were restored. */
export function withoutHelpers<T extends { rect: Rect }>(windows: readonly T[]): T[] {
  return windows.filter(({ rect }) => Math.min(rect.widthPx, rect.heightPx) >= MIN_WINDOW_PX)
}

/**
 * The part of the desktop to stream: the topmost main window, the other windows of its program and all that lie above it.
 * Null = the whole desktop, which is also shown for a dialog alone.
 */
export function viewportOf(windows: readonly DesktopWindow[], desktop: Resolution): Viewport | null {
  const shown = shownOf(windows)
  const top = shown.findLastIndex(({ role }) => role === 'main')
  if (top < 0) return null
  const included = shown.filter(({ client }, i) => i > top || client === shown[top]?.client)
  // Xwayland scales a full-screen window of a lower resolution itself, and reports its unscaled size.
  if (included.some((window) => coversScreen(window))) return null
  const rects = included.map(({ rect }) => clip(rect, desktop)).filter((rect) => rect.widthPx > 0 && rect.heightPx > 0)
  if (rects.length === 0) return null
  const [x, widthPx] = span(rects, 'x', 'widthPx', desktop)
  const [y, heightPx] = span(rects, 'y', 'heightPx', desktop)
  return gainsByZoom({ widthPx, heightPx }, desktop) ? { x, y, widthPx, heightPx, desktop } : null
}

export function fitsInto(inner: Resolution, outer: Resolution): boolean {
  return inner.widthPx <= outer.widthPx && inner.heightPx <= outer.heightPx
}

function gainsByZoom({ widthPx, heightPx }: Resolution, desktop: Resolution): boolean {
  return Math.min(desktop.widthPx / widthPx, desktop.heightPx / heightPx) >= MIN_ZOOM
}

function shownOf(windows: readonly DesktopWindow[]): DesktopWindow[] {
  return withoutHelpers(windows).filter(({ isMinimized }) => !isMinimized)
}

function coversScreen({ role, rect, isFullscreen }: DesktopWindow): boolean {
  return isFullscreen || (role === 'popup' && rect.x === 0 && rect.y === 0 && fitsInto(SMALLEST_MODE, rect))
}

/** Start and length of the range on one axis that holds all rectangles. The length is even, as 4:2:0 video needs it. */
function span(rects: readonly Rect[], at: 'x' | 'y', side: keyof Resolution, desktop: Resolution): [number, number] {
  const start = Math.min(...rects.map((rect) => rect[at]))
  const used = Math.max(...rects.map((rect) => rect[at] + rect[side])) - start
  const length = Math.min(desktop[side], evenUp(Math.max(used, MIN_VIEWPORT_PX)))
  return [Math.max(0, Math.min(desktop[side] - length, start - Math.floor((length - used) / 2))), length]
}

function clip(rect: Rect, desktop: Resolution): Rect {
  const [x, y] = [Math.max(0, rect.x), Math.max(0, rect.y)]
  const widthPx = Math.min(rect.x + rect.widthPx, desktop.widthPx) - x
  return { x, y, widthPx, heightPx: Math.min(rect.y + rect.heightPx, desktop.heightPx) - y }
}

function evenUp(value: number): number {
  return value + (value % 2)
}
