// SPDX-License-Identifier: Apache-2.0
// Pulls the tables of other relays over streams, and serves this relay's table. A failed pull is not retried here: the
// other relay's next message reveals the gap again.

import { directoryReply, directoryRequest, MESH_PROTOCOLS } from '@nestri/protocol'
import type { DirectoryReply, DirectoryRequest } from '@nestri/protocol'
import * as v from 'valibot'
import type { MeshHost, MeshStream } from '../contract.ts'
import { MAX_PULLS, PART_MS, PARTS_PER_REQUEST, PULL_GAP_MS, PULL_MS } from './bounds.ts'
import { changesSince } from './changes.ts'
import type { RoomTable } from './table.ts'
import type { Timers } from './timers.ts'

interface PullOptions {
  host: MeshHost
  timers: Timers
  /** What to ask a relay for first; undefined = nothing any more. */
  ask: (relay: string) => DirectoryRequest | undefined
  /** Takes a part of the answer; returns the next question, or undefined. */
  take: (relay: string, reply: DirectoryReply) => DirectoryRequest | undefined
}

/** Reads tables, one stream per relay and a bounded number at a time. */
export class Pulls {
  readonly #options: PullOptions
  readonly #wanted = new Set<string>()
  /** Relays that are being read, and those that were so short a time ago that they have to wait; with what ends that. */
  readonly #running = new Map<string, () => void>()
  readonly #resting = new Map<string, () => void>()
  #closed = false

  constructor(options: PullOptions) {
    this.#options = options
  }

  /** Reads a relay's table as soon as it may be; once more where it is being read just now. */
  want(relay: string): void {
    if (this.#closed) return
    this.#wanted.add(relay)
    this.#startNext()
  }

  /** Reads a relay's table over its new connection: what went on over the one before may never end by itself. */
  renew(relay: string): void {
    this.want(relay)
    this.#running.get(relay)?.()
  }

  /** Ends everything. */
  close(): void {
    this.#closed = true
    this.#wanted.clear()
    for (const end of [...this.#running.values(), ...this.#resting.values()]) end()
  }

  #startNext(): void {
    for (const relay of this.#wanted) {
      if (this.#running.size >= MAX_PULLS) return
      if (this.#running.has(relay) || this.#resting.has(relay)) continue
      this.#wanted.delete(relay)
      this.#start(relay)
    }
  }

  #start(relay: string): void {
    const { host, timers } = this.#options
    const request = this.#options.ask(relay)
    if (request === undefined) return
    const startedAtMs = timers.monotonicMs()
    const abort = new AbortController()
    let stream: MeshStream | undefined
    let cancel = (): void => undefined
    const end = (): void => {
      if (abort.signal.aborted) return
      abort.abort()
      cancel()
      stream?.close()
      this.#running.delete(relay)
      this.#rest(relay, startedAtMs + PULL_GAP_MS)
    }
    /** Waits for the next part. */
    const wait = (): void => {
      cancel()
      cancel = timers.after(Math.min(PART_MS, startedAtMs + PULL_MS - timers.monotonicMs()), end)
    }
    const onPart = (message: unknown): void => {
      const reply = v.safeParse(directoryReply, message, { abortEarly: true })
      if (abort.signal.aborted) return
      if (!reply.success) return end()
      const question = this.#options.take(relay, reply.output)
      if (question !== undefined) stream?.send(question)
      else if (reply.output.next !== 'follows') return end()
      wait()
    }
    this.#running.set(relay, end)
    wait()
    const onOpen = (opened: MeshStream): void => {
      if (abort.signal.aborted) return opened.close()
      stream = opened
      opened.onMessage(onPart)
      opened.onClosed(end)
      opened.send(request)
    }
    host.open(relay, MESH_PROTOCOLS.directory, abort.signal).then(onOpen).catch(end)
  }

  /** Leaves a relay alone until `untilMs`. */
  #rest(relay: string, untilMs: number): void {
    const { timers } = this.#options
    if (this.#closed) return
    const done = (): void => {
      this.#resting.delete(relay)
      this.#startNext()
    }
    this.#resting.set(relay, timers.after(Math.max(0, untilMs - timers.monotonicMs()), done))
    this.#startNext()
  }
}

/** Answers those who read our table. `allows` bounds how often a relay may ask. */
export function serveTable(
  host: MeshHost,
  timers: Timers,
  answer: (request: DirectoryRequest) => Iterable<DirectoryReply>,
  allows: (relay: string) => boolean,
): void {
  host.serve(MESH_PROTOCOLS.directory, (stream) => {
    const cancel = timers.after(PULL_MS, () => stream.close('reading the directory took too long'))
    stream.onClosed(cancel)
    stream.onMessage((message) => {
      const request = v.safeParse(directoryRequest, message, { abortEarly: true })
      if (!request.success) return stream.close('invalid directory request')
      if (!allows(stream.peer)) return stream.close('too many directory requests')
      for (const reply of answer(request.output)) stream.send(reply)
    })
  })
}

/** The parts that answer one request. */
export function* partsOf(
  { life, beat, table }: { life: number; beat: number; table: RoomTable },
  { life: known, since, whole }: DirectoryRequest,
): Generator<DirectoryReply> {
  let base = known === life && (whole || since >= table.floor) ? Math.min(since, table.version) : 0
  for (let part = 1; part <= PARTS_PER_REQUEST; part++) {
    const changes = changesSince(table, base)
    const next = changes.hash !== undefined ? 'none' : part === PARTS_PER_REQUEST ? 'ask' : 'follows'
    yield { life, beat, ...changes, next }
    if (next !== 'follows') return
    base = changes.version
  }
}
