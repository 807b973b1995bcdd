// SPDX-License-Identifier: Apache-2.0
// The launcher behind `npm start`: a host with one room. All wiring is here.

import { runApp, standardOutput, systemClock } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { USAGE } from './arguments.mjs'
import { readConfig } from './config.ts'
import { Host } from './host.ts'
import { loadRoom, readArguments, startNotes, withPrograms } from './prepare.ts'
import { RoomRun, takeHome } from './room-run.ts'
import type { RoomRunOptions } from './room-run.ts'
import { GameQuit } from './terminal/game-quit.ts'
import { Screen } from './terminal/screen.ts'
import { summary } from './terminal/summary.ts'

/** Time for everything but the game to end, in ms. */
const CLOSE_MS = 4_700
/** npm forwards the Ctrl-C that the terminal has already sent us, late on a busy machine. That must not kill a game that saves. */
const NPM_SAME_SIGNAL_MS = 1_000
/** Exit status after a second Ctrl-C (runApp). */
const EXIT_SECOND_SIGNAL = 130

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
  await launch(app.stack, { ...withPrograms(room, config, args), args, screen, quit, signal: app.signal })
}

/** Runs the room until its signal aborts. */
async function launch(stack: AsyncDisposableStack, options: RoomRunOptions): Promise<void> {
  const { args, room, quit, signal } = options
  // First taken and last released: the next room that waits for this home may want the same ports.
  const home = stack.use(await takeHome(options, config))
  const host = stack.use(await Host.open({ args, config, screen, gameGraceMs: quit.graceMs }))
  screen.line(`${summary(room, args.display)}\n`)
  // Ctrl-Z would stop only this process, and leave the game running without supervision.
  process.on('SIGTSTP', () =>
    screen.status('Ctrl-Z does not stop a room. Ctrl-C ends it; if you see the shell prompt, type fg first'),
  )
  await host.start(signal)
  if (signal.aborted) return
  const run = stack.use(new RoomRun(host, home, options))
  // A second Ctrl-C exits without disposing of anything. After any other exit the children shut down by themselves, so
  // that the game can save.
  process.once('exit', (code) => {
    if (code !== EXIT_SECOND_SIGNAL) return
    run.kill()
    host.kill()
    const message = quit.killedMessage()
    if (message !== undefined) screen.status(message)
  })
  await run.follow()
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
