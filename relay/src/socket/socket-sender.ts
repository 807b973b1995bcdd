// SPDX-License-Identifier: Apache-2.0
// Decides which frames and audio packets one viewer's socket gets. A viewer who falls behind skips to a key frame.

import { encodeSocketMessage } from '@nestri/protocol'
import type { LinkReport } from '@nestri/protocol'
import { SendWindow } from './send-window.ts'

/** A frame or an audio packet, encoded once for all sockets. */
export interface SocketPacket {
  kind: 'key' | 'delta' | 'audio'
  bytes: Uint8Array
  /** A frame before this one was lost on its way to the relay. */
  followsLoss: boolean
}

/** The binary side of a viewer's WebSocket. */
export interface BinarySocket {
  sendBinary: (bytes: Uint8Array) => void
}

/** Every viewer of a rendition gets a key frame, so one viewer's requests become rarer while they keep coming. */
const KEY_REQUEST_GAP_MS = { first: 600, seated: 1_200, longest: 10_000 } as const

export class SocketSender {
  isSeated = false
  readonly #socket: BinarySocket
  readonly #requestKeyFrame: () => void
  readonly #now: () => number
  readonly #window = new SendWindow()
  #needsKey = true
  #requestedAtMs = -Infinity
  #requestGapMs = 0

  /** @param now monotonic Unix milliseconds */
  constructor(
    socket: BinarySocket,
    requestKeyFrame: () => void,
    now: () => number = () => performance.timeOrigin + performance.now(),
  ) {
    this.#socket = socket
    this.#requestKeyFrame = requestKeyFrame
    this.#now = now
  }

  /** The viewer can decode nothing until the next key frame. */
  skipToKey(): void {
    this.#needsKey = true
  }

  send({ kind, bytes, followsLoss }: SocketPacket): void {
    const nowMs = this.#now()
    const isOpen = this.#window.isOpen(nowMs)
    if (kind !== 'audio') this.#needsKey = !isOpen || (kind === 'delta' && (this.#needsKey || followsLoss))
    if (!isOpen) return
    if (kind === 'delta' && this.#needsKey) return this.#askForKey(nowMs)
    if (this.#window.add(bytes.length, kind, nowMs)) {
      this.#socket.sendBinary(encodeSocketMessage({ type: 'mark', sentAtMs: nowMs }))
    }
    this.#socket.sendBinary(bytes)
  }

  /** Takes a returned mark, and says what it shows about the connection. */
  onMark(sentAtMs: number): LinkReport | undefined {
    return this.#window.onMark(sentAtMs, this.#now())
  }

  #askForKey(nowMs: number): void {
    const { first, seated, longest } = KEY_REQUEST_GAP_MS
    const sinceMs = nowMs - this.#requestedAtMs
    if (sinceMs < this.#requestGapMs) return
    const gapMs = sinceMs > this.#requestGapMs + longest ? first : 2 * this.#requestGapMs
    this.#requestGapMs = Math.min(gapMs, this.isSeated ? seated : longest)
    this.#requestedAtMs = nowMs
    this.#requestKeyFrame()
  }
}
