// SPDX-License-Identifier: Apache-2.0
// The audit log, and the failures that the host's page shows.

import type { AuditAction, AuditEntry, HostView } from '@nestri/protocol/library'
import type { State } from '../core/documents.ts'
import type { EndEvent, SessionEvent } from '../core/facts.ts'
import { namesIn } from './audit-names.ts'
import type { Library } from './library.ts'

const MAX_ENTRIES = 200
const MAX_FAILURES = 10

type Fields = Omit<AuditEntry, 'atUnixMs'> & { action: AuditAction }

/** For the Host page only. */
export interface Circumstances {
  /** The state before the action, which still has a person whom it removed. */
  before?: State
  /** What a refused caller was told. */
  problem?: string
}

export class Audit {
  /** Newest first. */
  entries: HostView['audit'] = []
  failures: HostView['problems'] = []
  readonly #library: Library
  readonly #now: () => number
  readonly #write: (entry: AuditEntry) => void

  constructor(library: Library, now: () => number, write: (entry: AuditEntry) => void) {
    this.#library = library
    this.#now = now
    this.#write = write
  }

  record(fields: Fields, { before, ...notes }: Circumstances = {}): void {
    const entry = { atUnixMs: this.#now(), ...fields }
    const names = namesIn(entry, [this.#library.state, ...(before ? [before] : [])], this.#library.facts())
    this.entries = [{ ...entry, ...names, ...notes }, ...this.entries].slice(0, MAX_ENTRIES)
    this.#write(entry)
  }

  onSession(event: SessionEvent): void {
    if (event.type === 'end' && event.reason === 'failed') {
      const { usage, person, detail = '', hint, output } = event
      const failure = {
        message: `${usage.title} failed for ${person}. ${detail}`,
        ...(hint !== undefined && { hint }),
        ...(output && { output }),
      }
      this.failures = [failure, ...this.failures].slice(0, MAX_FAILURES)
    }
    if (event.type === 'end' && event.isUnreachable) {
      const message = `No video of ${event.usage.title} has reached tester ${event.usage.tester}.`
      const hint = "Their network blocks the relay's media ports. A TURN server gets through (docs/networking.md)."
      this.failures = [{ message, hint }, ...this.failures].slice(0, MAX_FAILURES)
    }
    if (event.type === 'start')
      this.record({ actor: event.person, action: 'session-start', target: event.game, address: '', result: 'ok' })
  }

  onEndStored(event: EndEvent): void {
    this.record(endRecord(event, event.isMaintenance ? 'maintenance' : event.reason))
  }
}

/** The one record of an ended session. */
export function endRecord(
  { person, game, usage }: Pick<EndEvent, 'person' | 'game' | 'usage'>,
  result: string,
): Fields {
  return { actor: person, action: 'session-end', target: game, address: '', result, ...usage }
}
