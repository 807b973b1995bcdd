// SPDX-License-Identifier: Apache-2.0
// The frame of the node's small controllers: watches ring a bell, and every ring compares the whole of what is wanted with
// the whole of what is there. A cluster on one machine has few objects; no cache is needed.

import { Agent } from 'undici'
import { messageOf, pause } from '@nestri/runtime'
import type { ClientConfig } from '../../pki/kubeconfig.ts'

export interface ControllerOptions {
  server: ClientConfig
  /** Paths of lists whose changes matter, such as `/api/v1/services`. */
  paths: readonly string[]
  /** Compares and corrects. Called again after an error. */
  reconcile: () => Promise<void>
  /** Gets a line for each failure. */
  log: (line: string) => void
  signal: AbortSignal
}

const RETRY_MS = 1_000
/** Changes that come together are looked at together. */
const SETTLE_MS = 20
/** Something may have been missed. */
const RESYNC_MS = 60_000
const WATCH_SECONDS = 290

/** Runs a controller until the signal aborts. */
export async function runController(options: ControllerOptions): Promise<void> {
  const { signal, paths, reconcile, log } = options
  const changes = new ChangeSignal()
  const watches = paths.map(async (path) => await watch(path, options, changes))
  while (!signal.aborted) {
    await pause(SETTLE_MS, signal)
    changes.reset()
    try {
      await reconcile()
      await changes.wait(RESYNC_MS, signal)
    } catch (error) {
      if (signal.aborted) break
      log(messageOf(error))
      await pause(RETRY_MS, signal)
    }
  }
  await Promise.all(watches)
}

/** Remembers that it was rung until it is reset. */
class ChangeSignal {
  #waiter = new AbortController()

  notify(): void {
    this.#waiter.abort()
  }

  reset(): void {
    if (this.#waiter.signal.aborted) this.#waiter = new AbortController()
  }

  async wait(atMostMs: number, signal: AbortSignal): Promise<void> {
    await pause(atMostMs, AbortSignal.any([signal, this.#waiter.signal]))
  }
}

/** Rings whenever the list changes. Each new watch begins with all that is there, so nothing is missed in between. */
async function watch(path: string, { server, signal, log }: ControllerOptions, changes: ChangeSignal): Promise<void> {
  const { server: origin, caPem: ca, credentials } = server
  const agent = new Agent({
    connect: { ca, cert: credentials.certificatePem, key: credentials.keyPem },
    bodyTimeout: (WATCH_SECONDS + 30) * 1000,
  })
  while (!signal.aborted) {
    try {
      const query = `watch=1&timeoutSeconds=${WATCH_SECONDS}`
      const response = await agent.request({ origin, path: `${path}?${query}`, method: 'GET', signal })
      if (response.statusCode !== 200) throw new Error(`watch of ${path}: ${await response.body.text()}`)
      for await (const _ of response.body) changes.notify()
    } catch (error) {
      if (!signal.aborted) log(messageOf(error))
    }
    await pause(RETRY_MS, signal)
  }
  await agent.destroy()
}
