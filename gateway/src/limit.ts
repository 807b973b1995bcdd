// SPDX-License-Identifier: Apache-2.0
// Bounds one kind of request to the portal. The relay allows the gateway 512 at once, and a flood must not use them all.

import { Refusal } from './refusal.ts'

export const AT_ONCE = { total: 96, perAddress: 24 }

export class ConcurrencyLimit {
  /** The address of each running request. */
  readonly #running: string[] = []

  /** @throws {Refusal} at once if too many are running */
  async run<T>(address: string, work: () => Promise<T>): Promise<T> {
    const running = this.#running
    if (running.length >= AT_ONCE.total || running.filter((other) => other === address).length >= AT_ONCE.perAddress)
      throw new Refusal('The gateway is busy. Try again in a moment.')
    running.push(address)
    try {
      return await work()
    } finally {
      running.splice(running.indexOf(address), 1)
    }
  }
}
