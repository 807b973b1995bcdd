// SPDX-License-Identifier: Apache-2.0
// Turns a game that was found on this machine into one of the library. Pure.

import { createHash } from 'node:crypto'
import { basename } from 'node:path'
import { NESTRI_GAME_DEFAULT_SPEC, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { printable } from '@nestri/runtime'
import type { Found } from '../discovery/scan.ts'
import type { LocalGame } from './game-files.ts'

/** The accounts say which ids are shared, so the rule for them must not change. */
export function gameOf({
  source,
  key,
  title,
  command,
  cover,
  launcher,
  folders = [],
  workingDirectory = '',
}: Found): LocalGame {
  const { runner, storage, session } = NESTRI_ROOM_DEFAULT_SPEC
  const room = {
    // The flavor gives RetroArch a profile for the players' gamepads.
    flavor: basename(command[0] ?? '') === 'retroarch' ? 'retroarch' : 'custom',
    // A launcher ends before or after its game.
    runner: { ...runner, launchCommand: command, workingDirectory, onExit: launcher === 'store' ? 'restart' : 'end' },
    storage: { ...storage, folders: folders.map((path) => ({ path, readOnly: true })) },
    session: { ...session, seats: 4 },
  }
  return {
    id: `found-${createHash('sha256').update(`${source}\n${key}`).digest('hex').slice(0, 12)}`,
    source,
    coverFile: cover,
    isRom: source === 'ROMs' || source === 'RetroArch',
    spec: {
      title: printable(title).slice(0, 120),
      groups: [],
      room,
      home: { ...NESTRI_GAME_DEFAULT_SPEC.home, of: launcher ? 'host' : 'person' },
    },
  }
}
