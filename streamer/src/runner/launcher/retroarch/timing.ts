// SPDX-License-Identifier: Apache-2.0
// Decides what the states library (native/preload/states) may change in the timing of RetroArch's frames. None of it is
// stored in RetroArch's settings.

import { readBoolean } from '@nestri/protocol'
import { canRunAhead, FOLLOW_SCREEN_VARIABLE, RUN_AHEAD_VARIABLE } from '@nestri/roms'
import { RetroArchConfig, settingIn } from './config-file.ts'
import { overridesOf } from './overrides.ts'
import { readCommand } from './roms.ts'

type Variables = Readonly<Record<string, string>>

/** RetroArch's own settings for run-ahead, with their defaults. */
const RUN_AHEAD_DEFAULTS = { run_ahead_enabled: 'false', run_ahead_frames: '1', preemptive_frames_enable: 'false' }
/** With these, RetroArch paces frames by its own timer, and leaves the rate of the sound alone. */
const OWN_TIMER = { vrr_runloop_enable: 'true', video_vsync: 'false' }
/** Bounds the time that a start spends on a hostile home. */
const MAX_OVERRIDES = 200
/** The library hands a whole frame of sound on at once. With the usual 20 ms, a busy machine then loses speed. */
const SOUND_BUFFER = { PULSE_LATENCY_MSEC: '40' }
/** Tells the states library to pace the frames, and to leave saves and states to RetroArch. */
export const PACING_ONLY_VARIABLE = 'NESTRI_PACING_ONLY'

/**
 * The variables that a RetroArch with checkpoints gets.
 * @param env of the game, without desktop and sound
 * @param playsByAlsa such a room's programs are silent with a small sound buffer
 * @throws {Error} if the settings cannot be read
 */
export function timingEnv(env: Variables, command: readonly string[], playsByAlsa = false): Variables {
  const { core, romIndex = -1 } = readCommand(command)
  const isWanted = readBoolean(env[RUN_AHEAD_VARIABLE]) === true && canRunAhead(core, command[romIndex] ?? '')
  return {
    ...soundBuffer(env, playsByAlsa),
    ...(isWanted && !hasOwnRunAhead(new RetroArchConfig(env)) && { NESTRI_RUN_AHEAD: '1' }),
  }
}

/** As `timingEnv`, for a RetroArch without checkpoints. It gets no run-ahead. */
export function pacingOnlyEnv(env: Variables, playsByAlsa: boolean): Variables {
  return { ...soundBuffer(env, playsByAlsa), [PACING_ONLY_VARIABLE]: '1' }
}

function soundBuffer(env: Variables, playsByAlsa: boolean): Variables {
  return playsByAlsa || 'PULSE_LATENCY_MSEC' in env ? {} : SOUND_BUFFER
}

/** False if the host has switched that off. */
export function wantsToFollowScreen(env: Variables): boolean {
  return readBoolean(env[FOLLOW_SCREEN_VARIABLE]) !== false
}

/** Whether a RetroArch that has started may follow the player's screen. False if its settings cannot be read. */
export function followsScreen(env: Variables, command: readonly string[]): boolean {
  try {
    const config = new RetroArchConfig(env)
    const hasOwnTimer = Object.entries(OWN_TIMER).every(([key, value]) => config.get(key) === value)
    const isWanted = wantsToFollowScreen(env)
    return (
      isWanted && hasOwnTimer && !readCommand(command).hasOwnConfig && !isOverridden(config, Object.keys(OWN_TIMER))
    )
  } catch {
    return false
  }
}

function hasOwnRunAhead(config: RetroArchConfig): boolean {
  const isChanged = Object.entries(RUN_AHEAD_DEFAULTS).some(([key, usual]) => (config.get(key) ?? usual) !== usual)
  return isChanged || isOverridden(config, Object.keys(RUN_AHEAD_DEFAULTS))
}

function isOverridden(config: RetroArchConfig, keys: readonly string[]): boolean {
  return overridesOf(config)
    .slice(0, MAX_OVERRIDES)
    .map((file) => config.filesAt(file).read(file)?.toString() ?? '')
    .some((text) => keys.some((key) => settingIn(text, key) !== undefined))
}
