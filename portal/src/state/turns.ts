// SPDX-License-Identifier: Apache-2.0
// Runs tasks one after another, and says how many there are.

export class Turns {
  /** The tasks that run or wait. */
  length = 0
  #last: Promise<unknown> = Promise.resolve()

  async run(task: () => Promise<void>): Promise<void> {
    this.length++
    const result = this.#last.then(task, task).finally(() => this.length--)
    this.#last = result
    await result
  }
}
