// SPDX-License-Identifier: Apache-2.0
// All streams, at most one for each device.

import type { Device } from '../library/device.ts'
import { Refusal, refusalOf } from '../refusal.ts'
import type { RtspDialog } from '../rtsp/dialog.ts'
import type { LaunchRequest } from './launch-request.ts'
import { Stream } from './stream.ts'
import type { StreamServices } from './stream.ts'

/** An app that is set to quit the game after each stream does so within this time. */
export const AUTOMATIC_QUIT_MS = 10_000

export interface Launch {
  device: Pick<Device, 'token' | 'address' | 'pass' | 'sockets'>
  /** The id of the person's session. */
  session: string
  request: LaunchRequest
  port: number
}

export class Streams implements Disposable {
  readonly #services: StreamServices
  readonly #byToken = new Map<string, Stream>()
  /** Apps show only a number for a later error. So its sentence answers the device's next attempt at that session. */
  readonly #unexplained = new WeakMap<Launch['device'], { session: string; message: string }>()
  /** By token: the devices whose stream has just had a normal end. */
  readonly #justEnded = new Map<string, NodeJS.Timeout>()

  constructor(services: StreamServices) {
    this.#services = services
  }

  /** Replaces the device's stream. Resolves when the app may begin with RTSP. */
  async open({ device, session, request, port }: Launch): Promise<void> {
    const { metrics, log } = this.#services
    this.#byToken.get(device.token)?.end(new Refusal('The app has started another stream.'))
    const earlier = this.#unexplained.get(device)
    this.#unexplained.delete(device)
    if (earlier?.session === session) throw new Refusal(`The last attempt failed: ${earlier.message} Then try again.`)
    const stream = new Stream({
      ...this.#services,
      log: log.child({ session, address: device.address }),
      device,
      request,
      port,
      onRefused: (error) => this.#unexplained.set(device, { session, message: refusalOf(error).message }),
      onEnd: (isNormal) => {
        if (isNormal)
          this.#justEnded.set(
            device.token,
            setTimeout(() => this.takeRecentEnd(device.token), AUTOMATIC_QUIT_MS).unref(),
          )
        this.#byToken.delete(device.token)
        metrics.streams.dec()
      },
    })
    this.#byToken.set(device.token, stream)
    metrics.streams.inc()
    await stream.start()
  }

  /** True once, if the device's stream has just had a normal end. */
  takeRecentEnd(token: string): boolean {
    clearTimeout(this.#justEnded.get(token))
    return this.#justEnded.delete(token)
  }

  dialogs(): RtspDialog[] {
    return [...this.#byToken.values()].flatMap(({ dialog }) => dialog ?? [])
  }

  [Symbol.dispose](): void {
    for (const stream of this.#byToken.values()) stream.end(new Refusal('The gateway is stopping.'), true)
  }
}
