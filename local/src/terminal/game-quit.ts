// SPDX-License-Identifier: Apache-2.0
// The launcher's messages while it waits for a game to save and quit. Pure.

import { basename } from 'node:path'
import type { NestriRoom } from '@nestri/protocol'
import { formatStep } from './child-output.ts'
import type { StepChange } from './child-output.ts'
import { launchCommand } from './summary.ts'

export class GameQuit {
  readonly #name: string
  #isRunning = false

  constructor({ spec }: NestriRoom, display: string | undefined) {
    const [program] = launchCommand(spec, display)
    this.#name = basename(program ?? '')
  }

  /**
   * Notes a change of one of the runner's steps, and returns what the user is told of it.
   * @param isEnding whether Ctrl-C was pressed; a game is also stopped when its sound server is replaced
   */
  onChange(change: StepChange, isEnding: boolean): string | undefined {
    const { step, state, detail } = change
    if (step === 'game') this.#isRunning = ['starting', 'ready', 'stopping'].includes(state)
    return state === 'stopping' && isEnding ? `${detail}; press Ctrl-C again to kill it` : formatStep(change)
  }

  /** What the user is told at the second Ctrl-C; undefined = the game had quit by then. */
  killedMessage(): string | undefined {
    return this.#isRunning ? `${this.#name} was killed; its last save may be incomplete` : undefined
  }
}
