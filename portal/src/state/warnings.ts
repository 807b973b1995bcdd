// SPDX-License-Identifier: Apache-2.0
// What the host has to act on. The page shows a warning while it lasts, and the log has it once.

import type { Warning } from '../backend.ts'

export class Warnings {
  readonly #byTopic = new Map<string, Warning>()
  readonly #onNew: (warning: Warning) => void

  constructor(onNew: (warning: Warning) => void) {
    this.#onNew = onNew
  }

  get all(): Warning[] {
    return [...this.#byTopic.values()]
  }

  /** Undefined ends the topic's warning. New words for one that lasts are not reported again. */
  set(topic: string, warning: Warning | undefined): void {
    if (warning === undefined) return void this.#byTopic.delete(topic)
    if (!this.#byTopic.has(topic)) this.#onNew(warning)
    this.#byTopic.set(topic, warning)
  }
}
