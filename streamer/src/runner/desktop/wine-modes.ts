// SPDX-License-Identifier: Apache-2.0
// Gives Windows games real display modes under labwc, where no X11 program can set one (ADR 17). The game's Wine only
// pretends to change the mode, its explorer.exe logs that, and the runner then resizes the output.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import type { SharedScreen } from '../../stream/shared-screen.ts'
import { isPlausibleMode, USUAL_MODES } from './display-modes.ts'
import type { WindowFitter } from './window-fitter.ts'
import type { X11Connection } from './x11-connection.ts'
import { offerModes } from './x11-randr.ts'

type Variables = Readonly<Record<string, string>>

/** A process that emulates modes lists none above the desktop's size. So explorer.exe, which makes the list, does not. */
const SETTINGS = String.raw`[Software\\Wine\\X11 Driver]
"EmulateModeset"="Y"

[Software\\Wine\\AppDefaults\\explorer.exe\\X11 Driver]
"EmulateModeset"="N"`
const CHANNELS = 'explorer.exe:trace+win,explorer.exe:trace+system'
const TRACE = /^[\da-f]{4,}:trace:(win|system):/
const REAL_MODE = /:add_modes current (\d+)x(\d+)/
const NEW_MODE = /:desktop_window_proc desktop \S+ change from \S+ to \(0,0\)-\((\d+),(\d+)\)/
/** explorer.exe hides its tray at its start, and after each change that a game makes, also one to the same size. */
const ANY_MODE = /:show_window hwnd=\S+ cmd=0,/
/** Reading the list undoes a mode that is not real yet, so it waits until the game has settled. */
const RELIST_MS = 1_000

/** Changes to Wine's user.reg for a game with these variables. */
export function wineModeSettings(env: Variables): string {
  return isNeeded(env) ? SETTINGS : ''
}

/** What a game with these variables needs beside them. */
export function wineModeEnv(env: Variables): Variables {
  // The first is the default of Debian's Wine.
  return isNeeded(env) ? { WINEDEBUG: `${env['WINEDEBUG'] || 'fixme-all'},${CHANNELS}` } : {}
}

/** Returns a reader of the game's lines, which tells whether a line belongs to explorer.exe's log. */
export function wineModeReader(onMode: (size: Resolution | undefined) => void): (line: string) => boolean {
  let real: Resolution | undefined
  let isPending = false
  let hasChanged = false
  return (line) => {
    if (!TRACE.test(line)) return false
    const [found, size] = [sizeIn(line, REAL_MODE), sizeIn(line, NEW_MODE)]
    if (found !== undefined) [real, isPending] = [found, false]
    // Wine logs the runner's own changes too.
    if (size !== undefined && (isPending || !isDeepStrictEqual(size, real))) {
      isPending = true
      onMode(size)
    }
    hasChanged ||= size !== undefined
    if (hasChanged && !isPending && ANY_MODE.test(line)) onMode(undefined)
    return true
  }
}

/** Lists the usual modes on Xwayland, and sets those that `screen` is told of, until it is disposed of. */
export async function serveWineModes(
  x11: X11Connection,
  screen: SharedScreen,
  fitter: WindowFitter,
): Promise<Disposable> {
  const relist = await offerModes(x11, USUAL_MODES)
  let timer: NodeJS.Timeout | undefined
  screen.onGameMode = (size) => {
    clearTimeout(timer)
    if (size !== undefined && isPlausibleMode(size, screen.framing.size)) fitter.setGameMode(size)
    // Each change leaves Wine with the short list, until the X server reports a change of its own.
    if (size === undefined) timer = setTimeout(relist, RELIST_MS)
  }
  return {
    [Symbol.dispose]: () => {
      clearTimeout(timer)
      screen.onGameMode = undefined
    },
  }
}

/** Proton scales games in its own way. */
function isNeeded(env: Variables): boolean {
  return 'WAYLAND_DISPLAY' in env && !('PROTONPATH' in env)
}

function sizeIn(line: string, pattern: RegExp): Resolution | undefined {
  const [, width, height] = pattern.exec(line) ?? []
  return width === undefined ? undefined : { widthPx: Number(width), heightPx: Number(height) }
}
