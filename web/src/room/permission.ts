// SPDX-License-Identifier: Apache-2.0
// Whether a room's page may send input. Pure.

import { isSwitchOff } from '@nestri/protocol'
import type { Permission } from './gamepad-control.ts'
import type { SeatKeeper } from './seat-keeper.ts'
import type { ScreenInput } from './ui/screens.ts'

export function permissionOf(
  { role, offer, isKnown }: SeatKeeper,
  { connection: { kind }, roomState }: Pick<ScreenInput, 'connection' | 'roomState'>,
  isPaused: boolean,
): Permission {
  if (role !== 'player' || offer.mine === undefined) return 'no'
  if (kind === 'refused' || kind === 'finished' || isSwitchOff(roomState?.outlook?.cause)) return 'no'
  return kind === 'joined' && isKnown && roomState?.state === 'live' && !isPaused ? 'yes' : 'paused'
}
