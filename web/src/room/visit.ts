// SPDX-License-Identifier: Apache-2.0
// What the library tells a room page that it shows inside its own document.

import type { InputEvent } from '@nestri/protocol'

export interface Visit {
  /** In place of the room's name. */
  title: string
  /** Closes the page. */
  signal: AbortSignal
  onVideo?: () => void
  onInput?: (event: InputEvent) => void
  onMenu: () => void
  onLeave: () => void
  /** The relay accepts neither the pass nor the resume token. */
  onPassRefused: () => void
}
