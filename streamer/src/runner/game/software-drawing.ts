// SPDX-License-Identifier: Apache-2.0
// The environment of a game that the CPU draws. A preloaded library (native/preload/drawing) gives it vsync, and SDL's
// software renderer if it needs no OpenGL. Pure.

import { dirname, join } from 'node:path'
import { refreshHzOf } from '../desktop/refresh-rate.ts'
import type { Rates } from '../desktop/refresh-rate.ts'
import { DRAWING_LIBRARY } from '../../system/gamepad-library.ts'

type Variables = Readonly<Record<string, string>>

/** Adds the library to the LD_PRELOAD of `env`. It comes last, so that an overlay draws before the wait for vsync. */
export function withDrawingLibrary(env: Variables, { LD_PRELOAD: gamepadLibrary }: Variables): Variables {
  if (gamepadLibrary === undefined) return env
  const library = join(dirname(gamepadLibrary), DRAWING_LIBRARY)
  return { ...env, LD_PRELOAD: env['LD_PRELOAD'] ? `${env['LD_PRELOAD']}:${library}` : library }
}

/** Completes the environment of a game on the room's own desktop. The room's variables win. */
export function withSoftwareDrawing(game: Variables, gamepadEnv: Variables, rates: Rates): Variables {
  const desktop = game['WAYLAND_DISPLAY'] === undefined ? 'xvfb' : 'labwc'
  return {
    // Otherwise SDL shows even a plain window surface through OpenGL. On Wayland it has no other way.
    ...(desktop === 'xvfb' && { SDL_FRAMEBUFFER_ACCELERATION: '0' }),
    NESTRI_VSYNC_HZ: String(refreshHzOf(desktop, rates)),
    ...withDrawingLibrary(game, gamepadEnv),
  }
}
