// SPDX-License-Identifier: Apache-2.0
// The last lines of a game that failed, for the terminal. Pure.

import type { StepChange } from './child-output.ts'

const HINT = 'if the game misses its files, set spec.runner.workingDirectory to its folder (docs/games.md)'

export class GameOutput {
  readonly #needsHint: boolean
  #shown: string | undefined

  constructor(workingDirectory: string) {
    this.#needsHint = workingDirectory === ''
  }

  /** Lines to show after a change. A game that fails the same way again and again is quoted once. */
  linesOf({ output }: StepChange): string[] {
    // Timestamps and process ids differ from run to run.
    const kind = output?.join('\n').replaceAll(/\d+/g, '0')
    if (output === undefined || kind === this.#shown) return []
    const hint = this.#needsHint && this.#shown === undefined ? [HINT] : []
    this.#shown = kind
    return [...output.map((line) => `  | ${line}`), ...hint]
  }
}
