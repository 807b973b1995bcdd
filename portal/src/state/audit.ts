// SPDX-License-Identifier: Apache-2.0
// The audit log, and the failures that the host's page shows.

import type { AuditEntry, HostView } from '@nestri/protocol/library'
import type { EndEvent, SessionEvent } from '../core/facts.ts'

const MAX_ENTRIES = 200
const MAX_FAILURES = 10

export class Audit {
  /** Newest first. */
  entries: AuditEntry[] = []
  failures: HostView['problems'] = []
  readonly #now: () => number
  readonly #write: (entry: AuditEntry) => void

  constructor(now: () => number, write: (entry: AuditEntry) => void) {
    this.#now = now
    this.#write = write
  }

  record(fields: Omit<AuditEntry, 'atUnixMs'>): void {
    const entry = { atUnixMs: this.#now(), ...fields }
    this.entries = [entry, ...this.entries].slice(0, MAX_ENTRIES)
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
): Omit<AuditEntry, 'atUnixMs'> {
  return { actor: person, action: 'session-end', target: game, address: '', result, ...usage }
}
