// SPDX-License-Identifier: Apache-2.0
// A minimal Wayland client for the supervisor: lists and controls windows, sets the output size and places the pointer.
// Implements the wire protocol (Wayland, chapter 4), wlr-foreign-toplevel-management, wlr-output-management and
// wlr-virtual-pointer.

import { createConnection } from 'node:net'
import type { Socket } from 'node:net'
import { NestriError } from '@nestri/protocol'
import type { Resolution } from '@nestri/protocol'
import { messageOf, withDeadline } from '@nestri/runtime'

/** A compositor that does not answer within this time counts as absent. */
const ANSWER_MS = 3_000
/** The connection itself; ids that the compositor gives out begin far above ours. */
const DISPLAY = 1

export interface OutputMode {
  widthPx: number
  heightPx: number
  refreshHz: number
}

/** Requests of zwlr_foreign_toplevel_handle_v1. */
const WINDOW_REQUESTS = { maximize: 0, restore: 3, close: 5 } as const

/** A window of a Wayland or an X11 program. */
export interface WaylandWindow {
  /** Valid on this connection only. */
  id: number
  /** For X11 programs, one of the names in WM_CLASS. May be empty. */
  appId: string
  hasParent: boolean
  isMaximized: boolean
  isMinimized: boolean
  isFullscreen: boolean
}

export interface WaylandDesktop extends Disposable {
  /** Ids of the windows that are open, the oldest first. */
  windows: () => Promise<number[]>
  /** The same with their state. */
  windowStates: () => Promise<WaylandWindow[]>
  /** Does what the close button of a window's frame does. */
  askToClose: (window: number) => Promise<void>
  /** Called when a window opens, closes or changes its state. */
  onWindowChange: () => void
  /** Does what that button of a window's frame does. `restore` brings a minimized window back. */
  ask: (window: number, request: keyof typeof WINDOW_REQUESTS) => Promise<void>
  /** Moves the pointer to a pixel of an output of that size. */
  movePointer: (x: number, y: number, output: Resolution) => void
  /** Gives the output a size and a rate. Throws where the compositor refuses. */
  setMode: (mode: OutputMode) => Promise<void>
}

/**
 * Connects to the compositor that listens at `path`.
 * @param answerMs how long each of its answers is waited for
 * @throws {NestriError} ERR_CAPTURE
 */
export async function openWayland(path: string, answerMs: number = ANSWER_MS): Promise<WaylandDesktop> {
  const connection = new Connection(createConnection(path), answerMs)
  try {
    const globals = await connection.globals()
    const windows = watchWindows(connection, globals.get('zwlr_foreign_toplevel_manager_v1'), () =>
      desktop.onWindowChange(),
    )
    let pointer: number | undefined
    const desktop: WaylandDesktop = {
      windows: async () => (await desktop.windowStates()).map(({ id }) => id),
      askToClose: async (window) => await desktop.ask(window, 'close'),
      windowStates: async () => {
        await connection.roundtrip()
        return [...windows.values()].map((window) => ({ ...window }))
      },
      onWindowChange: () => undefined,
      ask: async (window, request) => {
        // A handle stays valid after its window is gone.
        connection.send(window, WINDOW_REQUESTS[request])
        await connection.roundtrip()
      },
      movePointer: (x, y, { widthPx, heightPx }) => {
        pointer ??= createPointer(connection, globals.get('zwlr_virtual_pointer_manager_v1'))
        // motion_absolute with the time 0, then frame.
        connection.send(pointer, 1, 0, x, y, widthPx, heightPx)
        connection.send(pointer, 4)
      },
      setMode: async (mode) => await setMode(connection, globals.get('zwlr_output_manager_v1'), mode),
      [Symbol.dispose]: () => connection.close(),
    }
    return desktop
  } catch (error) {
    connection.close()
    const values = { source: `Wayland display ${path}`, detail: messageOf(error) }
    throw new NestriError('ERR_CAPTURE', values, { cause: error })
  }
}

/** The open windows by id, kept up to date. */
function watchWindows(
  connection: Connection,
  manager: Global | undefined,
  onChange: () => void,
): Map<number, WaylandWindow> {
  const windows = new Map<number, WaylandWindow>()
  const onEvent = (window: WaylandWindow, { opcode, body }: Event): void => {
    // app_id (1), state (4), closed (6) and parent (7). Titles change too often to be reported.
    if (opcode === 1) window.appId = textAt(body, 0)
    else if (opcode === 4) Object.assign(window, statesOf(body))
    else if (opcode === 6) windows.delete(window.id)
    else if (opcode === 7) window.hasParent = body.readUInt32LE(0) !== 0
    else return
    onChange()
  }
  if (manager === undefined) return windows
  connection.bind(manager, 3, ({ opcode, body }) => {
    // The event `toplevel` introduces a window.
    if (opcode !== 0) return
    const id = body.readUInt32LE(0)
    const window = { id, appId: '', hasParent: false, isMaximized: false, isMinimized: false, isFullscreen: false }
    windows.set(id, window)
    connection.on(id, (event) => onEvent(window, event))
    onChange()
  })
  return windows
}

function statesOf(array: Buffer): Pick<WaylandWindow, 'isMaximized' | 'isMinimized' | 'isFullscreen'> {
  const states = Array.from({ length: array.readUInt32LE(0) / 4 }, (_, i) => array.readUInt32LE(4 + 4 * i))
  return { isMaximized: states.includes(0), isMinimized: states.includes(1), isFullscreen: states.includes(3) }
}

function createPointer(connection: Connection, manager: Global | undefined): number {
  if (manager === undefined) throw new Error('the compositor has no virtual pointer')
  const id = connection.bind(manager, 1, () => undefined)
  const pointer = connection.create()
  // create_virtual_pointer, on the default seat.
  connection.send(id, 0, 0, pointer)
  return pointer
}

async function setMode(connection: Connection, manager: Global | undefined, mode: OutputMode): Promise<void> {
  if (manager === undefined) throw new Error('the compositor does not let its outputs be set')
  let head = 0
  let serial = 0
  const id = connection.bind(manager, 1, ({ opcode, body }) => {
    if (opcode === 0) head = body.readUInt32LE(0)
    if (opcode === 1) serial = body.readUInt32LE(0)
  })
  await connection.roundtrip()
  if (head === 0) throw new Error('the compositor has no output')
  const answer = Promise.withResolvers<number>()
  // create_configuration, enable_head, set_custom_mode (in mHz), apply; answers: succeeded, failed, cancelled.
  const configuration = connection.create(({ opcode }) => answer.resolve(opcode))
  connection.send(id, 0, configuration, serial)
  const settings = connection.create()
  connection.send(configuration, 0, settings, head)
  connection.send(settings, 1, mode.widthPx, mode.heightPx, mode.refreshHz * 1000)
  connection.send(configuration, 2)
  const result = await connection.answer(answer.promise, 'the new size of the output')
  // destroy, stop: otherwise each later mode would be reported to every earlier binding.
  connection.send(configuration, 4)
  connection.send(id, 1)
  if (result !== 0) throw new Error(`the compositor refuses ${mode.widthPx}x${mode.heightPx} at ${mode.refreshHz} Hz`)
}

interface Global {
  name: number
  interface: string
  version: number
}

interface Event {
  opcode: number
  body: Buffer
}

type Handler = (event: Event) => void

class Connection {
  readonly #socket: Socket
  readonly #answerMs: number
  readonly #handlers = new Map<number, Handler>()
  readonly #closed: PromiseWithResolvers<never> = Promise.withResolvers()
  #bytes: Buffer = Buffer.alloc(0)
  #lastId = DISPLAY
  #registry = 0

  constructor(socket: Socket, answerMs: number) {
    this.#answerMs = answerMs
    this.#socket = socket
    this.#closed.promise.catch(() => undefined)
    socket.on('data', (chunk: Buffer) => this.#take(chunk))
    socket.on('error', (error) => this.#closed.reject(error))
    socket.on('close', () => this.#closed.reject(new Error('the compositor closed the connection')))
    this.on(DISPLAY, ({ opcode, body }) => {
      // error: object, code, words. The connection is of no use after it.
      if (opcode === 0) this.#closed.reject(new Error(textAt(body, 8)))
    })
  }

  close(): void {
    this.#socket.destroy()
  }

  /** A new object's id. */
  create(onEvent: Handler = () => undefined): number {
    this.#lastId += 1
    this.on(this.#lastId, onEvent)
    return this.#lastId
  }

  on(id: number, onEvent: Handler): void {
    this.#handlers.set(id, onEvent)
  }

  /** Sends a request whose arguments are numbers or texts. */
  send(id: number, opcode: number, ...parts: readonly (number | string)[]): void {
    const body = Buffer.concat(parts.map((part) => (typeof part === 'number' ? word(part) : text(part))))
    this.#socket.write(Buffer.concat([word(id), word(((8 + body.length) << 16) | opcode), body]))
  }

  /** What the compositor offers, by interface. */
  async globals(): Promise<Map<string, Global>> {
    const found = new Map<string, Global>()
    this.#registry = this.create(({ opcode, body }) => {
      if (opcode !== 0) return
      const name = textAt(body, 4)
      const version = body.readUInt32LE(8 + padded(body.readUInt32LE(4)))
      found.set(name, { name: body.readUInt32LE(0), interface: name, version })
    })
    this.send(DISPLAY, 1, this.#registry)
    await this.roundtrip()
    return found
  }

  bind(global: Global, version: number, onEvent: Handler): number {
    const id = this.create(onEvent)
    this.send(this.#registry, 0, global.name, global.interface, Math.min(version, global.version), id)
    return id
  }

  /** Resolves when the compositor has done all that it was asked for, and told all that followed. */
  async roundtrip(): Promise<void> {
    const done = Promise.withResolvers<undefined>()
    const callback = this.create(() => done.resolve(undefined))
    this.send(DISPLAY, 0, callback)
    await this.answer(done.promise, 'the answer of the compositor')
  }

  /** Waits for what an event resolves, unless the connection ends or the time is over. */
  async answer<T>(event: Promise<T>, what: string): Promise<T> {
    return await withDeadline(Promise.race([event, this.#closed.promise]), this.#answerMs, what)
  }

  #take(chunk: Buffer): void {
    this.#bytes = Buffer.concat([this.#bytes, chunk])
    while (this.#bytes.length >= 8) {
      const size = this.#bytes.readUInt16LE(6)
      if (this.#bytes.length < size) return
      const event = { opcode: this.#bytes.readUInt16LE(4), body: this.#bytes.subarray(8, size) }
      const handler = this.#handlers.get(this.#bytes.readUInt32LE(0))
      this.#bytes = this.#bytes.subarray(size)
      handler?.(event)
    }
  }
}

function word(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32LE(value >>> 0)
  return bytes
}

function padded(length: number): number {
  return Math.ceil(length / 4) * 4
}

/** A text with its length, a zero at its end, and padding. */
function text(value: string): Buffer {
  const length = Buffer.byteLength(value) + 1
  return Buffer.concat([word(length), Buffer.from(value), Buffer.alloc(padded(length) - length + 1)])
}

function textAt(body: Buffer, at: number): string {
  return body.toString('utf8', at + 4, at + 3 + body.readUInt32LE(at))
}
