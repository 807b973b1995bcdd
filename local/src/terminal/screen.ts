// SPDX-License-Identifier: Apache-2.0
// The launcher's terminal output: the timed steps of the start, the links, and then one line for each event.

import { printable } from '@nestri/runtime'
import { renderUnicodeCompact } from 'uqr'

export interface ScreenOptions {
  write: (text: string) => void
  colour: boolean
  /** Logs get no QR codes. */
  isTerminal?: boolean
  /** Monotonic milliseconds. */
  now: () => number
  /** Wall clock as text, e.g. `12:03:04`. */
  clock: () => string
}

export interface ShownLinks {
  player: string[]
  spectator: string[]
  /** The host's own, where those above are for friends. */
  own?: { title: string; links: string[] }
  /** The link for a QR code. */
  code?: string | undefined
  notes: string[]
}

export function linksByTitle({ player, spectator, own }: ShownLinks): Record<string, string[]> {
  return { Play: player, Watch: spectator, ...(own && { [own.title]: own.links }) }
}

export class Screen {
  readonly #options: ScreenOptions
  readonly #startedAtMs: number
  #running = false
  #hidesLinks = false

  constructor(options: ScreenOptions) {
    this.#options = options
    this.#startedAtMs = options.now()
  }

  /** One step of the start, with the time since the start. */
  step(text: string): void {
    const seconds = ((this.#options.now() - this.#startedAtMs) / 1000).toFixed(1)
    this.line(`  ${seconds.padStart(5)} s  ${printable(text)}`)
  }

  /** Something that happened: with the time of day once the room runs, as a step of the start before. */
  status(text: string): void {
    if (this.#running) this.line(`${this.#options.clock()}  ${printable(text)}`)
    else this.step(text)
  }

  /** The links; what follows are events of a running room. */
  links(shown: ShownLinks): void {
    if (this.#hidesLinks) {
      const notes = shown.notes.filter((note) => !note.startsWith('Ctrl-C'))
      return this.linkTable({}, ["nestri host-link prints the room's links.", ...notes])
    }
    if (shown.code !== undefined) this.qrCode(shown.code, 'Scan this to play.')
    this.linkTable(linksByTitle(shown), shown.notes)
  }

  /** Keeps a room's links out of the output, because others may read a service's log. */
  hideLinks(): void {
    this.#hidesLinks = true
  }

  linkTable(byTitle: Readonly<Record<string, readonly string[]>>, notes: readonly string[]): void {
    this.line('')
    for (const [title, links] of Object.entries(byTitle))
      for (const [i, link] of links.entries()) this.line(`  ${(i === 0 ? title : '').padEnd(12)}${this.#bold(link)}`)
    this.line('')
    for (const note of notes) this.line(note)
    this.run()
  }

  /** The start is over. */
  run(): void {
    this.#running = true
  }

  /** @param caption says what scanning the code does */
  qrCode(link: string, caption: string): void {
    if (this.#options.isTerminal !== true) return
    this.line('')
    // The blocks are the light modules. Without colours, the terminal is taken to be dark.
    for (const row of renderUnicodeCompact(link, { border: 2 }).split('\n')) {
      this.line(`  ${this.#options.colour ? `\u001b[97;40m${row}\u001b[0m` : row}`)
    }
    this.line(`  ${printable(caption)}`)
  }

  line(text: string): void {
    this.#options.write(`${text}\n`)
  }

  #bold(text: string): string {
    return this.#options.colour ? `\u001b[1m${text}\u001b[0m` : text
  }
}
