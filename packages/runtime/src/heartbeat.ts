// SPDX-License-Identifier: Apache-2.0
// Ends a WebSocket whose peer has gone silent. TCP would take minutes to notice.

interface Pingable {
  ping: () => void
  terminate: () => void
  on: (event: 'pong' | 'message' | 'close', listener: () => void) => unknown
}

const MAX_SILENT_PERIODS = 3

export function keepAlive(socket: Pingable, periodMs: number): void {
  let silentPeriods = 0
  const timer = setInterval(() => (++silentPeriods > MAX_SILENT_PERIODS ? socket.terminate() : socket.ping()), periodMs)
  for (const event of ['pong', 'message'] as const) socket.on(event, () => (silentPeriods = 0))
  socket.on('close', () => clearInterval(timer))
}
