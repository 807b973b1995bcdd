// SPDX-License-Identifier: Apache-2.0
// Run as a program with ADDRESS SECONDS FROM...: holds 1,000 slow connections to port 443, and sends wrong links as fast as
// eight clients can. It prints how many links were refused.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as wait } from 'node:timers/promises'
import { connect } from 'node:tls'
import { WebSocket } from 'ws'

const [host = '', seconds, ...sources] = process.argv.slice(2)
const endMs = Date.now() + Number(seconds) * 1_000
const counts = { refused: 0, open: 0, mostOpen: 0 }
/** A busy machine needs longer for a flood that is worth the name. */
const goesOn = (): boolean => Date.now() < endMs + (counts.refused < 1_000 ? 60_000 : 0)

async function dawdle(localAddress: string | undefined): Promise<void> {
  const socket = connect({ host, port: 443, rejectUnauthorized: false, ...{ localAddress } }).on(
    'error',
    () => undefined,
  )
  const isOpen = await once(socket, 'secureConnect').then(
    () => true,
    () => false,
  )
  if (isOpen) counts.mostOpen = Math.max(counts.mostOpen, ++counts.open)
  for (socket.resume().write('GET / HTTP/1.1\r\nx: '); !socket.destroyed && goesOn(); socket.write('x'))
    await wait(1_000)
  if (isOpen) counts.open--
  socket.destroy()
}

async function guess(): Promise<void> {
  const socket = new WebSocket(`wss://${host}/signal`, { rejectUnauthorized: false, localAddress: sources[0] })
  const hello = { type: 'hello', version: 1, room: 'room', token: randomBytes(16).toString('base64url') }
  socket.on('open', () => socket.send(JSON.stringify(hello))).on('error', () => undefined)
  socket.on('message', (data: Buffer) => (counts.refused += Number(data.includes('ERR_TOKEN_UNKNOWN'))))
  await new Promise((resolve) => socket.once('close', resolve))
}

async function repeat(work: () => Promise<void>): Promise<void> {
  while (goesOn()) await work()
}

await Promise.all([
  ...Array.from({ length: 1_000 }, async (_, i) => await repeat(async () => await dawdle(sources[i % sources.length]))),
  ...Array.from({ length: 8 }, async () => await repeat(guess)),
])
process.stdout.write(`${JSON.stringify(counts)}\n`)
