// SPDX-License-Identifier: Apache-2.0
// Does the operator's part on one machine: runs a room for each of the portal's wishes. The sessions end with the
// launcher, so their document stays in memory.

import type { DocumentStore, RoomStatus } from '@nestri/portal'
import { parseMessage } from '@nestri/protocol'
import type { EncoderInfo } from '@nestri/protocol'
import { wishList } from '@nestri/protocol/library'
import { SessionRun } from './session-run.ts'
import type { SessionOptions } from './session-run.ts'
import type { OnFiles } from './tester-session.ts'

export class Sessions implements DocumentStore, AsyncDisposable {
  readonly name = 'the list of sessions'
  /** Gets the files of a tester's session. */
  onFiles: OnFiles = () => undefined
  readonly #options: SessionOptions
  readonly #runs = new Map<string, SessionRun>()
  #text: string | undefined

  constructor(options: SessionOptions) {
    this.#options = options
  }

  get rooms(): Map<string, RoomStatus> {
    return new Map([...this.#runs].map(([room, { status }]) => [room, status]))
  }

  async read(): Promise<string | undefined> {
    return this.#text
  }

  async write(text: string): Promise<void> {
    const { sessions } = parseMessage(wishList, text, Infinity)
    this.#text = text
    for (const wish of sessions)
      if (!this.#runs.has(wish.room)) this.#runs.set(wish.room, new SessionRun(wish, this.#options, this.onFiles))
    for (const [room, run] of this.#runs) {
      if (sessions.some((wish) => wish.room === room)) continue
      run.end()
      void run.done.then(() => this.#runs.delete(room) && this.#options.onChange())
    }
  }

  onEncoders(encoders: readonly { room: string; encoder: EncoderInfo }[]): void {
    for (const { room, encoder } of encoders) this.#runs.get(room)?.onEncoder(encoder)
  }

  kill(): void {
    for (const run of this.#runs.values()) run.kill()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const runs = [...this.#runs.values()]
    const hint = this.#options.args.service ? '' : '; press Ctrl-C again to kill them'
    if (runs.length > 0) this.#options.screen.status(`waiting for the games to save${hint}`)
    for (const run of runs) run.end()
    await Promise.all(runs.map(({ done }) => done))
  }
}
