// SPDX-License-Identifier: Apache-2.0
// Stands in for a machine on the network: accepts TCP on port 8000, and resolves every name to the address in argv.

import { createSocket } from 'node:dgram'
import { createServer } from 'node:net'

const address = (process.argv[2] ?? '').split('.').map(Number)
/** A pointer to the question's name, type A, class IN, a TTL of 60 s, and four bytes (RFC 1035, 4.1.3). */
const RECORD = Buffer.of(0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, ...address)
const dns = createSocket('udp4', (query, from) => {
  const answer = Buffer.concat([query, RECORD])
  answer.writeUInt16BE(0x8180, 2)
  answer.writeUInt16BE(1, 6)
  dns.send(answer, from.port, from.address)
}).bind(53, '127.0.0.53')
createServer((socket) => socket.destroy()).listen(8000, () => process.stdout.write('ready\n'))
