// SPDX-License-Identifier: Apache-2.0
// Which processes belong to a game, and which of those are only helpers.

import { listProcesses, markedProcesses, processEntry } from '@nestri/runtime'
import type { ProcessEntry } from '@nestri/runtime'

/**
 * Programs that serve others and never are the game: buses, agents, Wine's services, reporters of crashes. Names as the
 * kernel knows them, at most 15 characters.
 */
const HELPERS = [
  /^(dbus-|gpg-agent|ssh-agent|keyboxd|dirmngr|gnome-keyring|at-spi|gvfsd|dconf|gconfd|xdg-|xsettingsd|ibus|fcitx)/,
  /^(pulseaudio|pipewire|wireplumber)/,
  /^(wineserver|wineboot|rundll32|wineconsole|services\.exe|winedevice\.exe|plugplay\.exe|svchost\.exe|rpcss\.exe|explorer\.exe|conhost\.exe)/,
  /crash(pad|handl|report)/i,
] as const

/** Whether a program of this name serves others. Pure. */
export function isHelper(name: string): boolean {
  return HELPERS.some((pattern) => pattern.test(name))
}

/**
 * The processes with the game's mark, those that were added, and all their descendants: a launcher may clear the environment,
 * and Chromium overwrites its own. A process that was found once stays in the tree after its parent has gone.
 */
export class GameTree {
  readonly #mark: string
  /** Start times by pid, since pids are reused. */
  #known = new Map<number, string>()

  constructor(mark: string) {
    this.#mark = mark
  }

  add(pid: number): void {
    const entry = processEntry(pid)
    if (entry !== undefined) this.#known.set(pid, entry.startTime)
  }

  /** The living ones. */
  list(): ProcessEntry[] {
    const marked = markedProcesses(this.#mark)
    const all = listProcesses()
    const found = new Set(
      all.filter(({ pid, startTime }) => marked.includes(pid) || this.#known.get(pid) === startTime),
    )
    // Iterating over a Set also visits what is added meanwhile.
    for (const { pid } of found) for (const one of all) if (one.parent === pid) found.add(one)
    this.#known = new Map([...found].map(({ pid, startTime }) => [pid, startTime]))
    return [...found]
  }
}
