// SPDX-License-Identifier: Apache-2.0
// A minimal X11 client for the supervisor: checks that a display responds, lists windows and their processes, and asks
// windows to close. Implements the core protocol (X11R7, chapter 8 and appendix B) and X-Resource 1.2, little-endian,
// on its own socket.

import { createConnection } from 'node:net'
import type { NetConnectOpts, Socket } from 'node:net'
import { NestriError } from '@nestri/protocol'
import { DeadlineError, messageOf } from '@nestri/runtime'

/** A display that does not answer within this time counts as absent. */
const ANSWER_MS = 3_000
const VIEWABLE = 2
const OPCODE = {
  getWindowAttributes: 3,
  getGeometry: 14,
  queryTree: 15,
  internAtom: 16,
  getProperty: 20,
  sendEvent: 25,
  getInputFocus: 43,
  getImage: 73,
  queryExtension: 98,
} as const
/** X-Resource: QueryClientIds, and the mask that asks for pids. */
const CLIENT_IDS = { minor: 4, pids: 2 } as const

/** Event code of ClientMessage. */
const CLIENT_MESSAGE = 33
/** Window managers nest a program's window in their frames, at most this deep. */
const MAX_FRAME_DEPTH = 3

/** A top-level window of a program, shown or minimized. */
export interface X11Window {
  id: number
  /** Whether it takes WM_DELETE_WINDOW (ICCCM 4.2.8.1). */
  closable: boolean
}

export interface X11Probe extends Disposable {
  /** Whether any top-level window can be seen; those of a window manager's own use lie outside of the screen. */
  hasWindow: () => Promise<boolean>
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

/**
 * Connects to `display`, e.g. `:1` or `host:0`.
 * @param authority content of the Xauthority file, where there is one
 * @throws {NestriError} ERR_CAPTURE with the server's own words
 */
export async function probeDisplay(display: string, authority?: Uint8Array): Promise<X11Probe> {
  const refuse = (detail: string, cause?: unknown): NestriError =>
    new NestriError('ERR_CAPTURE', { source: `X display ${display}`, detail }, { cause })
  const address = addressOf(display)
  if (address === undefined) throw refuse('that is not a display name')
  const socket = createConnection(address)
  socket.setTimeout(ANSWER_MS, () => socket.destroy(new DeadlineError('no answer')))
  const input = new Input(socket)
  try {
    const root = await setUp(socket, input, cookieOf(authority, address.number))
    socket.setTimeout(0)
    return {
      hasWindow: async () => await hasWindow(socket, input, root),
      canBeSeen: async () => await hasImage(socket, input, root),
      hasExtension: async (name) => (await queryExtension(socket, input, name)) !== undefined,
      clients: async () => {
        const pids = await clientPids(socket, input, 0)
        // A server in another container, or on another machine, does not know us.
        return pids.includes(process.pid) ? pids : undefined
      },
      windows: async () => await listWindows(socket, input, root),
      ownerOf: async (window) => (await clientPids(socket, input, window))[0],
      askToClose: async (window) => await askToClose(socket, input, window),
      [Symbol.dispose]: () => socket.destroy(),
    }
  } catch (error) {
    socket.destroy()
    throw refuse(messageOf(error), error)
  }
}

/** Where a display listens. Pure. */
export function addressOf(display: string): (NetConnectOpts & { number: string }) | undefined {
  const [, host = '', number] = /^(?:unix)?(?:([\w.-]+|\[[\da-fA-F:]+\]))?:(\d{1,5})(?:\.\d+)?$/.exec(display) ?? []
  if (number === undefined) return undefined
  if (host === '') return { path: `/tmp/.X11-unix/X${number}`, number }
  return { host: host.replace(/^\[|\]$/g, ''), port: 6000 + Number(number), number }
}

/** The first cookie of an Xauthority file that fits the display's number (Xau: family, address, number, name, data). */
export function cookieOf(authority: Uint8Array | undefined, number: string): Uint8Array | undefined {
  if (authority === undefined) return undefined
  const file = Buffer.from(authority)
  for (let at = 2; at < file.length; at += 2) {
    const fields: Buffer[] = []
    for (let i = 0; i < 4; i++) {
      if (at + 2 > file.length) return undefined
      const end = at + 2 + file.readUInt16BE(at)
      fields.push(file.subarray(at + 2, end))
      at = end
    }
    const [, of, name, data] = fields
    const fits = of?.length === 0 || of?.toString() === number
    if (fits && name?.toString() === COOKIE && data !== undefined) return data
  }
  return undefined
}

/** An Xauthority file with one cookie that fits any display. */
export function authorityFile(cookie: Uint8Array): Uint8Array {
  const field = (bytes: Uint8Array): Buffer => {
    const length = Buffer.alloc(2)
    length.writeUInt16BE(bytes.length)
    return Buffer.concat([length, bytes])
  }
  const anyFamily = Buffer.from([0xff, 0xff])
  const nothing = Buffer.alloc(0)
  return Buffer.concat([anyFamily, field(nothing), field(nothing), field(Buffer.from(COOKIE)), field(cookie)])
}

const COOKIE = 'MIT-MAGIC-COOKIE-1'

/** Sends the connection setup and returns the root window of the first screen. */
async function setUp(socket: Socket, input: Input, cookie: Uint8Array | undefined): Promise<number> {
  const name = Buffer.from(cookie === undefined ? '' : COOKIE)
  const data = Buffer.from(cookie ?? [])
  const header = Buffer.alloc(12)
  header.write('l')
  header.writeUInt16LE(11, 2)
  header.writeUInt16LE(name.length, 6)
  header.writeUInt16LE(data.length, 8)
  socket.write(Buffer.concat([header, padded(name), padded(data)]))
  const answer = await input.take(8)
  const body = await input.take(4 * answer.readUInt16LE(6))
  if (answer[0] !== 1) {
    const reason = body.subarray(0, answer[0] === 0 ? (answer[1] ?? 0) : body.length)
    throw new Error(reason.toString('latin1').replaceAll('\0', '').trim() || 'the server refuses this user')
  }
  const vendorLength = body.readUInt16LE(16)
  const formats = body[21] ?? 0
  return body.readUInt32LE(32 + 4 * Math.ceil(vendorLength / 4) + 8 * formats)
}

async function hasWindow(socket: Socket, input: Input, root: number): Promise<boolean> {
  for (const child of await childrenOf(socket, input, root)) {
    if (await isVisible(socket, input, child)) return true
  }
  return false
}

async function childrenOf(socket: Socket, input: Input, window: number): Promise<number[]> {
  const tree = await ask(socket, input, OPCODE.queryTree, window)
  return Array.from({ length: tree?.readUInt16LE(16) ?? 0 }, (_, i) => tree?.readUInt32LE(32 + 4 * i) ?? 0)
}

async function isVisible(socket: Socket, input: Input, window: number): Promise<boolean> {
  const attributes = await ask(socket, input, OPCODE.getWindowAttributes, window)
  if (attributes?.[26] !== VIEWABLE) return false
  const geometry = await ask(socket, input, OPCODE.getGeometry, window)
  return geometry !== undefined && reachesScreen(geometry)
}

/**
 * The windows that a window manager has marked with WM_STATE (ICCCM 4.1.3.1), and visible children of the root without such
 * a window inside: there is no manager, or the game bypasses it.
 */
async function listWindows(socket: Socket, input: Input, root: number): Promise<X11Window[]> {
  const state = await atomOf(socket, input, 'WM_STATE')
  const protocols = await atomOf(socket, input, 'WM_PROTOCOLS')
  const deleteWindow = await atomOf(socket, input, 'WM_DELETE_WINDOW')
  const managed = async (window: number, depth: number): Promise<number | undefined> => {
    // 0 is WithdrawnState.
    if (((await propertyOf(socket, input, window, state))[0] ?? 0) !== 0) return window
    for (const child of depth < MAX_FRAME_DEPTH ? await childrenOf(socket, input, window) : []) {
      const found = await managed(child, depth + 1)
      if (found !== undefined) return found
    }
    return undefined
  }
  const windows: X11Window[] = []
  for (const child of await childrenOf(socket, input, root)) {
    const id = (await managed(child, 0)) ?? ((await isVisible(socket, input, child)) ? child : undefined)
    if (id === undefined) continue
    windows.push({ id, closable: (await propertyOf(socket, input, id, protocols)).includes(deleteWindow) })
  }
  return windows
}

async function askToClose(socket: Socket, input: Input, window: number): Promise<void> {
  const protocols = await atomOf(socket, input, 'WM_PROTOCOLS')
  const deleteWindow = await atomOf(socket, input, 'WM_DELETE_WINDOW')
  // Format 32; the data are the protocol and CurrentTime. An empty event mask sends it to the window's owner.
  const event = words(CLIENT_MESSAGE | (32 << 8), window, protocols, deleteWindow, 0, 0, 0, 0)
  send(socket, [OPCODE.sendEvent, 0], Buffer.concat([words(window, 0), event]))
  // SendEvent has no reply. Where the window is gone, its error comes before the reply to this request.
  if ((await request(socket, input, [OPCODE.getInputFocus, 0], words())) === undefined) await nextReply(input)
}

async function atomOf(socket: Socket, input: Input, name: string): Promise<number> {
  return (await request(socket, input, [OPCODE.internAtom, 0], nameOf(name)))?.readUInt32LE(8) ?? 0
}

/** The first values of a property of format 32; none where the window or the property is missing. */
async function propertyOf(socket: Socket, input: Input, window: number, property: number): Promise<number[]> {
  // Any type, from offset 0, at most 32 values.
  const reply = await request(socket, input, [OPCODE.getProperty, 0], words(window, property, 0, 0, 32))
  if (reply?.[1] !== 32) return []
  return Array.from({ length: reply.readUInt32LE(16) }, (_, i) => reply.readUInt32LE(32 + 4 * i))
}

function reachesScreen(geometry: Buffer): boolean {
  const [x, y] = [geometry.readInt16LE(12), geometry.readInt16LE(14)]
  const [width, height] = [geometry.readUInt16LE(16), geometry.readUInt16LE(18)]
  return x + width > 0 && y + height > 0
}

async function hasImage(socket: Socket, input: Input, root: number): Promise<boolean> {
  // One pixel at 0, 0 with all its planes, as ZPixmap (2).
  const asked = Buffer.alloc(16)
  asked.writeUInt32LE(root)
  asked.writeUInt16LE(1, 8)
  asked.writeUInt16LE(1, 10)
  asked.writeUInt32LE(0xffffffff, 12)
  return (await request(socket, input, [OPCODE.getImage, 2], asked)) !== undefined
}

/** A name with its length before it. */
function nameOf(name: string): Buffer {
  const length = Buffer.alloc(4)
  length.writeUInt16LE(name.length)
  return Buffer.concat([length, padded(Buffer.from(name))])
}

/** The opcode of an extension, or undefined where the server lacks it. */
async function queryExtension(socket: Socket, input: Input, name: string): Promise<number | undefined> {
  const extension = await request(socket, input, [OPCODE.queryExtension, 0], nameOf(name))
  return extension?.[8] === 1 ? extension[9] : undefined
}

/** Pid of the client that owns `resource`; those of all clients for 0. */
async function clientPids(socket: Socket, input: Input, resource: number): Promise<number[]> {
  const opcode = await queryExtension(socket, input, 'X-Resource')
  if (opcode === undefined) return []
  // One specification.
  const asked = Buffer.alloc(12)
  asked.writeUInt32LE(1)
  asked.writeUInt32LE(resource, 4)
  asked.writeUInt32LE(CLIENT_IDS.pids, 8)
  const reply = await request(socket, input, [opcode, CLIENT_IDS.minor], asked)
  if (reply === undefined) return []
  const pids: number[] = []
  // Each id: client, mask, length in bytes, value.
  for (let at = 32; at + 16 <= reply.length; at += 12 + reply.readUInt32LE(at + 8)) {
    pids.push(reply.readUInt32LE(at + 12))
  }
  return pids
}

/** The reply to a request about a window, or undefined where the window is gone. */
async function ask(socket: Socket, input: Input, opcode: number, window: number): Promise<Buffer | undefined> {
  return await request(socket, input, [opcode, 0], words(window))
}

function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length)
  for (const [i, value] of values.entries()) bytes.writeUInt32LE(value, 4 * i)
  return bytes
}

function send(socket: Socket, [major, minor]: readonly [number, number], body: Buffer): void {
  const head = Buffer.from([major, minor, 0, 0])
  head.writeUInt16LE(1 + body.length / 4, 2)
  socket.write(Buffer.concat([head, body]))
}

/** The reply to a request, or undefined where it is refused. */
async function request(
  socket: Socket,
  input: Input,
  opcode: readonly [number, number],
  body: Buffer,
): Promise<Buffer | undefined> {
  send(socket, opcode, body)
  return await nextReply(input)
}

async function nextReply(input: Input): Promise<Buffer | undefined> {
  for (;;) {
    const answer = await input.take(32)
    if (answer[0] === 0) return undefined
    if (answer[0] === 1) return Buffer.concat([answer, await input.take(4 * answer.readUInt32LE(4))])
    // An event, e.g. of a changed keyboard map.
  }
}

function padded(bytes: Buffer): Buffer {
  return Buffer.concat([bytes, Buffer.alloc((4 - (bytes.length % 4)) % 4)])
}

/** Takes exact numbers of bytes out of a socket, one caller at a time. */
class Input {
  #bytes: Buffer = Buffer.alloc(0)
  #error: Error | undefined
  #wake: (() => void) | undefined

  constructor(socket: Socket) {
    const end = (error: Error): void => {
      this.#error ??= error
      this.#wake?.()
    }
    socket.on('data', (chunk) => {
      this.#bytes = Buffer.concat([this.#bytes, chunk])
      this.#wake?.()
    })
    socket.on('error', end)
    socket.on('close', () => end(new Error('the server closed the connection')))
  }

  async take(length: number): Promise<Buffer> {
    while (this.#bytes.length < length) {
      if (this.#error !== undefined) throw this.#error
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    const taken = this.#bytes.subarray(0, length)
    this.#bytes = this.#bytes.subarray(length)
    return taken
  }
}
