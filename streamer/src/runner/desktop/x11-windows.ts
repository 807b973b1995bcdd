// SPDX-License-Identifier: Apache-2.0
// Reads the top-level windows of an X display and asks its window manager to change them (ICCCM and EWMH).

import type { Resolution } from '@nestri/protocol'
import type { DesktopWindow, Rect, WindowAction } from './window-layout.ts'
import { OPCODE, shorts, words } from './x11-connection.ts'
import type { X11Connection } from './x11-connection.ts'

const VIEWABLE = 2
const INPUT_OUTPUT = 1
/** Window managers nest a program's window in their frames, at most this deep. */
const MAX_FRAME_DEPTH = 3
/** Values of WM_STATE. */
const [WITHDRAWN, ICONIC] = [0, 3]
const EVENT = { propertyNotify: 28, clientMessage: 33 } as const
const MASK = { structure: 1 << 17, substructure: 1 << 19, redirect: 1 << 20, property: 1 << 22 } as const
/** Flags of WM_NORMAL_HINTS. */
const HINT = { minSize: 1 << 4, maxSize: 1 << 5 } as const
/** EWMH's source of a request that is made on the user's behalf. */
const PAGER = 2
const REMOVE_STATE = 0
const MAXIMIZED = ['_NET_WM_STATE_MAXIMIZED_VERT', '_NET_WM_STATE_MAXIMIZED_HORZ']
/** Other properties, such as titles with a frame counter, do not affect the layout. */
const WATCHED = ['WM_STATE', 'WM_NORMAL_HINTS', 'WM_TRANSIENT_FOR', '_NET_WM_STATE', '_NET_WM_WINDOW_TYPE']

/** A child of the root window. */
export interface TopLevel {
  /** The program's window, which may be inside a frame. */
  id: number
  rect: Rect
  /** Whether a window manager has marked it with WM_STATE (ICCCM 4.1.3.1). */
  isManaged: boolean
  isMinimized: boolean
  isViewable: boolean
  /** False for windows that only take input. */
  hasPixels: boolean
  bypassesManager: boolean
}

/** From the bottom of the stack to its top. */
export async function listTopLevels(x11: X11Connection): Promise<TopLevel[]> {
  const children = await childrenOf(x11, x11.root)
  const windows = await Promise.all(children.map(async (child) => await readTopLevel(x11, child)))
  return windows.filter((window) => window !== undefined)
}

async function readTopLevel(x11: X11Connection, child: number): Promise<TopLevel | undefined> {
  const [attributes, rect, managed] = await Promise.all([
    x11.request(OPCODE.getWindowAttributes, words(child)),
    rectOf(x11, child),
    findManaged(x11, child, 0),
  ])
  if (attributes === undefined || rect === undefined) return undefined
  return {
    id: managed?.id ?? child,
    rect,
    isManaged: managed !== undefined,
    isMinimized: managed?.state === ICONIC,
    isViewable: attributes[26] === VIEWABLE,
    hasPixels: attributes.readUInt16LE(12) === INPUT_OUTPUT,
    bypassesManager: managed === undefined && attributes[27] === 1,
  }
}

async function findManaged(
  x11: X11Connection,
  id: number,
  depth: number,
): Promise<{ id: number; state: number } | undefined> {
  const [state = WITHDRAWN] = await x11.property(id, 'WM_STATE')
  if (state !== WITHDRAWN) return { id, state }
  const children = depth < MAX_FRAME_DEPTH ? await childrenOf(x11, id) : []
  const found = await Promise.all(children.map(async (child) => await findManaged(x11, child, depth + 1)))
  return found.find((one) => one !== undefined)
}

async function childrenOf(x11: X11Connection, window: number): Promise<number[]> {
  const tree = await x11.request(OPCODE.queryTree, words(window))
  return Array.from({ length: tree?.readUInt16LE(16) ?? 0 }, (_, i) => tree?.readUInt32LE(32 + 4 * i) ?? 0)
}

/** Relative to the window's parent; undefined if the window is gone. */
export async function rectOf(x11: X11Connection, window: number): Promise<Rect | undefined> {
  const reply = await x11.request(OPCODE.getGeometry, words(window))
  if (reply === undefined) return undefined
  const [x, y] = [reply.readInt16LE(12), reply.readInt16LE(14)]
  return { x, y, widthPx: reply.readUInt16LE(16), heightPx: reply.readUInt16LE(18) }
}

/** Calls `onChange` when the screen or a top-level window changes, or a property of a window that `readWindows` has seen. */
export async function watchWindows(x11: X11Connection, onChange: () => void): Promise<void> {
  const watched = await atomsOf(x11, WATCHED)
  x11.onEvent = (event) => {
    if (event[0] !== EVENT.propertyNotify || watched.includes(event.readUInt32LE(8))) onChange()
  }
  selectEvents(x11, x11.root, MASK.structure | MASK.substructure)
}

/** The windows that are shown or minimized, from the bottom of the stack to its top. */
export async function readWindows(x11: X11Connection): Promise<DesktopWindow[]> {
  const windows = (await listTopLevels(x11)).filter((one) => one.hasPixels && (one.isViewable || one.isMinimized))
  return await Promise.all(windows.map(async (window) => await readWindow(x11, window)))
}

async function readWindow(x11: X11Connection, window: TopLevel): Promise<DesktopWindow> {
  const { id, rect, isMinimized, bypassesManager } = window
  // Before the properties are read, so that no change is missed.
  selectEvents(x11, id, MASK.property)
  const [hints, states, [type], [parent = 0], names, [normal, fullscreen = 0, ...maximized]] = await Promise.all([
    x11.property(id, 'WM_NORMAL_HINTS'),
    x11.property(id, '_NET_WM_STATE'),
    x11.property(id, '_NET_WM_WINDOW_TYPE'),
    x11.property(id, 'WM_TRANSIENT_FOR'),
    x11.propertyBytes(id, 'WM_CLASS'),
    atomsOf(x11, ['_NET_WM_WINDOW_TYPE_NORMAL', '_NET_WM_STATE_FULLSCREEN', ...MAXIMIZED]),
  ])
  const isMain = parent === 0 && (type === undefined || type === normal)
  return {
    id,
    client: id & ~x11.idMask,
    classNames: names.toString().split('\0'),
    role: bypassesManager ? 'popup' : isMain ? 'main' : 'dialog',
    rect,
    min: hintedSize(hints, HINT.minSize, 5, 0),
    max: hintedSize(hints, HINT.maxSize, 7, Number.POSITIVE_INFINITY),
    isMinimized,
    isMaximized: maximized.every((atom) => states.includes(atom)),
    isFullscreen: states.includes(fullscreen),
  }
}

/** The size at `index` of WM_NORMAL_HINTS. A side that is not set, zero or negative is `fallback`. */
function hintedSize(hints: readonly number[], flag: number, index: number, fallback: number): Resolution {
  const side = (value = 0): number => (((hints[0] ?? 0) & flag) !== 0 && (value | 0) > 0 ? value : fallback)
  return { widthPx: side(hints[index]), heightPx: side(hints[index + 1]) }
}

/** Asks the window manager; nothing happens if the window is gone. */
export async function changeWindow(x11: X11Connection, action: WindowAction): Promise<void> {
  const { window } = action
  switch (action.kind) {
    case 'restore':
      return await sendClientMessage(x11, 'manager', { window, type: '_NET_ACTIVE_WINDOW', data: [PAGER] })
    case 'unmaximize': {
      const data = [REMOVE_STATE, ...(await atomsOf(x11, MAXIMIZED)), PAGER]
      return await sendClientMessage(x11, 'manager', { window, type: '_NET_WM_STATE', data })
    }
    case 'move':
    case 'resize': {
      const { x, y, widthPx, heightPx } = action.rect
      // The mask names the four values that follow.
      return x11.send(OPCODE.configureWindow, words(window, 0b1111, x, y, widthPx, heightPx))
    }
  }
}

/** Makes Xwayland give the compositor a new surface for the window. */
export function remapWindow(x11: X11Connection, window: number): void {
  x11.send(OPCODE.unmapWindow, words(window))
  x11.send(OPCODE.mapWindow, words(window))
}

/** Sends a ClientMessage of format 32 about a window, with up to five values. */
export async function sendClientMessage(
  x11: X11Connection,
  to: 'owner' | 'manager',
  { window, type, data }: { window: number; type: string; data: readonly number[] },
): Promise<void> {
  const values = Array.from({ length: 5 }, (_, i) => data[i] ?? 0)
  const event = words(EVENT.clientMessage | (32 << 8), window, await x11.atom(type), ...values)
  // An empty event mask sends it to the window's owner.
  x11.send(
    OPCODE.sendEvent,
    to === 'owner' ? words(window, 0) : words(x11.root, MASK.substructure | MASK.redirect),
    event,
  )
}

/** Where the server last saw the pointer, and whether it is over a window. */
export async function readPointer(x11: X11Connection): Promise<{ x: number; y: number; isOverWindow: boolean }> {
  const reply = (await x11.request(OPCODE.queryPointer, words(x11.root))) ?? Buffer.alloc(32)
  return { x: reply.readInt16LE(16), y: reply.readInt16LE(18), isOverWindow: reply.readUInt32LE(12) !== 0 }
}

/** Has no effect under a Wayland compositor. */
export function warpPointer(x11: X11Connection, x: number, y: number): void {
  x11.send(OPCODE.warpPointer, words(0, x11.root), shorts(0, 0, 0, 0, x, y))
}

function selectEvents(x11: X11Connection, window: number, mask: number): void {
  // 1 << 11 is the attribute event-mask.
  x11.send(OPCODE.changeWindowAttributes, words(window, 1 << 11, mask))
}

async function atomsOf(x11: X11Connection, names: readonly string[]): Promise<number[]> {
  return await Promise.all(names.map(async (name) => await x11.atom(name)))
}
