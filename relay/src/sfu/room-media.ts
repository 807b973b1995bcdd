// SPDX-License-Identifier: Apache-2.0
// The media of one room on this relay, with one router per worker in use. The source and the players are on the home
// worker. Spectators are on other workers behind a pipe, so fan-out never delays a player. Packets reach
// JavaScript only for viewers on WebSockets.

import type { Logger } from '@nestri/runtime'
import type { Router } from 'mediasoup/types'
import type { IngestOffer } from './media-types.ts'
import { DialectRouters } from './dialects.ts'
import type { Dialect, Outlet } from './dialects.ts'
import { Ingest } from './ingest.ts'
import type { MediaSource } from './media-source.ts'
import { MediaTaps } from './media-taps.ts'
import type { MediaWorkers, Peer, WorkerSlot } from './media-workers.ts'
import { routerCodecs, viewerCapabilities } from './router-codecs.ts'
import { SocketMedia } from './socket-media.ts'
import type { SocketMediaOptions } from './socket-media.ts'
import { consumerCounters, producerCounters, settledCounters } from './stream-counters.ts'
import type { StreamCounters } from './stream-counters.ts'
import { ViewerMedia } from './viewer-media.ts'
import type { ViewerMediaOptions } from './viewer-media.ts'
import { WorkerPipes } from './worker-pipes.ts'

/** What a room showed before is sent for so long beside what replaced it, in ms. */
const CHANGE_OVER_MS = 2_000

/** What is counted of a pipe to another relay (relay-pipe.ts). */
export interface PipeCounters {
  readonly side: 'origin' | 'edge'
  counters: () => Promise<StreamCounters[]>
}

export class RoomMedia implements Disposable {
  readonly workers: MediaWorkers
  readonly log: Logger
  readonly home: WorkerSlot
  /** Open ends of pipes to other relays. */
  readonly pipes: Set<PipeCounters> = new Set()
  readonly #routers = new Map<WorkerSlot, Promise<Router>>()
  readonly #workerPipes: WorkerPipes
  readonly #viewers = new Set<ViewerMedia>()
  readonly #sockets = new Set<SocketMedia>()
  readonly #taps: MediaTaps
  readonly #onReceiver = new Set<() => void>()
  readonly #dialects: DialectRouters
  #source: MediaSource | undefined
  /** The newest connection that a runner was promised. */
  #expected: Ingest | undefined
  #closed = false

  constructor(workers: MediaWorkers, log: Logger) {
    this.workers = workers
    this.log = log
    this.home = workers.leastLoaded()
    const onError = (error: unknown): void => {
      if (!this.#closed) this.log.warn({ err: error }, 'pipe between workers could not be paused or resumed')
    }
    this.#workerPipes = new WorkerPipes({ home: this.home, router: async (slot) => await this.router(slot), onError })
    this.#dialects = new DialectRouters(() => this.router(this.home), onError)
    this.#taps = new MediaTaps(() => this.router(this.home), log)
  }

  /** What the room shows at the moment, or undefined. */
  get source(): MediaSource | undefined {
    return this.#source
  }

  /** Whether a viewer on this relay has a media connection that can take a key frame. */
  get hasReceivers(): boolean {
    return [...this.#viewers, ...this.#sockets].some(({ connected, inputOnly }) => connected && !inputOnly)
  }

  /** Calls `handler` when a viewer becomes ready for its first key frame, until the returned function is called. */
  onReceiver(handler: () => void): () => void {
    this.#onReceiver.add(handler)
    return () => void this.#onReceiver.delete(handler)
  }

  /** Opens the runner's transport and producers. The room's media stays the old one until `use`. */
  async openIngest(offer: IngestOffer, peer: Peer): Promise<Ingest> {
    const { workers, home: slot } = this
    return await Ingest.open({ workers, slot, router: await this.router(slot) }, { offer, peer })
  }

  /** `ingest` was answered. One before it that has not connected was given up by its runner, which nobody is to miss. */
  expect(ingest: Ingest): void {
    if (this.#expected?.connected === false) this.#expected.close()
    this.#expected = ingest
  }

  /**
   * Makes `source` the room's media (undefined = none). What it replaces is closed; where the room has moved, not before
   * viewers had the time to change over. A runner's older connection is dead, whatever is known of it.
   */
  use(source: MediaSource | undefined): void {
    const previous = this.#source
    this.#source = source
    if (source !== undefined && source !== previous) this.#prepareFor(source)
    if (previous === undefined || previous === source) return
    const hasMoved = source !== undefined && !(source.isOrigin && previous.isOrigin)
    if (!hasMoved || !previous.connected) previous.close()
    else setTimeout(() => previous.close(), CHANGE_OVER_MS).unref()
  }

  /**
   * Opens a viewer's transport: a player's on the home worker, a spectator's on another one where there is one.
   * @param maxBitrateKbps upper end of the encoder's range, for the start of the bandwidth estimate
   */
  async openViewer(role: 'player' | 'spectator', maxBitrateKbps: number, inputOnly = false): Promise<ViewerMedia> {
    const slot = role === 'player' ? this.home : this.#awaySlot()
    return await this.#openOn(this.#outlet(slot), { player: role === 'player', maxBitrateKbps, inputOnly })
  }

  /** The same for a spectator that offered itself; undefined where that cannot be served in its payload types. */
  async openDialect(dialect: Dialect, maxBitrateKbps: number): Promise<ViewerMedia | undefined> {
    const slot = this.#awaySlot()
    await this.workers.ready(slot)
    const outlet = this.#source === undefined ? undefined : this.#dialects.take(slot, dialect, this.#source)
    return outlet === undefined ? undefined : await this.#openOn(outlet, { player: false, maxBitrateKbps })
  }

  /** Opens a viewer's media on its WebSocket. */
  async openSocket(options: SocketMediaOptions): Promise<SocketMedia> {
    const room = { router: await this.router(this.home), taps: this.#taps, onReceiver: () => this.#announceReceiver() }
    const media = await SocketMedia.open(room, options)
    this.#sockets.add(media)
    media.onClosed(() => this.#sockets.delete(media))
    return media
  }

  /** Counters of the room's video streams to viewers, and that of the runner where it is here. */
  async counters(): Promise<StreamCounters[]> {
    const video = this.#source?.isOrigin === true ? this.#source.video : undefined
    const viewers = [...this.#viewers].map(async (media) => {
      const consumer = media.consumer('video')
      const counters = consumer && (await consumerCounters(consumer))
      return counters && { ...counters, isSeated: media.input?.paused === false }
    })
    const runner = video === undefined ? [] : [producerCounters(video)]
    return await settledCounters([...runner, ...viewers])
  }

  /** The room's router on `slot`. */
  router(slot: WorkerSlot): Promise<Router> {
    const known = this.#routers.get(slot)
    if (known !== undefined) return known
    const created = this.#createRouter(slot)
    const forget = (): void => {
      if (this.#routers.get(slot) === created) this.#routers.delete(slot)
    }
    created.then((router) => router.observer.once('close', forget), forget)
    this.#routers.set(slot, created)
    return created
  }

  [Symbol.dispose](): void {
    this.#closed = true
    this.use(undefined)
    this.#dialects.close()
    for (const router of this.#routers.values()) {
      router.then(
        (open) => open.close(),
        () => undefined,
      )
    }
    this.#routers.clear()
  }

  /** Brings the media to where the first spectator will be. */
  #prepareFor({ video, second, audio }: MediaSource): void {
    const slot = this.#awaySlot()
    for (const producer of [video, second, audio]) {
      if (producer === undefined) continue
      this.#workerPipes.bring(producer, slot).catch((error: unknown) => {
        if (!producer.closed && !this.#closed)
          this.log.warn({ err: error }, 'spectator pipe could not be created in advance')
      })
    }
  }

  /** Where spectators go: their fan-out must not delay the player. */
  #awaySlot(): WorkerSlot {
    const others = this.workers.slots.filter((slot) => slot !== this.home)
    return others.length === 0 ? this.home : this.workers.leastLoaded(others)
  }

  #outlet(slot: WorkerSlot): Outlet {
    return {
      slot,
      router: async () => await this.router(slot),
      bring: async (producer) => {
        await this.#workerPipes.bring(producer, slot)
        return producer.id
      },
      listen: () => this.#workerPipes.listen(slot),
      capabilities: viewerCapabilities,
      release: () => undefined,
    }
  }

  async #openOn(outlet: Outlet, options: ViewerMediaOptions): Promise<ViewerMedia> {
    const listen = (): (() => void) => {
      const stop = outlet.listen()
      this.#announceReceiver()
      return stop
    }
    try {
      const media = await ViewerMedia.open(this, { ...outlet, listen }, options)
      this.#viewers.add(media)
      media.transport.observer.once('close', () => {
        this.#viewers.delete(media)
        outlet.release()
      })
      return media
    } catch (error) {
      outlet.release()
      throw error
    }
  }

  #announceReceiver(): void {
    for (const handler of this.#onReceiver) handler()
  }

  async #createRouter(slot: WorkerSlot): Promise<Router> {
    await this.workers.ready(slot)
    const router = await slot.worker.createRouter({ mediaCodecs: routerCodecs() })
    if (this.#closed) router.close()
    return router
  }
}
