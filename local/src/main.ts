// SPDX-License-Identifier: Apache-2.0
// The launcher behind `npm start`: one machine, one room. All wiring is here.

import { runApp, standardOutput, systemClock } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { USAGE } from './arguments.ts'
import { readConfig } from './config.ts'
import { GameQuit } from './game-quit.ts'
import { launch } from './launch.ts'
import { loadRoom, readArguments, startNotes } from './prepare.ts'
import { Screen } from './screen.ts'

/** Time for everything but the game to end, in ms. */
const CLOSE_MS = 4_700
/** npm forwards the Ctrl-C that the terminal has already sent us, late on a busy machine. That must not kill a game that saves. */
const NPM_SAME_SIGNAL_MS = 1_000

const config = readConfig()
const screen = new Screen({
  write: standardOutput.write,
  colour: config.colour,
  now: systemClock.monotonicMs,
  clock: () => new Date().toTimeString().slice(0, 8),
})

let quit: GameQuit | undefined

async function main(app: App): Promise<void> {
  const args = readArguments(config.args)
  if (args.help) {
    screen.line(USAGE)
    return
  }
  const room = loadRoom(args.file, config.workingFolder)
  if (args.check) {
    screen.line(`${room.file} is a valid NestriRoom`)
    for (const note of startNotes(room, config, args)) screen.line(`Note: ${note}.`)
    return
  }
  quit = new GameQuit(room.room, args.display)
  await launch(app, { args, config, room, screen, quit })
}

await runApp(
  {
    name: 'local',
    logLevel: 'warn',
    closeDeadlineMs: () => CLOSE_MS + (quit?.graceMs ?? 0),
    ...(config.env['npm_lifecycle_event'] === undefined ? {} : { sameSignalMs: NPM_SAME_SIGNAL_MS }),
  },
  main,
)
