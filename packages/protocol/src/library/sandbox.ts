// SPDX-License-Identifier: Apache-2.0
// What a host sees and decides about the sandboxes of a library on one machine (docs/sandbox.md).

export const NETWORKS = ['none', 'internet', 'host'] as const
export type Network = (typeof NETWORKS)[number]

export interface SandboxView {
  network: Network
  /** Whether the host has chosen the network on the page, which wins over the game's file. */
  isChosen: boolean
  /** One text for each of the host's folders and files that the game gets. */
  folders: string[]
  /** Sentences without a full stop. */
  warnings: string[]
}

/** A game that people can play. */
export interface SandboxedGame extends SandboxView {
  id: string
  title: string
}

/** A game file or cover that a game may have written. It is not used until the host confirms it. */
export interface ChangedFile {
  /** Names this very content. */
  id: string
  path: string
  /** What its games would run and reach; empty for a cover. */
  lines: string[]
}
