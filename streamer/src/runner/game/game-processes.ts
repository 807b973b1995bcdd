// SPDX-License-Identifier: Apache-2.0
// Tracks all processes of one run of the game. A launcher may exit before the game it started, and a game may leave
// helper processes behind.

import { scanMarkedProcesses, pause, programOf, signalAll } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import { endGame, endLeftovers } from './game-ending.ts'
import type { GameEnding } from './game-ending.ts'
import { GameTree, isHelper } from './game-tree.ts'
import { openGameWindows } from './game-windows.ts'
import type { GameDesktop, GameWindows } from './game-windows.ts'
import type { Descendants } from '../steps/process-step.ts'
import { isOnScreen } from '../desktop/screen.ts'
import { foreignPrefixError } from '../windows/wine-prefix.ts'

/** What is left may be loading, without a connection to the display, for so long. */
const HIDDEN_MS = 30_000
const POLL_MS = 250
/** Who finds nobody looks again after this time: one process may have started another in the middle of the first look. */
const RESCAN_MS = 50
/** How often a game that has had no window yet is checked for one. */
const WINDOW_POLL_MS = 500
/** A process may fork between a scan and its signal. */
const PAUSE_SCANS = 3

export interface GameProcessesOptions
  extends GameDesktop,
    Pick<GameEnding, 'graceMs' | 'kill' | 'onStopping' | 'onKilled'> {
  /** NESTRI_RUN_ID of the game. */
  mark: string
}

export class GameProcesses implements Descendants {
  readonly #options: GameProcessesOptions
  readonly #tree: GameTree
  readonly #stopping = new AbortController()
  #hadWindow = false
  #isPaused = false
  #ending: Promise<void> | undefined

  constructor(options: GameProcessesOptions) {
    this.#options = options
    this.#tree = new GameTree(options.mark)
    void this.#watchForWindow()
  }

  /**
   * The game goes on while one of its processes, helpers apart, is connected to the display, or was so less than 30 s ago.
   * Where the display cannot tell whose its clients are, any such process will do. What is left then is ended.
   */
  async gone(): Promise<void> {
    // What a killed game has left behind must run in order to exit.
    this.setPaused(false)
    const { mark, screen } = this.#options
    let seenAtMs = performance.now()
    let emptyScans = 0
    while (this.#ending === undefined) {
      const { pids, isAnyLoading } = scanMarkedProcesses(mark)
      const left = pids.filter((pid) => !isHelper(programOf(pid)))
      emptyScans = left.length === 0 && !isAnyLoading() ? emptyScans + 1 : 0
      if (emptyScans === 2) break
      if (left.length === 0 || this.#isPaused || (await isOnScreen(left, screen)) !== false)
        seenAtMs = performance.now()
      else if (performance.now() - seenAtMs > HIDDEN_MS) break
      await pause(emptyScans === 0 ? POLL_MS : RESCAN_MS, this.#stopping.signal)
    }
    this.#ending ??= endLeftovers({ ...this.#options, tree: this.#tree })
    this.#stopping.abort()
    await this.#ending
  }

  async stop(children: readonly Child[]): Promise<void> {
    this.adopt(children)
    // A paused game has to run in order to save, unless it must not write any more.
    if (!this.#options.kill.aborted) this.setPaused(false)
    const openWindows = async (): Promise<GameWindows> => await this.#openWindows()
    this.#ending ??= endGame({ ...this.#options, tree: this.#tree, openWindows, hadWindow: this.#hadWindow })
    this.#stopping.abort()
    await this.#ending
  }

  /** Counts these processes as the game's, also if they have cleared their environment. */
  adopt(children: readonly Child[]): void {
    for (const { pid, status } of children) if (pid !== undefined && status === undefined) this.#tree.add(pid)
  }

  /** Stops or continues the game. Helpers keep running, because programs outside the room may use them. */
  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused || this.#ending !== undefined) return
    this.#isPaused = isPaused
    // Parents stop first and continue last, so that no shell sees a stopped job.
    if (!isPaused) return signalAll(this.#pids().toReversed(), 'SIGCONT')
    for (let scan = 0; scan < PAUSE_SCANS; scan++) {
      const pids = this.#tree.list().flatMap(({ pid, program }) => (isHelper(program) ? [] : pid))
      signalAll(pids, 'SIGSTOP')
    }
  }

  /** ERR_WINE_IN_USE where the game has joined a wineserver from outside the room. */
  wineProblem(): Error | undefined {
    return foreignPrefixError(this.#pids())
  }

  #pids(): number[] {
    return this.#tree.list().map(({ pid }) => pid)
  }

  async #openWindows(): Promise<GameWindows> {
    return await openGameWindows(this.#options, () => this.#pids())
  }

  async #watchForWindow(): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted && !this.#hadWindow) {
      try {
        using windows = await this.#openWindows()
        while (!signal.aborted && (await windows.list()).length === 0) await pause(WINDOW_POLL_MS, signal)
        this.#hadWindow = !signal.aborted
      } catch {
        // The desktop is busy or gone; its own step reports that.
        await pause(WINDOW_POLL_MS, signal)
      }
    }
  }
}
