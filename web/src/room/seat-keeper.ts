// SPDX-License-Identifier: Apache-2.0
// Tracks the room's seats and sends this page's seat requests.

import { viewerName } from '@nestri/protocol'
import type { RelayToViewer, Role, StreamStats, ViewerMessage } from '@nestri/protocol'
import { type Borrower, seatOffer, type SeatOffer, type SeatRequest, type SeatView } from '@nestri/viewer'
import { type Roster, rosterOf } from './ui/players.ts'
import { SeatBar } from './ui/seat-bar.ts'
import type { Question } from './visit.ts'

export interface SeatKeeperOptions {
  send: (message: ViewerMessage) => void
  /** The person wants to play, in this seat. */
  onAsk: (seat: number) => void
  signal: AbortSignal
}

export class SeatKeeper {
  readonly bar: SeatBar
  /** The runner's last stats, which say what player each gamepad is. */
  stats: StreamStats | null = null
  /** Players without a seat, the next first. */
  waiting: readonly { viewer: string; name: string }[] = []
  /** The holder of a seat has declined this page's request. */
  onDeclined: (() => void) | undefined
  readonly #options: SeatKeeperOptions
  #view: SeatView = { viewer: undefined, role: undefined, seats: [], asks: [] }
  /** Seats are known only since the last welcome; until then the old ones may be wrong. */
  #isKnown = false
  #pausedBy: string | undefined
  #canDecline = false
  /** Requests that are only hidden, because a relay of 0.4.0 cannot decline them. */
  #declined: readonly string[] = []

  constructor(options: SeatKeeperOptions) {
    this.#options = options
    const { onAsk, signal } = options
    document.addEventListener('visibilitychange', () => this.#reportAway(), { signal })
    this.bar = new SeatBar(onAsk)
  }

  get viewer(): string | undefined {
    return this.#view.viewer
  }

  get role(): Role | undefined {
    return this.#view.role
  }

  get offer(): SeatOffer {
    return seatOffer(this.#view)
  }

  get roster(): Roster {
    return rosterOf(this.viewer, this.#view.seats, this.stats)
  }

  /** The requests for our seat. */
  get questions(): Question[] {
    return this.offer.requests
      .filter(({ viewer }) => !this.#declined.includes(viewer))
      .map((request) => ({
        title: `${request.name} wants to play`,
        text: '',
        answers: [
          { label: 'Hand over', onChoose: () => this.grant(request, false) },
          ...(request.canLend ? [{ label: 'Hand over with the keys', onChoose: () => this.grant(request, true) }] : []),
          { label: 'Not now', onChoose: () => this.#decline(request) },
        ],
      }))
  }

  /** Why this page cannot play at the moment, as a sentence. Otherwise it is empty. */
  get obstacle(): string {
    const { viewer, roster, offer } = this
    const pauser = roster.rows.find((row) => row.viewer === this.#pausedBy && row.viewer !== viewer)
    if (pauser !== undefined) return `${pauser.name} has paused the game.`
    if (roster.waits) return "You wait for a free player: others' gamepads are all players of this game."
    if (offer.asked) return 'You have asked to play, and wait for the answer.'
    const place = this.waiting.findIndex((one) => one.viewer === viewer) + 1
    if (place === 0) return ''
    return `All players are taken, so you wait for a turn. You are ${place === 1 ? 'next' : `number ${place}`}.`
  }

  get isKnown(): boolean {
    return this.#isKnown
  }

  /** The first seat that nobody has. */
  get free(): number | undefined {
    return this.#view.seats.find(({ holder }) => holder === null)?.seat
  }

  welcome(viewer: string, role: Role): void {
    this.#view = { ...this.#view, viewer, role }
  }

  update(message: Extract<RelayToViewer, { type: 'seats' }>): void {
    const { seats, asks, waiting = [], declined, pausedBy, canDecline = false } = message
    this.#pausedBy = pausedBy
    this.#canDecline = canDecline
    this.#declined = this.#declined.filter((viewer) => asks.some((ask) => ask.viewer === viewer))
    if (declined !== undefined && declined === this.viewer) this.onDeclined?.()
    this.#view = { ...this.#view, seats, asks }
    this.waiting = waiting.map(({ viewer, name }) => ({ viewer, name: name ?? viewerName(viewer) }))
    this.#isKnown = true
    this.#reportAway()
  }

  forget(): void {
    this.#isKnown = false
  }

  /** Asks for a seat where we may have one and have none. */
  take(seat: number | undefined): void {
    if (this.role !== 'player' || seat === undefined || this.offer.mine !== undefined) return
    this.#options.send({ type: 'seat-ask', seat })
  }

  /** Hands our seat to somebody who has asked or waits. */
  grant({ seat, viewer }: Pick<SeatRequest, 'seat' | 'viewer'>, lent: boolean): void {
    this.#options.send({ type: 'seat-grant', seat, to: viewer, ...(lent && { lent }) })
  }

  release(seat: number): void {
    this.#options.send({ type: 'seat-release', seat })
  }

  /** Lends keyboard and mouse, or takes them back. */
  toggleLoan({ seat, lent }: Borrower): void {
    this.#options.send({ type: 'seat-lend', seat, lent: !lent })
  }

  swap(seat: number, player: number): void {
    this.#options.send({ type: 'seat-swap', seat, player })
  }

  #decline({ seat, viewer }: SeatRequest): void {
    if (this.#canDecline) this.#options.send({ type: 'seat-decline', seat, to: viewer })
    else this.#declined = [...this.#declined, viewer]
  }

  /** Lets the game pause at once when a phone is locked. The relay would notice a frozen page only after 15 s. */
  #reportAway(): void {
    const own = this.#view.seats.find(({ holder }) => holder === this.viewer)
    if (!this.#isKnown || own === undefined) return
    const away = document.hidden && !document.pictureInPictureElement
    if (away !== (own.away === true)) this.#options.send({ type: 'seat-away', away })
  }
}
