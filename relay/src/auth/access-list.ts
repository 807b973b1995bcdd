// SPDX-License-Identifier: Apache-2.0
// The access records of all rooms known to this relay, including sleeping ones. Each viewer connection watches its
// room's record, so a revocation or removal closes it immediately.

import { isDeepStrictEqual } from 'node:util'
import { NestriError } from '@nestri/protocol'
import type { AccessRecord, RunnerClaims, StoredRoom } from '@nestri/protocol'
import { emptyRecord, mergeRecords, runnerRefusal, viewerRefusal, withRunner } from './access-record.ts'
import type { Credentials } from './access-record.ts'
import { ShortLinks } from './short-links.ts'

/** Beyond this, the record that changed longest ago is dropped. Only holders of a valid token or key can add one. */
const MAX_RECORDS = 50_000

export class AccessList {
  readonly shortLinks: ShortLinks
  readonly #records: Map<string, AccessRecord>
  readonly #handlers = new Set<(room: string) => void>()
  /** By room. */
  readonly #watchers = new Map<string, Set<() => void>>()

  constructor(stored: readonly AccessRecord[] = [], shortLinks: readonly StoredRoom[] = []) {
    this.shortLinks = new ShortLinks(shortLinks, (room) => this.#changed(room))
    this.#records = new Map(stored.map((record) => [record.room, record]))
  }

  /** All records, the one that changed longest ago first. */
  get all(): AccessRecord[] {
    return [...this.#records.values()]
  }

  get(room: string): AccessRecord {
    return this.#records.get(room) ?? emptyRecord(room)
  }

  /** Replaces a room's record, and disconnects the viewers that it refuses. */
  update(room: string, change: (record: AccessRecord) => AccessRecord): void {
    const before = this.get(room)
    const record = change(before)
    if (isDeepStrictEqual(record, before)) return
    this.#records.delete(room)
    this.#records.set(room, record)
    const [oldest] = this.#records.keys()
    if (this.#records.size > MAX_RECORDS && oldest !== undefined) this.#records.delete(oldest)
    this.#changed(room)
  }

  /** Merges some facts about a room into its record. */
  merge(claims: Partial<AccessRecord> & { room: string }): void {
    this.update(claims.room, (record) => mergeRecords(record, { ...emptyRecord(claims.room), ...claims }))
  }

  /**
   * Calls `onRefused` once, when the room's record begins to refuse a viewer. Returns the undo.
   * @throws {NestriError} ERR_TOKEN_GENERATION or ERR_TOKEN_REMOVED if it does so already
   */
  watch(room: string, viewer: Credentials, onRefused: (error: NestriError) => void): () => void {
    this.assertAdmits(room, viewer)
    const watchers = this.#watchers.get(room) ?? new Set()
    const unwatch = (): void => {
      if (watchers.delete(check) && watchers.size === 0) this.#watchers.delete(room)
    }
    const check = (): void => {
      const refusal = this.#refusal(room, viewer)
      if (refusal === undefined) return
      unwatch()
      onRefused(refusal)
    }
    this.#watchers.set(room, watchers.add(check))
    return unwatch
  }

  /** @throws {NestriError} ERR_TOKEN_GENERATION or ERR_TOKEN_REMOVED */
  assertAdmits(room: string, viewer: Credentials): void {
    const refusal = this.#refusal(room, viewer)
    if (refusal !== undefined) throw refusal
  }

  /** @throws {NestriError} ERR_TOKEN_GENERATION or ERR_ROOM_TAKEN */
  assertAdmitsRunner(claims: RunnerClaims): void {
    const refusal = hasToken(claims) ? runnerRefusal(this.get(claims.room), claims) : undefined
    if (refusal !== undefined) throw refusal
  }

  /** Takes over what the token of an admitted runner says about its room. */
  addRunner(claims: RunnerClaims): void {
    if (hasToken(claims)) this.update(claims.room, (record) => withRunner(record, claims))
  }

  /** Calls `handler` after each change of a record. Returns the undo. */
  onChange(handler: (room: string) => void): () => void {
    this.#handlers.add(handler)
    return () => this.#handlers.delete(handler)
  }

  #refusal(room: string, viewer: Credentials): NestriError | undefined {
    if (this.shortLinks.refuses(room, viewer)) return new NestriError('ERR_TOKEN_REMOVED')
    return viewerRefusal(this.get(room), viewer)
  }

  #changed(room: string): void {
    for (const check of [...(this.#watchers.get(room) ?? [])]) check()
    for (const handler of this.#handlers) handler(room)
  }
}

/** The claims of a runner without a token (NESTRI_AUTH=open) are its own wishes. */
function hasToken({ uid }: RunnerClaims): boolean {
  return uid !== ''
}
