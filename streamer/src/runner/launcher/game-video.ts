// SPDX-License-Identifier: Apache-2.0
// Fits the room's desktop and the video settings of RetroArch or Doom to each other.

import { basename } from 'node:path'
import { fromStreamerEnv, GAME_ENV_PREFIX, NESTRI_ROOM_DEFAULT_SPEC, streamerEnv } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import { allowedSize } from '../../stream/video-layout.ts'
import type { RunnerConfig } from '../config.ts'
import { gameEnv } from '../environments.ts'
import { fitDoom, restoreDoom } from './doom-video.ts'
import { fitRetroArch, hasOwnLook, restoreRetroArch } from './retroarch/video.ts'

type Variables = Readonly<Record<string, string>>

const GAMES = [
  { program: 'retroarch', fit: fitRetroArch, restore: restoreRetroArch },
  { program: 'chocolate-doom', fit: fitDoom, restore: restoreDoom },
]

/** Passes the layout on to the game. A player with a look of their own in RetroArch gets an ordinary desktop instead. */
export function withGameLayout(config: RunnerConfig): RunnerConfig {
  const { settings, env } = config
  const { pixelArt, aspectRatio, resolution } = streamerEnv
  if (!settings.pixelArt && settings.aspectRatio === '') return config
  if (!needsOrdinaryDesktop(config)) {
    const ofGame = {
      [GAME_ENV_PREFIX + resolution.name]: resolution.format(settings.resolution),
      ...(settings.pixelArt && { [GAME_ENV_PREFIX + pixelArt.name]: 'true' }),
      ...(settings.aspectRatio && { [GAME_ENV_PREFIX + aspectRatio.name]: settings.aspectRatio }),
    }
    return { ...config, env: { ...env, ...ofGame } }
  }
  const size =
    settings.videoMaxSize === '' ? settings.resolution : allowedSize(NESTRI_ROOM_DEFAULT_SPEC.display, settings)
  const ordinary = { ...env, [pixelArt.name]: '', [aspectRatio.name]: '', [resolution.name]: resolution.format(size) }
  return { ...config, env: ordinary, settings: fromStreamerEnv(ordinary).settings }
}

/** Changes a known game's settings for one run. Call the result once the game has ended. Neither throws. */
export function fitGameVideo(command: readonly string[], env: Variables, warn: (message: string) => void): () => void {
  const game = GAMES.find(({ program }) => runs(command, program))
  const attempt = (change: () => void): void => {
    try {
      change()
    } catch (error) {
      warn(`the game's video settings stay as they are: ${messageOf(error)}`)
    }
  }
  attempt(() => game?.fit(env, command))
  return () => attempt(() => game?.restore(env))
}

function needsOrdinaryDesktop({ settings, env }: RunnerConfig): boolean {
  const ofGame = gameEnv(env, { runId: '', folder: '' }, {})
  try {
    return runs(settings.launchCommand, 'retroarch') && ofGame['HOME'] !== '' && hasOwnLook(ofGame)
  } catch {
    // Settings that cannot be read cannot be fitted either.
    return true
  }
}

/** Whether a command starts `program`, directly or through a wrapper such as `env`. */
export function runs(command: readonly string[], program: string): boolean {
  return command.some((word) => basename(word) === program)
}
