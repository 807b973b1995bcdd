// SPDX-License-Identifier: Apache-2.0
// Keeps one Device for each paired app, so that its requests share one event stream.

import { ConcurrencyLimit } from '../limit.ts'
import { Device } from './device.ts'
import type { Upstream } from './upstream.ts'

export class Devices implements Disposable {
  readonly #upstream: Upstream
  readonly #byToken = new Map<string, Device>()
  readonly #lookups = new ConcurrencyLimit()
  readonly #covers = new ConcurrencyLimit()

  constructor(upstream: Upstream) {
    this.#upstream = upstream
  }

  /** Rejects as `Device.view` does, and then keeps nothing: anybody can present a new certificate. */
  async find(token: string, address: string): Promise<Device> {
    const known = this.#byToken.get(token)
    const device = known ?? new Device(this.#upstream, token, address)
    this.#byToken.set(token, device)
    device.address = address
    const view = known?.view() ?? this.#lookups.run(address, async () => await device.view())
    await view.catch((error: unknown) => {
      this.#byToken.delete(token)
      throw error
    })
    return device
  }

  async cover(device: Device, game: string): ReturnType<Device['cover']> {
    return await this.#covers.run(device.address, async () => await device.cover(game))
  }

  [Symbol.dispose](): void {
    for (const device of this.#byToken.values()) device[Symbol.dispose]()
  }
}
