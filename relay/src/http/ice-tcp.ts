// SPDX-License-Identifier: Apache-2.0
// Passes a media connection that came to the page's port on to its media worker (docs/adr/0020-one-tcp-port.md).

import { connect } from 'node:net'
import type { Socket } from 'node:net'

/** Where the worker listens that has a transport with this ICE user name. */
export type FindWorker = (usernameFragment: string) => { host: string; port: number } | undefined

const FIRST_FRAME_MS = 5_000
/** RFC 4571 puts the length before each packet. */
const LENGTH_BYTES = 2
const STUN_HEADER_BYTES = 20
const USERNAME = 0x0006

/** Only somebody who has an offer knows a user name, so a stranger's connection never reaches a worker. */
export function forwardIceTcp(client: Socket, findWorker: FindWorker): void {
  const timer = setTimeout(() => client.destroy(), FIRST_FRAME_MS)
  client.on('error', () => undefined).once('close', () => clearTimeout(timer))
  let received = Buffer.alloc(0)
  const onData = (data: Buffer): void => {
    received = Buffer.concat([received, data])
    const end = received.length < LENGTH_BYTES ? Infinity : LENGTH_BYTES + received.readUInt16BE()
    if (received.length < end) return
    client.off('data', onData)
    clearTimeout(timer)
    const target = findWorker(usernameOf(received.subarray(LENGTH_BYTES, end)))
    if (target === undefined) return void client.destroy()
    const worker = connect({ ...target, noDelay: true })
    worker.on('error', () => undefined).once('close', () => client.destroy())
    client.once('close', () => worker.destroy())
    worker.write(received)
    client.pipe(worker).pipe(client)
  }
  client.on('data', onData)
}

/** Our half of a binding request's USERNAME (RFC 8445 §7.2.2); empty if it has none. Pure. */
export function usernameOf(stun: Buffer): string {
  for (let at = STUN_HEADER_BYTES; at + 4 <= stun.length;) {
    const length = stun.readUInt16BE(at + 2)
    if (stun.readUInt16BE(at) === USERNAME) return stun.toString('latin1', at + 4, at + 4 + length).split(':')[0] ?? ''
    at += 4 + Math.ceil(length / 4) * 4
  }
  return ''
}
