// SPDX-License-Identifier: Apache-2.0
// How a running launcher shows itself to the rest of the machine: to commands such as `nestri status`, and to systemd.

import { stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '@nestri/runtime'
import { Conditions } from '../conditions.ts'
import type { LaunchConfig } from '../config.ts'
import { serveControl } from './socket.ts'
import type { Answers, Handlers } from './socket.ts'
import type { SessionStatus, Status } from './status.ts'
import type { ServiceState } from '../service/report.ts'
import { SystemdLink } from '../service/systemd-link.ts'
import type { Screen } from '../terminal/screen.ts'

export interface PresenceOptions {
  kind: Status['kind']
  isService: boolean
  config: Pick<LaunchConfig, 'dataFolder' | 'env' | 'path'>
  screen: Screen
  /** Aborts when the launcher begins to stop. */
  signal: AbortSignal
}

/** What a launcher can tell once it serves. */
export interface Served {
  addresses: () => string[]
  sessions: () => SessionStatus[]
  graphics?: () => Status['graphics']
  /** What the host has to act on, beside the conditions. */
  warnings?: () => string[]
  /** Secret links by their title. */
  links?: () => Promise<Answers['links']>
  closed?: () => Status['closed']
  maintain?: Handlers['maintenance']
  invite?: Handlers['invite']
}

/** Open it first, so that it answers while the launcher waits, and until the last game has saved. */
export class Presence implements AsyncDisposable {
  readonly conditions: Conditions
  readonly #options: PresenceOptions
  readonly #stack = new AsyncDisposableStack()
  readonly #systemd: SystemdLink | undefined
  #served: Served | undefined

  /** Never rejects: games can run without the control socket. */
  static async open(options: PresenceOptions): Promise<Presence> {
    const { kind, isService, config, screen } = options
    const presence = new Presence(options)
    if (isService) screen.hideLinks()
    // A room in a terminal shows all of this there, and may not have a data folder.
    else if (kind === 'room') return presence
    const handlers: Handlers = {
      status: async () => await presence.#status(),
      links: async () => (await presence.#serving().links?.()) ?? {},
      maintenance: async (request) => {
        const { maintain } = presence.#serving()
        if (maintain === undefined) throw new Error('it is no library')
        return await maintain(request)
      },
      invite: async (request) => {
        const { invite } = presence.#serving()
        if (invite === undefined) throw new Error('it is no library')
        return await invite(request)
      },
    }
    try {
      presence.#stack.use(await serveControl(config.dataFolder, kind, handlers))
    } catch (error) {
      screen.step(`nestri status and nestri host-link cannot reach this ${kind}: ${messageOf(error)}`)
    }
    return presence
  }

  private constructor(options: PresenceOptions) {
    this.#options = options
    const { env, path } = options.config
    const log = (message: string): void => options.screen.status(message)
    this.conditions = new Conditions(log)
    if (options.isService && env['NOTIFY_SOCKET'])
      this.#systemd = this.#stack.use(new SystemdLink({ env, path, log, state: () => this.#serviceState() }))
  }

  /** Call it once, when people can join. */
  ready(served: Served): void {
    this.#served = served
    this.#systemd?.update()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  #serviceState(): ServiceState {
    return {
      isServing: this.#served !== undefined,
      isStopping: this.#options.signal.aborted,
      problem: this.conditions.all.find(({ ok }) => !ok)?.message,
      sessions: this.#served?.sessions().filter(({ state }) => state !== 'queued').length ?? 0,
    }
  }

  async #status(): Promise<Status> {
    const { kind, config, signal } = this.#options
    const served = this.#served
    const state = signal.aborted ? 'stopping' : served === undefined ? 'starting' : 'running'
    const warnings = (served?.warnings?.() ?? []).map((message) => ({ topic: 'warning', ok: false, message }))
    const conditions = [...this.conditions.all, ...warnings]
    return {
      kind,
      state,
      ok: state === 'running' && conditions.every(({ ok }) => ok),
      // The clock may have been wrong at boot.
      startedAt: new Date(Date.now() - performance.now()).toISOString(),
      addresses: served?.addresses() ?? [],
      conditions,
      disks: await disksOf([config.dataFolder, join(config.dataFolder, 'homes')]),
      sessions: served?.sessions() ?? [],
      closed: served?.closed?.(),
      graphics: served?.graphics?.(),
    }
  }

  #serving(): Served {
    if (this.#options.signal.aborted) throw new Error('it is stopping')
    if (this.#served === undefined) throw new Error('it is still starting; nestri status says what it waits for')
    return this.#served
  }
}

/** Each disk once, by the first of its folders. */
async function disksOf(folders: readonly string[]): Promise<Status['disks']> {
  const byDevice = new Map<number, Status['disks'][number]>()
  for (const folder of folders) {
    const found = await stat(folder).catch(() => undefined)
    if (found === undefined || byDevice.has(found.dev)) continue
    const { bavail, blocks, bsize } = await statfs(folder)
    byDevice.set(found.dev, { folder, freeBytes: bavail * bsize, totalBytes: blocks * bsize })
  }
  return [...byDevice.values()]
}
