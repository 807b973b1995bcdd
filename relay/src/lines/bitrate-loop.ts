// SPDX-License-Identifier: Apache-2.0
// On a room's origin: sends the runner what the viewers of all relays need, and tells those relays what it encodes.

import { isDeepStrictEqual } from 'node:util'
import type { Demand, Need, RelayToRunner, Renditions } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import { DEFAULT_RANGE } from './bitrate-control.ts'
import type { BitrateRange } from './bitrate-control.ts'
import { isNewNeed, mergeDemands, planEncoders, withoutPauses } from './demand.ts'
import { ViewerLines } from './viewer-lines.ts'

export interface BitrateLoopOptions {
  log: Logger
  seats: { of: (viewer: string) => number | undefined; isTaken: (seat: number) => boolean }
  send: (message: Extract<RelayToRunner, { type: 'target-bitrate' | 'second-rendition' }>) => void
}

/** An edge relay's part in the loop. Disposing of it withdraws its demand. */
export interface EdgeDemand extends Disposable {
  set: (demand: Demand) => void
}

type OnRenditions = (renditions: Renditions) => void

const BEFORE_RUNNER: Renditions = {
  range: DEFAULT_RANGE,
  firstKbps: DEFAULT_RANGE.startKbps,
  hasSecond: false,
  secondKbps: 0,
  hasPlayersOnSecond: false,
}

export class BitrateLoop implements Disposable {
  /** Of the viewers on this relay. */
  readonly lines: ViewerLines
  readonly #options: BitrateLoopOptions
  readonly #edges = new Map<OnRenditions, Demand>()
  /** Undefined while the runner has no media connection. */
  #runner: { range: BitrateRange; offersSecond: boolean; hasSecond: boolean } | undefined
  #sent: { first?: Need; second?: Need | undefined } = {}
  /** Null while a new media connection leaves it open which size the runner has. */
  #sentSize: Demand['size'] | null

  constructor(options: BitrateLoopOptions) {
    const { log, seats } = options
    this.#options = options
    this.lines = new ViewerLines({ log, seatOf: (id) => seats.of(id), onDemand: (demand) => this.update(demand) })
  }

  /** What the first encoder is asked for; undefined before the first runner. */
  get targetKbps(): number | undefined {
    return this.#sent.first?.kbps
  }

  /** The runner has a new media connection: its first encoder is at `startKbps`, and its second is stopped. */
  start(range: BitrateRange, offersSecond: boolean): void {
    this.#runner = { range, offersSecond, hasSecond: offersSecond }
    this.#sent = planEncoders({}, { ...this.#runner, before: undefined, isFirstSeatHeld: false })
    if (this.#sentSize !== undefined) this.#sentSize = null
    this.update()
    this.lines.review()
  }

  /** Sends nothing until the next `start`: the next runner may be of a release without a second rendition. */
  stop(): void {
    this.#runner = undefined
  }

  /** The runner has given up its second rendition, or offers it again. */
  setSecondAvailable(available: boolean, reason: string | undefined): void {
    if (this.#runner?.offersSecond !== true || this.#runner.hasSecond === available) return
    if (!available) this.#options.log.warn({ reason }, 'no second rendition: the video follows the slowest player')
    this.#runner.hasSecond = available
    this.update()
    this.lines.review()
  }

  /** Calls `onRenditions` now and at each change. */
  addEdge(onRenditions: OnRenditions): EdgeDemand {
    this.#edges.set(onRenditions, {})
    onRenditions(this.lines.renditions ?? BEFORE_RUNNER)
    return {
      set: (demand) => {
        this.#edges.set(onRenditions, withoutPauses(demand))
        this.update(demand)
      },
      [Symbol.dispose]: () => {
        this.#edges.delete(onRenditions)
        this.update()
      },
    }
  }

  /**
   * Sends what has changed. Also to be called when a seat becomes free.
   * @param newest a demand that has just changed, with its pauses
   */
  update(newest: Demand = {}): void {
    if (this.#runner === undefined) return
    const { send, seats } = this.#options
    const { range, hasSecond } = this.#runner
    const demand = mergeDemands([newest, this.lines.demand, ...this.#edges.values()])
    const sent = this.#sent
    const room = { range, hasSecond, before: sent.first, isFirstSeatHeld: seats.isTaken(0) }
    const { first, second } = planEncoders(demand, room)
    this.#sent = { first, second }
    const { size } = demand
    if (isNewNeed(sent.first, first) || !isDeepStrictEqual(size, this.#sentSize)) {
      this.#sentSize = size
      send({
        type: 'target-bitrate',
        ...fieldsOf(first),
        reason: first.reason,
        ...(first.halved && { halved: true }),
        ...(size && { size }),
      })
    }
    if (isNewNeed(sent.second, second))
      send({ type: 'second-rendition', bitrateKbps: 0, ...(second && fieldsOf(second)) })
    const hasPlayersOnSecond = hasSecond && demand.players !== undefined
    const renditions = { range, firstKbps: first.kbps, hasSecond, secondKbps: second?.kbps ?? 0, hasPlayersOnSecond }
    if (isDeepStrictEqual(renditions, this.lines.renditions)) return
    this.lines.renditions = renditions
    for (const onRenditions of this.#edges.keys()) onRenditions(renditions)
  }

  [Symbol.dispose](): void {
    this.stop()
    this.lines[Symbol.dispose]()
  }
}

function fieldsOf({ kbps, pauseMs, pinned }: Need): { bitrateKbps: number; pauseMs?: number; pinned?: boolean } {
  return { bitrateKbps: kbps, ...(pauseMs > 0 && { pauseMs }), ...(pinned && { pinned }) }
}
