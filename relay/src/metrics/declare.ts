// SPDX-License-Identifier: Apache-2.0
// Helpers for the relay's metrics: prefixed names, and counters that follow totals kept elsewhere.

import { Counter, Gauge, Histogram } from 'prom-client'
import type { Registry } from 'prom-client'

export const PREFIX = 'nestri_relay_'

/** Declares metrics in one registry. */
export class Declaration {
  readonly #registers: Registry[]

  constructor(registry: Registry) {
    this.#registers = [registry]
  }

  counter<Label extends string = never>(name: string, help: string, ...labelNames: Label[]): Counter<Label> {
    return new Counter({ name: `${PREFIX}${name}`, help, labelNames, registers: this.#registers })
  }

  gauge<Label extends string = never>(name: string, help: string, ...labelNames: Label[]): Gauge<Label> {
    return new Gauge({ name: `${PREFIX}${name}`, help, labelNames, registers: this.#registers })
  }

  histogram<Label extends string = never>(
    name: string,
    help: string,
    buckets: number[],
    ...labelNames: Label[]
  ): Histogram<Label> {
    return new Histogram({ name: `${PREFIX}${name}`, help, buckets, labelNames, registers: this.#registers })
  }
}

/** Makes a counter's series before anything is counted: who looks at growth does not see the first value of a series. */
export function begin<Label extends string>(counter: Counter<Label>, label: Label, values: readonly string[]): void {
  for (const value of values) counter.inc({ [label]: value } as Record<Label, string>, 0)
}

/** How much totals have grown since they were last looked at. */
export class Growth {
  readonly #seen = new Map<string, number>()

  /** What `total` has more than the last time; all of it where it began anew. */
  of(key: string, total: number): number {
    const before = this.#seen.get(key) ?? 0
    this.#seen.set(key, total)
    return total >= before ? total - before : total
  }
}
