// SPDX-License-Identifier: Apache-2.0
// A room's pipes from its home worker to the spectators' workers. They are created when the room starts and paused
// while unused, so a new spectator waits only for a key frame and an unused pipe costs nothing.

import type { PipeToRouterResult, Producer, Router } from 'mediasoup/types'
import type { WorkerSlot } from './media-workers.ts'
import { pipeRouters } from './router-pipe.ts'

export interface WorkerPipesOptions {
  home: WorkerSlot
  /** The room's router on a worker. */
  router: (slot: WorkerSlot) => Promise<Router>
  onError: (error: unknown) => void
}

interface Pipe {
  slot: WorkerSlot
  ends: Promise<PipeToRouterResult>
}

export class WorkerPipes {
  readonly #options: WorkerPipesOptions
  /** By `<producer>/<slot>`, so that many spectators share one. */
  readonly #pipes = new Map<string, Pipe>()
  readonly #listeners = new Map<WorkerSlot, number>()

  constructor(options: WorkerPipesOptions) {
    this.#options = options
  }

  /** Makes `producer` consumable on `slot` under its own id. */
  async bring(producer: Producer, slot: WorkerSlot): Promise<void> {
    if (slot === this.#options.home) return
    const key = `${producer.id}/${slot.index}`
    const known = this.#pipes.get(key)
    if (known !== undefined) {
      await known.ends
      return
    }
    const ends = this.#open(producer, slot)
    this.#pipes.set(key, { slot, ends })
    const forget = (): void => void this.#pipes.delete(key)
    ends.catch(forget)
    const { pipeConsumer } = await ends
    // It ends with the producer, and with the worker on either side.
    if (pipeConsumer === undefined || pipeConsumer.closed) forget()
    else pipeConsumer.observer.once('close', forget)
  }

  /**
   * A viewer on `slot` receives from now on, until the returned function is called. A pipe that is created later stays
   * paused until the next call, because its key frame would otherwise come before any viewer can decode it.
   */
  listen(slot: WorkerSlot): () => void {
    this.#count(slot, 1)
    let isOver = false
    return () => {
      if (!isOver) this.#count(slot, -1)
      isOver = true
    }
  }

  #count(slot: WorkerSlot, change: 1 | -1): void {
    this.#listeners.set(slot, (this.#listeners.get(slot) ?? 0) + change)
    if (change === -1 && this.#isHeard(slot)) return
    for (const pipe of this.#pipes.values()) if (pipe.slot === slot) this.#adjust(pipe)
  }

  /** Lets a pipe flow where somebody listens, and stops it where nobody does. */
  #adjust({ slot, ends }: Pipe): void {
    const adjust = async (): Promise<void> => {
      const opened = await ends
      const { pipeConsumer } = opened
      if (pipeConsumer === undefined || pipeConsumer.closed) return
      // Whatever it is doing: the worker takes these in their order, and `paused` only changes with its answer.
      await (this.#isHeard(slot) ? pipeConsumer.resume() : stop(opened))
    }
    adjust().catch((error: unknown) => this.#options.onError(error))
  }

  #isHeard(slot: WorkerSlot): boolean {
    return (this.#listeners.get(slot) ?? 0) > 0
  }

  async #open(producer: Producer, slot: WorkerSlot): Promise<PipeToRouterResult> {
    const { home, router } = this.#options
    const [from, to] = await Promise.all([router(home), router(slot)])
    // Pipe producers keep keyFrameRequestDelay 0: only the origin throttles, delays of two hops would add up.
    return await pipeRouters(from, { producerId: producer.id, router: to })
  }
}

/** Stops a pipe at home's end alone: the far end would ask for a second key frame when it goes on. */
async function stop({ pipeConsumer, pipeProducer }: PipeToRouterResult): Promise<void> {
  if (pipeConsumer === undefined || pipeConsumer.closed) return
  await pipeConsumer.pause()
  // Pausing one end pauses the other.
  if (pipeProducer?.closed === false) await pipeProducer.resume()
}
