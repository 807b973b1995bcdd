// SPDX-License-Identifier: Apache-2.0
// Which ROMs get run-ahead, and the variables of a game that switch RetroArch's two speed-ups.

/** `1` hides a frame of the game's lag. Found and collected ROMs get it from `runAheadEnv`. */
export const RUN_AHEAD_VARIABLE = 'RETROARCH_RUN_AHEAD'
/** `0` keeps a ROM at its console's exact frame rate, whatever the player's screen. */
export const FOLLOW_SCREEN_VARIABLE = 'RETROARCH_FOLLOW_SCREEN'

/**
 * By core, the systems of its cartridges. A test counts frames for each core (retroarch-run-ahead.test.ts). Games on
 * discs and disks are missing, because cores write their saves themselves, also during a frame that is taken back.
 */
const SYSTEMS_OF_CORE = new Map<string, readonly string[]>([
  ['gambatte', ['Nintendo - Game Boy', 'Nintendo - Game Boy Color']],
  ['nestopia', ['Nintendo - Nintendo Entertainment System']],
  ['snes9x', ['Nintendo - Super Nintendo Entertainment System']],
  ['genesis_plus_gx', ['Sega - Mega Drive - Genesis', 'Sega - Master System - Mark III', 'Sega - Game Gear']],
])

/** @param core such as `gambatte` */
export function canRunAhead(core: string): boolean {
  return SYSTEMS_OF_CORE.has(core)
}

/**
 * What to add to `runner.env` of a ROM's room. Runners of earlier releases ignore it.
 * @param system libretro's name, such as `Nintendo - Game Boy`
 */
export function runAheadEnv(system: string, core: string): { name: string; value: string }[] {
  return SYSTEMS_OF_CORE.get(core)?.includes(system) ? [{ name: RUN_AHEAD_VARIABLE, value: '1' }] : []
}
