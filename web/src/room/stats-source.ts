// SPDX-License-Identifier: Apache-2.0
// Where the statistics of a room's page come from.

import type { InputSender } from './input/input-sender.ts'
import type { MediaPath } from './media/media-path.ts'
import type { Player } from './media/player.ts'
import type { StatsSource } from './stats/stats.ts'

export function statsSourceOf(media: MediaPath, player: Player, sender: () => InputSender): StatsSource {
  return {
    connection: () => {
      const pc = media.connection?.pc
      const { track } = player
      return pc === undefined || track === undefined ? undefined : { pc, track }
    },
    rendition: () => player.rendition,
    backlogBytes: () => media.inputConnection?.backlogBytes ?? 0,
    sender,
  }
}
