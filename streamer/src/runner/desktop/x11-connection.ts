// SPDX-License-Identifier: Apache-2.0
// A connection to an X server: authentication, requests, replies and events of the core protocol (X11R7, chapter 8 and
// appendix B), little-endian.

import { createConnection } from 'node:net'
import type { NetConnectOpts, Socket } from 'node:net'
import { NestriError } from '@nestri/protocol'
import { DeadlineError, messageOf } from '@nestri/runtime'

/** A display that does not answer within this time counts as absent. */
const ANSWER_MS = 3_000
const COOKIE = 'MIT-MAGIC-COOKIE-1'
/** Packet types; all others are events. */
const [ERROR, REPLY] = [0, 1]

export const OPCODE = {
  changeWindowAttributes: 2,
  getWindowAttributes: 3,
  mapWindow: 8,
  unmapWindow: 10,
  configureWindow: 12,
  getGeometry: 14,
  queryTree: 15,
  internAtom: 16,
  getProperty: 20,
  sendEvent: 25,
  grabServer: 36,
  ungrabServer: 37,
  queryPointer: 38,
  warpPointer: 41,
  getInputFocus: 43,
  getImage: 73,
  queryExtension: 98,
} as const

/** A core opcode, or a major opcode and the request's second byte. */
type Opcode = number | readonly [number, number]

export class X11Connection implements Disposable {
  /** The root window of the first screen. */
  readonly root: number
  /** The bits of a resource id that differ within one client. */
  readonly idMask: number
  /** Called with the 32 bytes of each event. */
  onEvent: (event: Buffer) => void = () => undefined
  readonly #socket: Socket
  readonly #waiting = new Map<number, PromiseWithResolvers<Buffer | undefined>>()
  readonly #atoms = new Map<string, number>()
  #sequence = 0
  #error: Error | undefined

  /**
   * Connects to `display`, e.g. `:1` or `host:0`.
   * @param authority content of the Xauthority file, if there is one
   * @throws {NestriError} ERR_CAPTURE with the server's own words
   */
  static async open(display: string, authority?: Uint8Array): Promise<X11Connection> {
    const refuse = (detail: string, cause?: unknown): NestriError =>
      new NestriError('ERR_CAPTURE', { source: `X display ${display}`, detail }, { cause })
    const address = addressOf(display)
    if (address === undefined) throw refuse('that is not a display name')
    const socket = createConnection(address)
    socket.setTimeout(ANSWER_MS, () => socket.destroy(new DeadlineError('no answer')))
    const input = new Input(socket)
    try {
      const setup = await setUp(socket, input, cookieOf(authority, address.number))
      socket.setTimeout(0)
      return new X11Connection(socket, input, setup)
    } catch (error) {
      socket.destroy()
      throw refuse(messageOf(error), error)
    }
  }

  private constructor(socket: Socket, input: Input, setup: Buffer) {
    const [vendorLength, formats] = [setup.readUInt16LE(16), setup.readUInt8(21)]
    this.root = setup.readUInt32LE(32 + 4 * Math.ceil(vendorLength / 4) + 8 * formats)
    this.idMask = setup.readUInt32LE(8)
    this.#socket = socket
    this.#read(input).catch((error: Error) => {
      this.#error = error
      for (const { reject } of this.#waiting.values()) reject(error)
    })
  }

  /** Sends a request that has no reply. Its errors are ignored. */
  send(opcode: Opcode, ...body: readonly Buffer[]): void {
    const [major, minor] = typeof opcode === 'number' ? [opcode, 0] : opcode
    const bytes = Buffer.concat([Buffer.of(major, minor, 0, 0), ...body])
    bytes.writeUInt16LE(bytes.length / 4, 2)
    this.#sequence = (this.#sequence + 1) & 0xffff
    this.#socket.write(bytes)
  }

  /** The reply to a request, or undefined if it is refused, e.g. because its window is gone. Rejects if the server is gone. */
  async request(opcode: Opcode, ...body: readonly Buffer[]): Promise<Buffer | undefined> {
    if (this.#error !== undefined) throw this.#error
    const reply = Promise.withResolvers<Buffer | undefined>()
    this.send(opcode, ...body)
    this.#waiting.set(this.#sequence, reply)
    return await reply.promise
  }

  /** Resolves when the server has carried out all earlier requests. */
  async sync(): Promise<void> {
    await this.request(OPCODE.getInputFocus)
  }

  async atom(name: string): Promise<number> {
    const atom = this.#atoms.get(name) ?? (await this.request(OPCODE.internAtom, nameOf(name)))?.readUInt32LE(8) ?? 0
    this.#atoms.set(name, atom)
    return atom
  }

  /** The major opcode of an extension, or undefined if the server lacks it. */
  async extension(name: string): Promise<number | undefined> {
    const extension = await this.request(OPCODE.queryExtension, nameOf(name))
    return extension?.[8] === 1 ? extension[9] : undefined
  }

  /** The first 4 KiB of a property; none if the window or the property is missing. */
  async propertyBytes(window: number, name: string): Promise<Buffer> {
    // Any type, from offset 0.
    const reply = await this.request(OPCODE.getProperty, words(window, await this.atom(name), 0, 0, 1024))
    return reply?.subarray(32, 32 + (reply.readUInt32LE(16) * reply.readUInt8(1)) / 8) ?? Buffer.alloc(0)
  }

  /** The same as 32-bit values. */
  async property(window: number, name: string): Promise<number[]> {
    const bytes = await this.propertyBytes(window, name)
    return Array.from({ length: Math.floor(bytes.length / 4) }, (_, i) => bytes.readUInt32LE(4 * i))
  }

  [Symbol.dispose](): void {
    this.#socket.destroy()
  }

  async #read(input: Input): Promise<never> {
    for (;;) {
      const packet = await input.take(32)
      if (packet[0] !== ERROR && packet[0] !== REPLY) {
        this.onEvent(packet)
        continue
      }
      const rest = packet[0] === REPLY ? await input.take(4 * packet.readUInt32LE(4)) : undefined
      const sequence = packet.readUInt16LE(2)
      this.#waiting.get(sequence)?.resolve(rest === undefined ? undefined : Buffer.concat([packet, rest]))
      this.#waiting.delete(sequence)
    }
  }
}

/** 32-bit values, signed or not. */
export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length)
  for (const [i, value] of values.entries()) bytes.writeUInt32LE(value >>> 0, 4 * i)
  return bytes
}

/** 16-bit values, signed or not. */
export function shorts(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(2 * values.length)
  for (const [i, value] of values.entries()) bytes.writeUInt16LE(value & 0xffff, 2 * i)
  return bytes
}

export function padded(bytes: Buffer): Buffer {
  return Buffer.concat([bytes, Buffer.alloc((4 - (bytes.length % 4)) % 4)])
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

/** Sends the connection setup and returns the server's description of itself. */
async function setUp(socket: Socket, input: Input, cookie: Uint8Array | undefined): Promise<Buffer> {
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
  return body
}

/** A name with its length before it. */
function nameOf(name: string): Buffer {
  return Buffer.concat([words(name.length), padded(Buffer.from(name))])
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
    socket.on('data', (chunk: Buffer) => {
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
