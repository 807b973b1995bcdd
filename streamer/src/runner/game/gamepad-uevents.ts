// SPDX-License-Identifier: Apache-2.0
// Announces gamepads to the udev monitors of games, which the preload library connects to this socket.

import { createServer } from 'node:net'
import type { Socket } from 'node:net'

/** `Record` in native/preload/monitors.cpp: the length of the message, then the message. */
const RECORD_BYTES = 1024
const LENGTH_BYTES = 4
/** A record without a message. It tells a new monitor that it will miss no event. */
const GREETING = Buffer.alloc(RECORD_BYTES)
/** `monitor_netlink_header` of libudev. */
const HEADER_BYTES = 40
const MAGIC = 0xfeedcafe

export interface Uevents extends Disposable {
  send: (action: 'add' | 'remove', properties: Readonly<Record<string, string>>) => void
}

/** Listens at `path`, without keeping the process alive. */
export function serveUevents(path: string, onError: (error: Error) => void): Uevents {
  const monitors = new Set<Socket>()
  let sequence = 0
  const server = createServer((monitor) => {
    monitors.add(monitor)
    // A game may end at any time, with events unread.
    monitor.on('error', () => undefined)
    monitor.on('close', () => monitors.delete(monitor))
    monitor.resume().unref().write(GREETING)
  })
  server.on('error', onError).listen(path).unref()
  return {
    send: (action, properties) => {
      const record = encodeRecord({ ACTION: action, SEQNUM: String(++sequence), ...properties })
      // Like the kernel, drop events for a monitor that does not read them.
      for (const monitor of monitors) if (monitor.writableLength === 0) monitor.write(record)
    },
    [Symbol.dispose]: () => {
      server.close()
      for (const monitor of monitors) monitor.destroy()
    },
  }
}

function encodeRecord(properties: Readonly<Record<string, string>>): Buffer {
  const record = Buffer.alloc(RECORD_BYTES)
  const message = record.subarray(LENGTH_BYTES)
  const text = Object.entries(properties).map(([name, value]) => `${name}=${value}\0`)
  const length = message.write(text.join(''), HEADER_BYTES)
  message.write('libudev')
  message.writeUInt32BE(MAGIC, 8)
  // Size of the header, offset and length of the properties. The hashes that follow serve only socket filters.
  for (const [index, value] of [HEADER_BYTES, HEADER_BYTES, length].entries()) {
    message.writeUInt32LE(value, 12 + 4 * index)
  }
  record.writeUInt32LE(HEADER_BYTES + length)
  return record
}
