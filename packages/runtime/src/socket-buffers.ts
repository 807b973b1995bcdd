// SPDX-License-Identifier: Apache-2.0
// The size of media sockets' buffers, and whether the kernel grants it.

import { createSocket } from 'node:dgram'
import { once } from 'node:events'

/** A GPU's key frame has up to 1,000 packets, and one of 1080p to 50 viewers is about 5 MB. */
export const SOCKET_BUFFER_BYTES: number = 4 * 1024 * 1024

/**
 * A warning with the remedy if the kernel grants smaller buffers, which it does without an error.
 * It asks a socket, because containers may not see the sysctl.
 */
export async function socketBufferWarning(wantedBytes: number = SOCKET_BUFFER_BYTES): Promise<string | undefined> {
  await using socket = createSocket({ type: 'udp4', recvBufferSize: wantedBytes, sendBufferSize: wantedBytes })
  socket.bind(0, '127.0.0.1')
  await once(socket, 'listening')
  // Linux reports twice what it has granted.
  const grantedBytes = Math.min(socket.getRecvBufferSize(), socket.getSendBufferSize()) / 2
  if (grantedBytes >= wantedBytes) return undefined
  return (
    `the kernel limits socket buffers to ${Math.round(grantedBytes / 1024)} KiB, so video above about 20 Mbit/s may ` +
    `stutter; on the host, run: sudo sysctl -w net.core.rmem_max=${wantedBytes} net.core.wmem_max=${wantedBytes}`
  )
}
