// SPDX-License-Identifier: Apache-2.0
// Detects a TV or a handheld console, on which the window starts in fullscreen.

import { globSync, readFileSync } from 'node:fs'
import type { Environment } from '@nestri/protocol'

/** That of 40 inches. Not the diagonal: wide monitors have a longer one. */
const TELEVISION_HEIGHT_CM = 49
/** Where a screen tells its height (VESA E-EDID, 3.6.2). */
const HEIGHT_BYTE = 22

/** `edids`: what each connector says of its screen; empty where it has none. */
export function isTelevision(env: Environment, edids: readonly Uint8Array[] = readEdids()): boolean {
  if (env['XDG_CURRENT_DESKTOP'] === 'gamescope' || !(env['DISPLAY'] || env['WAYLAND_DISPLAY'])) return true
  const heights = edids.flatMap((edid) => edid[HEIGHT_BYTE] ?? [])
  return heights.length > 0 && heights.every((cm) => cm >= TELEVISION_HEIGHT_CM)
}

function readEdids(): Uint8Array[] {
  try {
    return globSync('/sys/class/drm/card*-*').map((connector) => readFileSync(`${connector}/edid`))
  } catch {
    // A sandbox hides them.
    return []
  }
}
