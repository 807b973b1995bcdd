// SPDX-License-Identifier: Apache-2.0
// Runs tasks one after another, at most one for each key, and says how many there are.

export class Turns {
  /** By key: the tasks that run or wait. */
  readonly pending = new Map<string, Promise<void>>()
  #last: Promise<unknown> = Promise.resolve()

  async run(key: string, task: () => Promise<void>): Promise<void> {
    const result = this.#last.then(task, task).finally(() => this.pending.delete(key))
    this.pending.set(key, result)
    this.#last = result
    await result
  }
}
