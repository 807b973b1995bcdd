// SPDX-License-Identifier: Apache-2.0
// One program of the node that is started, waited for, and started again with growing pauses when it ends.

import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { closeSync, openSync, writeSync } from 'node:fs'
import { describeExit, keepRunning, pause } from '@nestri/runtime'
import type { ComponentState, ComponentStatus } from './status.ts'

/** What is to be run. */
export interface Component {
  name: string
  command: string
  args: readonly string[]
  env: Readonly<Record<string, string>>
  /** File that its output is added to. */
  log: string
  /** Resolves to true once it serves. */
  probe: (signal: AbortSignal) => Promise<boolean>
}

const RESTARTS = { baseMs: 1_000, maxMs: 20_000, goodRunMs: 60_000 }
const PROBE_EVERY_MS = 100

export class Supervised {
  readonly #component: Component
  readonly #onChange: () => void
  readonly #signal: AbortSignal
  #state: ComponentState = 'waiting'
  #sinceMs = Date.now()
  #restarts = 0
  #lastEnd = ''

  constructor(component: Component, { onChange, signal }: { onChange: () => void; signal: AbortSignal }) {
    this.#component = component
    this.#onChange = onChange
    this.#signal = signal
  }

  get status(): ComponentStatus {
    return {
      name: this.#component.name,
      state: this.#state,
      sinceMs: this.#sinceMs,
      restarts: this.#restarts,
      lastEnd: this.#lastEnd,
    }
  }

  /** Starts it and keeps it running until the signal aborts; resolves when it is ready for the first time. */
  async start(): Promise<void> {
    await new Promise<void>((resolve) => {
      const run = async (): Promise<void> => {
        this.#become('starting')
        this.#lastEnd = await this.#runOnce(resolve)
        this.#restarts += 1
        this.#become('restarting')
      }
      void keepRunning({ policy: RESTARTS, run, signal: this.#signal })
    })
  }

  /** One run. Resolves to how it ended. */
  async #runOnce(onReady: () => void): Promise<string> {
    const { command, args, env, log } = this.#component
    const out = openSync(log, 'a')
    note(out, `${command} starts`)
    const child = spawn(command, [...args], { env: { ...env }, cwd: '/', stdio: ['ignore', out, out] })
    const over = new AbortController()
    const end = await Promise.race([ended(child), this.#probeUntilReady(over.signal, onReady).then(() => ended(child))])
    over.abort()
    note(out, `it ended: ${end}`)
    closeSync(out)
    return end
  }

  async #probeUntilReady(over: AbortSignal, onReady: () => void): Promise<void> {
    const signal = AbortSignal.any([over, this.#signal])
    while (!signal.aborted) {
      const ready = await this.#component
        .probe(AbortSignal.any([signal, AbortSignal.timeout(2_000)]))
        .catch(() => false)
      if (ready && !signal.aborted) {
        this.#become('ready')
        onReady()
        return
      }
      await pause(PROBE_EVERY_MS, signal)
    }
  }

  #become(state: ComponentState): void {
    this.#state = state
    this.#sinceMs = Date.now()
    this.#onChange()
  }
}

/** A line among the component's own. On a full disk it is missing: the component is started all the same. */
function note(log: number, text: string): void {
  try {
    writeSync(log, `-- ${new Date().toISOString()} ${text}\n`)
  } catch {
    // ENOSPC.
  }
}

async function ended(child: ChildProcess): Promise<string> {
  if (child.exitCode !== null || child.signalCode !== null)
    return describeExit({ code: child.exitCode, signal: child.signalCode })
  return await new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message))
    child.once('exit', (code, signal) => resolve(describeExit({ code, signal })))
  })
}
