// SPDX-License-Identifier: Apache-2.0
// The supervisor's questions to an X display: whether it responds, which windows it has and whose they are (X-Resource
// 1.2). It also asks windows to close.

import { withoutHelpers } from './window-layout.ts'
import { OPCODE, shorts, words, X11Connection } from './x11-connection.ts'
import { listTopLevels, sendClientMessage } from './x11-windows.ts'
import type { TopLevel } from './x11-windows.ts'

/** X-Resource: QueryClientIds, and the mask that asks for pids. */
const CLIENT_IDS = { minor: 4, pids: 2 } as const

/** A top-level window of a program, shown or minimized. */
export interface X11Window {
  id: number
  /** Whether it takes WM_DELETE_WINDOW (ICCCM 4.2.8.1). */
  closable: boolean
}

export interface X11Probe extends Disposable {
  /** Whether any top-level window can be seen; those of a window manager's own use lie outside of the screen. */
  hasWindow: () => Promise<boolean>
  /** As `hasWindow`, without the tiny windows that programs keep for their entry in the task bar. */
  hasUsableWindow: () => Promise<boolean>
  /** Whether the server has a picture of its screen: those inside a Wayland desktop have none. */
  canBeSeen: () => Promise<boolean>
  hasExtension: (name: string) => Promise<boolean>
  /** Pids of the programs that are connected to the display; undefined = the server cannot tell. */
  clients: () => Promise<number[] | undefined>
  windows: () => Promise<X11Window[]>
  /** Pid of the program that owns a window, as the server sees it. It means nothing where `clients` cannot tell. */
  ownerOf: (window: number) => Promise<number | undefined>
  /** Does what the close button of a window's frame does. */
  askToClose: (window: number) => Promise<void>
}

/** Connects as `X11Connection.open` does. */
export async function probeDisplay(display: string, authority?: Uint8Array): Promise<X11Probe> {
  const x11 = await X11Connection.open(display, authority)
  return {
    hasWindow: async () => (await listTopLevels(x11)).some((window) => isVisible(window)),
    hasUsableWindow: async () => withoutHelpers((await listTopLevels(x11)).filter(isVisible)).length > 0,
    canBeSeen: async () => await hasImage(x11),
    hasExtension: async (name) => (await x11.extension(name)) !== undefined,
    clients: async () => {
      const pids = await clientPids(x11, 0)
      // A server in another container, or on another machine, does not know us.
      return pids.includes(process.pid) ? pids : undefined
    },
    windows: async () => await listWindows(x11),
    ownerOf: async (window) => (await clientPids(x11, window))[0],
    askToClose: async (window) => {
      await sendClientMessage(x11, 'owner', {
        window,
        type: 'WM_PROTOCOLS',
        data: [await x11.atom('WM_DELETE_WINDOW')],
      })
      await x11.sync()
    },
    [Symbol.dispose]: () => x11[Symbol.dispose](),
  }
}

function isVisible({ isViewable, rect }: TopLevel): boolean {
  return isViewable && rect.x + rect.widthPx > 0 && rect.y + rect.heightPx > 0
}

/** The managed windows, and other visible ones: there is no window manager, or the game bypasses it. */
async function listWindows(x11: X11Connection): Promise<X11Window[]> {
  const deleteWindow = await x11.atom('WM_DELETE_WINDOW')
  const windows = (await listTopLevels(x11)).filter((window) => window.isManaged || isVisible(window))
  return await Promise.all(
    windows.map(async ({ id }) => ({ id, closable: (await x11.property(id, 'WM_PROTOCOLS')).includes(deleteWindow) })),
  )
}

async function hasImage(x11: X11Connection): Promise<boolean> {
  // One pixel at 0, 0 with all its planes, as ZPixmap (2).
  return (await x11.request([OPCODE.getImage, 2], words(x11.root), shorts(0, 0, 1, 1), words(0xffffffff))) !== undefined
}

/** Pid of the client that owns `resource`; those of all clients for 0. */
async function clientPids(x11: X11Connection, resource: number): Promise<number[]> {
  const opcode = await x11.extension('X-Resource')
  if (opcode === undefined) return []
  // One specification.
  const reply = await x11.request([opcode, CLIENT_IDS.minor], words(1, resource, CLIENT_IDS.pids))
  if (reply === undefined) return []
  const pids: number[] = []
  // Each id: client, mask, length in bytes, value.
  for (let at = 32; at + 16 <= reply.length; at += 12 + reply.readUInt32LE(at + 8)) {
    pids.push(reply.readUInt32LE(at + 12))
  }
  return pids
}
