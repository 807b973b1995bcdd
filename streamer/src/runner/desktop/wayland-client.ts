// SPDX-License-Identifier: Apache-2.0
// A minimal Wayland client for the supervisor: lists and closes windows, and sets the output size. Implements the wire
// protocol (Wayland, chapter 4), wlr-foreign-toplevel-management and wlr-output-management.

import { createConnection } from 'node:net'
import type { Socket } from 'node:net'
import { NestriError } from '@nestri/protocol'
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

export interface WaylandDesktop extends Disposable {
  /** Windows that are open, those of X11 programs included. Their ids are valid on this connection only. */
  windows: () => Promise<number[]>
  /** Does what the close button of a window's frame does. */
  askToClose: (window: number) => Promise<void>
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
    const shown = new Set<number>()
    const toplevels = globals.get('zwlr_foreign_toplevel_manager_v1')
    // The event `toplevel` (0) introduces a window, its event `closed` (6) ends it.
    if (toplevels !== undefined) {
      connection.bind(toplevels, 1, ({ opcode, body }) => {
        if (opcode !== 0) return
        const window = body.readUInt32LE(0)
        shown.add(window)
        connection.on(window, (event) => {
          if (event.opcode === 6) shown.delete(window)
        })
      })
    }
    return {
      windows: async () => {
        await connection.roundtrip()
        return [...shown]
      },
      askToClose: async (window) => {
        // The request `close` (5). A handle stays valid after its window is gone.
        connection.send(window, 5)
        await connection.roundtrip()
      },
      setMode: async (mode) => await setMode(connection, globals.get('zwlr_output_manager_v1'), mode),
      [Symbol.dispose]: () => connection.close(),
    }
  } catch (error) {
    connection.close()
    const values = { source: `Wayland display ${path}`, detail: messageOf(error) }
    throw new NestriError('ERR_CAPTURE', values, { cause: error })
  }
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
    socket.on('data', (chunk) => this.#take(chunk))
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
