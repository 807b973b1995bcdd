// SPDX-License-Identifier: Apache-2.0
// What the library tells a room page that it shows inside its own document.

import type { InputEvent } from '@nestri/protocol'
import type { ViewerSample } from './stats/stats.ts'

export interface Visit {
  /** In place of the room's name. */
  title: string
  /** `gamepad`: no video or sound. `screen`: others play, and this page is no player. Unset: it shows and plays. */
  mode?: 'gamepad' | 'screen' | undefined
  /** A ROM's system as the library names it, such as `NES`. Unset for other games. */
  system?: string | undefined
  /** Of the game. */
  description?: string | undefined
  /** A tester has no library and keeps no saves, and `onLeave` ends their game. */
  isTester?: boolean
  /** If no seat is free, the relay gives a session's owner the first one without asking its holder. */
  isOwner?: boolean
  /** Closes the page. */
  signal: AbortSignal
  /** The first frame is shown or, in the mode `gamepad`, input can be sent. */
  onVideo?: () => void
  /** The page begins to say that this browser cannot decode the room's video. */
  onUndecodable?: () => void
  onInput?: (event: InputEvent) => void
  /** Once a second, while there is a video track. */
  onSample?: (sample: ViewerSample) => void
  onLeave: () => void
  /** The relay accepts neither the pass nor the resume token. */
  onPassRefused: () => void
}

export type MenuPane = 'states' | 'players' | 'controls' | 'settings' | 'quit'
/** Opens the game's menu, by default at its first level. `toggle` closes it if it is open. */
export type OpenMenu = (at?: MenuPane | 'toggle') => void

/** A question that waits beside the game. Its first answer is highlighted. */
export interface Question {
  title: string
  text: string
  answers: readonly { label: string; onChoose: () => void }[]
}
