// SPDX-License-Identifier: Apache-2.0
// Where the statistics of a room's page come from.

import type { InputSender } from './input/input-sender.ts'
import type { MediaPath } from './media/media-path.ts'
import type { Player } from './media/player.ts'
import type { StatsSource } from './stats/stats.ts'

export function statsSourceOf(media: MediaPath, player: Player, sender: () => InputSender): StatsSource {
  return {
    read: async () => player.track && (await media.connection?.read(player.track)),
    timesOf: (metadata) => player.track && media.connection?.timesOf(player.track, metadata),
    rendition: () => player.rendition,
    backlogBytes: () => media.inputConnection?.backlogBytes ?? 0,
    sender,
  }
}
