// SPDX-License-Identifier: Apache-2.0
// Adapts the demo to where this machine keeps Doom's data, or to its absence.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '@nestri/runtime'
import type { RoomToRun } from './prepare.ts'
import { launchCommand } from '../terminal/summary.ts'

/** Debian's first. */
const WAD_FOLDERS = ['/usr/share/games/doom', '/usr/share/doom', '/usr/share/freedoom', '/usr/local/share/games/doom']
const NO_DOOM =
  'this is a test pattern, because the demo game needs chocolate-doom and freedoom; install both to play it'

/** @param isDefault whether the user named no file, and so did not ask for Doom */
export function withDemo(given: RoomToRun, path: string, isDefault: boolean): RoomToRun {
  const { room, notes } = given
  const { spec } = room
  if (spec.flavor !== 'demo' || spec.runner.launchCommand.length > 0 || spec.capture === 'test') return given
  const command = launchCommand(spec, undefined)
  const wad = WAD_FOLDERS.map((folder) => join(folder, 'freedoom1.wad')).find((file) => existsSync(file))
  if (wad !== undefined && findProgram(command[0] ?? '', path) !== undefined) {
    if (command.includes(wad)) return given
    const runner = { ...spec.runner, launchCommand: command.map((word) => (word.endsWith('.wad') ? wad : word)) }
    return { ...given, room: { ...room, spec: { ...spec, runner } } }
  }
  return isDefault
    ? { ...given, room: { ...room, spec: { ...spec, capture: 'test' } }, notes: [...notes, NO_DOOM] }
    : given
}
