// SPDX-License-Identifier: Apache-2.0
// A game in the portal's lists.

import type { SandboxView } from './sandbox.ts'

export interface GameView {
  id: string
  title: string
  seats: number
  /** `seats` is only its system's default, so the game may be for one player. */
  hasUnknownPlayers?: true
  /** The cover is at `portal/covers/<id>?v=<cover>`. It may still fail to load. */
  cover?: string
  /** Whose saves it uses. */
  home: 'person' | 'none' | 'host'
  /** Why it cannot be played. */
  problem?: string
  system?: string
  needsKeyboard?: true
  /** It continues where its last session ended, unless `play` says `fresh`. */
  isEmulated?: true
}

/** A discovered game. One whose `home` is `host` runs outside the sandbox, where players reach the host's files and the accounts. */
export interface FoundView extends GameView {
  source: string
  sandbox?: SandboxView
  isShared: boolean
  groups: string[]
  /** It may be a version of the PC game that was in the folder of this name. `confirm-same-game` says that it is. */
  mayBe?: string
}
