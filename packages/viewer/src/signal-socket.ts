// SPDX-License-Identifier: Apache-2.0
// What signal-link.ts needs of a WebSocket, in a page and in a program.

import { parseMessage, type RelayToViewer, relayToViewer } from '@nestri/protocol'

/** As much of a WebSocket as is used. */
export interface SignalSocket {
  readonly readyState: number
  readonly bufferedAmount?: number
  onopen: (() => void) | null
  onmessage: ((event: { data: unknown }) => void) | null
  onclose: (() => void) | null
  send(data: string | Uint8Array<ArrayBuffer>): void
  close(code?: number): void
}

export function signalUrl(relay: string): string {
  return `${relay.replace(/^http/, 'ws').replace(/\/$/, '')}/signal`
}

/** Closes a socket and ignores its events. Without a `code` the relay takes it for a lost connection and keeps the seat. */
export function detach(socket: SignalSocket, code?: number): void {
  socket.onopen = null
  socket.onmessage = null
  socket.onclose = null
  socket.close(code)
}

/** The relay's text message, or undefined for anything else. */
export function parse(data: unknown): RelayToViewer | undefined {
  try {
    return typeof data === 'string' ? parseMessage(relayToViewer, data) : undefined
  } catch {
    // A newer relay may say things that this viewer does not know; they are no reason to stop playing.
    return undefined
  }
}
