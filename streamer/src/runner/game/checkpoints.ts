// SPDX-License-Identifier: Apache-2.0
// Asks RetroArch for checkpoints: automatic states of a game that is still running. A preloaded library writes them
// (native/preload/states). Requests go through the game's standard input, which only the runner holds.

/** Half of the two minutes that a kill may cost, so that one checkpoint may fail. */
export const CHECKPOINT_EVERY_MS = 60_000
/** A checkpoint also tells the next session that this one did not end cleanly, so the first one comes early. */
export const FIRST_CHECKPOINT_MS = 5_000
/** A slow disk or a hung emulator delays a pause by at most this long. */
export const ANSWER_WITHIN_MS = 10_000
/** An answer may hold a path. */
const ANSWER = /^nestri-checkpoint: (.{1,4200})$/
/** The library answers `skipped` while no game runs, and for a core without states. */
const NO_FAILURE = ['written', 'skipped']

/** The checkpoints of one run of the game. */
export class Checkpoints {
  readonly #warn: (message: string) => void
  /** One for each request without an answer, the oldest first. */
  readonly #waiting: ((outcome: string) => void)[] = []
  #send: ((line: string) => boolean) | undefined
  #timer: NodeJS.Timeout | undefined
  #lastOutcome = ''

  /** @param warn gets each new cause of failure once */
  constructor(warn: (message: string) => void) {
    this.#warn = warn
  }

  /** Connects, and writes checkpoints regularly until `ended` aborts. */
  start(send: (line: string) => boolean, ended: AbortSignal): void {
    this.connect(send, ended)
    this.#schedule(FIRST_CHECKPOINT_MS)
  }

  /** Lets `ask` reach the library until `ended` aborts. `send` writes a line to the game's standard input. */
  connect(send: (line: string) => boolean, ended: AbortSignal): void {
    if (ended.aborted) return
    this.#send = send
    const stop = (): void => {
      this.#send = undefined
      clearTimeout(this.#timer)
      for (const answer of this.#waiting.splice(0)) answer('skipped')
    }
    ended.addEventListener('abort', stop, { once: true })
  }

  /** A paused game cannot answer, and has nothing new to write. */
  setPaused(isPaused: boolean): void {
    clearTimeout(this.#timer)
    if (!isPaused) this.#schedule(CHECKPOINT_EVERY_MS)
  }

  /** Takes a line of the game's output, and returns whether it was an answer of the library. */
  takeAnswer(line: string): boolean {
    const outcome = ANSWER.exec(line)?.[1]
    if (outcome !== undefined) this.#waiting.shift()?.(outcome)
    return outcome !== undefined
  }

  /** Sends any request of native/preload/states/controls.cpp, and resolves with the answer or why there is none. */
  async ask(request: string): Promise<string> {
    if (this.#send?.(request) !== true) return 'skipped'
    const { promise, resolve } = Promise.withResolvers<string>()
    this.#waiting.push(resolve)
    const overdue = setTimeout(resolve, ANSWER_WITHIN_MS, `no answer within ${ANSWER_WITHIN_MS / 1_000} s`)
    const outcome = await promise
    clearTimeout(overdue)
    return outcome
  }

  /** Resolves with true when a checkpoint is on the disk, and with false if it is skipped, has failed or is overdue. */
  async write(): Promise<boolean> {
    const outcome = await this.ask('checkpoint')
    if (!NO_FAILURE.includes(outcome) && outcome !== this.#lastOutcome)
      this.#warn(`RetroArch wrote no automatic state, so a crash may lose progress: ${outcome}`)
    this.#lastOutcome = outcome
    return outcome === 'written'
  }

  #schedule(afterMs: number): void {
    if (this.#send === undefined) return
    this.#timer = setTimeout(() => {
      this.#schedule(CHECKPOINT_EVERY_MS)
      void this.write()
    }, afterMs)
  }
}
