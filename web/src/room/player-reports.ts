// SPDX-License-Identifier: Apache-2.0
// Each player's connection and presses, for the list of players. This page reports its own only while somebody has that
// list open, and never says what was pressed. No DOM.

import type { InputEvent, PlayerReport, RelayToViewer, ViewerMessage } from '@nestri/protocol'
import type { Connection as MediaConnection } from './media/connection.ts'
import type { ViewerSample } from './stats/stats.ts'

/** Keeps the reports far below the relay's limit for messages. */
const PRESS_EVERY_MS = 200
const LIT_MS = 400
/** Pages report every second. */
const STALE_MS = 3_000
const HALF_TILT = 16_384

export type Connection = Pick<PlayerReport, 'rttMs' | 'lossPercent'>

export interface PlayerReportsOptions {
  send: (message: ViewerMessage) => void
  hasSeat: () => boolean
  measure: () => Promise<Connection>
  nowMs: () => number
  onChange: () => void
}

export class PlayerReports {
  readonly #options: PlayerReportsOptions
  readonly #reports = new Map<string, Connection & { atMs: number; pressedAtMs: number }>()
  #own: Connection = {}
  #isWanted = false
  #isWatching = false
  #pressedAtMs = -Infinity

  constructor(options: PlayerReportsOptions) {
    this.#options = options
  }

  watch(isOn: boolean): void {
    this.#isWatching = isOn
    if (isOn) this.#options.send({ type: 'seat-watch' })
    else this.#reports.clear()
  }

  /** Undefined for a player who reports nothing, such as a Moonlight app. */
  of(viewer: string): (Connection & { isPressing: boolean }) | undefined {
    const [report, nowMs] = [this.#reports.get(viewer), this.#options.nowMs()]
    if (report === undefined || nowMs - report.atMs > STALE_MS) return undefined
    return { ...report, isPressing: nowMs - report.pressedAtMs < LIT_MS }
  }

  onMessage(message: RelayToViewer): void {
    if (message.type === 'welcome') this.#isWanted = false
    if (message.type === 'player-report') this.#take(message)
    if (message.type !== 'room-stats') return
    this.#isWanted = message.wantsReports === true
    if (this.#isWatching) this.watch(true)
    if (this.#isWanted) void this.#measure()
  }

  onInput(event: InputEvent): void {
    if (!this.#isWanted || !isPress(event) || this.#options.nowMs() - this.#pressedAtMs < PRESS_EVERY_MS) return
    this.#pressedAtMs = this.#options.nowMs()
    this.#report(true)
  }

  #take(report: PlayerReport): void {
    const atMs = this.#options.nowMs()
    const pressedAtMs = report.isPressing ? atMs : (this.#reports.get(report.viewer)?.pressedAtMs ?? -Infinity)
    this.#reports.set(report.viewer, { ...report, atMs, pressedAtMs })
    this.#options.onChange()
  }

  async #measure(): Promise<void> {
    this.#own = await this.#options.measure().catch(() => ({}))
    this.#report(false)
  }

  #report(isPressing: boolean): void {
    if (this.#isWanted && this.#options.hasSeat()) this.#options.send({ type: 'seat-report', ...this.#own, isPressing })
  }
}

/** The round trip to the relay, which a page that is only a gamepad has too, and the loss of its video. */
export async function measureConnection(
  media: MediaConnection | undefined,
  sample: ViewerSample | undefined,
): Promise<Connection> {
  const lossPercent = sample?.lossPercent
  const rttMs = await media?.roundTripMs()
  return {
    ...(rttMs !== undefined && { rttMs: Math.round(rttMs) }),
    ...(lossPercent !== undefined && { lossPercent: Math.max(0, lossPercent) }),
  }
}

function isPress(event: InputEvent): boolean {
  if (event.type === 'key' || event.type === 'button') return event.pressed
  if (event.type !== 'pad') return false
  const isTilted = event.sticks.some((value) => Math.abs(value) > HALF_TILT)
  return event.buttons !== 0 || isTilted || event.triggers.some((value) => value > 127)
}
