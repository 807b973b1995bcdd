// SPDX-License-Identifier: Apache-2.0
// Connections whose first bytes are nearly those of TLS, HTTP or another relay: the port tells them apart.

import { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { MESH_PROTOCOLS } from '@nestri/protocol'
import { mutate } from './mutate.ts'
import { open, requestOf } from './requests.ts'
import type { Scene } from './scene.ts'
import { shareOut } from './tally.ts'
import type { Work } from './tally.ts'

const CLIENTS = 16
const ADDRESSES = 250
/** Who began something that the relay waits to hear more of has no answer. */
const TIMEOUT_MS = 100
const TLS_HANDSHAKE = 0x16
const MULTISTREAM = 0x13

export async function fuzzFirstBytes({ relay: { port } }: Scene, work: Work): Promise<void> {
  const lines = ['/multistream/1.0.0', MESH_PROTOCOLS.member].map(
    (line) => `${String.fromCharCode(line.length + 1)}${line}\n`,
  )
  const seeds = [
    await clientHello(),
    Buffer.from(lines.join('')),
    Buffer.from(lines[0] ?? ''),
    requestOf('GET /health'),
    requestOf('GET /api/rooms'),
  ]
  await shareOut(work, CLIENTS, async ({ random, tally, count }) => {
    const client = Math.floor(random.between(0, ADDRESSES))
    const first = await firstAnswer({ port, client, isSecure: false }, mutate(random, random.pick(seeds), seeds))
    tally.heard(first)
    count(first !== 'nothing' && first !== 'refusal')
  })
}

type Answer = 'TLS' | 'multistream' | 'HTTP' | 'refusal' | 'nothing'

async function firstAnswer(endpoint: Parameters<typeof open>[0], bytes: Buffer): Promise<Answer> {
  const socket = open(endpoint)
  const answered = Promise.withResolvers<Answer>()
  socket.once('data', (chunk: Buffer) => answered.resolve(kindOf(chunk)))
  socket.once('close', () => answered.resolve('nothing'))
  socket.write(bytes)
  const timer = setTimeout(() => answered.resolve('nothing'), TIMEOUT_MS)
  try {
    return await answered.promise
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}

function kindOf(chunk: Buffer): Answer {
  if (chunk[0] === TLS_HANDSHAKE) return 'TLS'
  if (chunk[0] === MULTISTREAM) return 'multistream'
  return /^HTTP\/1\.1 [123]/.test(chunk.toString('latin1')) ? 'HTTP' : 'refusal'
}

/** What a client of TLS says first. */
async function clientHello(): Promise<Buffer> {
  const said = Promise.withResolvers<Buffer>()
  const wire = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      said.resolve(chunk)
      done()
    },
  })
  const socket = connectTls({ socket: wire })
  socket.on('error', () => undefined)
  try {
    return await said.promise
  } finally {
    socket.destroy()
  }
}
