// SPDX-License-Identifier: Apache-2.0
// Runs a room as a program: reads the configuration, prints the steps, and writes why the room ended to the pod's
// termination log. The caller supplies the streamer.

import { GAME_QUIT_MESSAGE, TERMINATED_MESSAGE } from '@nestri/protocol'
import { messageOf, runApp, formatExitMessage, standardOutput } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { openCheck } from './check/game-check.ts'
import { readConfig, terminationLog } from './config.ts'
import type { RunnerConfig } from './config.ts'
import type { EarlyEncoder } from './early-encoder.ts'
import { gameGraceMs } from './game/game.ts'
import { GameHealthTracker } from './game/game-health.ts'
import { withGameLayout } from './launcher/game-video.ts'
import { runRoom } from './room.ts'
import type { OpenStream, RoomOptions } from './room.ts'
import { statusLine } from './steps/step-change.ts'
import { withCrashes, withExitStatus, withGameOutput, writeTerminationLog } from './termination.ts'

/** The time that a shutdown allows for all steps except the game: the sum of their grace periods, plus a margin. */
const CLOSE_DEADLINE_MS = 3_000

interface RunnerOptions {
  encoder?: EarlyEncoder
  /**
   * The runner's arguments, which it ignores. It warns about them, because somebody who names a game in an image's CMD
   * would otherwise not learn why the game does not start.
   */
  args?: readonly string[]
}

/**
 * Runs the room until the process is told to stop, the room ends with its game, or the room fails. Then it exits the
 * process with the matching status.
 */
export async function runRunner(
  makeStreamOpener: (log: Logger) => OpenStream,
  { encoder, args = [] }: RunnerOptions = {},
): Promise<void> {
  // An error in the configuration is thrown later, inside runApp, so that it reaches the termination log too.
  let config: RunnerConfig | undefined
  let configError: unknown
  try {
    config = readConfig()
  } catch (error) {
    configError = error
  }
  const {
    debug = false,
    verbose = false,
    parentStdin = false,
    launchCommand = [],
    graceSeconds,
  } = config?.settings ?? {}
  const tracker = new GameHealthTracker(args)
  const check = config && openCheck(config.env, tracker)
  let gameOutput: readonly string[] = []
  const onChange: RoomOptions['onChange'] = (change) => {
    if (change.step === 'game') gameOutput = change.output ?? []
    standardOutput.write(`${statusLine(change)}\n`)
    check?.onChange(change)
  }
  await runApp(
    {
      name: 'runner',
      logLevel: debug || verbose ? 'debug' : 'info',
      endWithParent: parentStdin,
      closeDeadlineMs: CLOSE_DEADLINE_MS + (launchCommand.length === 0 ? 0 : gameGraceMs(graceSeconds)),
    },
    async (app) => {
      try {
        if (config === undefined) throw configError
        if (args.length > 0)
          app.log.warn({ args }, 'the runner ignores its arguments; name the game in NESTRI_LAUNCH_CMD')
        const open = makeStreamOpener(app.log)
        const openStream: OpenStream = (stream, onStatus) => open(check?.withFrames(stream) ?? stream, onStatus)
        await runRoom({ ...withGameLayout(config), openStream, encoder, onChange, tracker }, app)
      } catch (error) {
        const exitMessage = withCrashes(formatExitMessage(error), tracker.health.crashes)
        if (!app.signal.aborted) writeTerminationLog(terminationLog(), withGameOutput(exitMessage, gameOutput))
        throw withExitStatus(error)
      }
      const reason = app.signal.aborted ? `${TERMINATED_MESSAGE}: ${messageOf(app.signal.reason)}` : GAME_QUIT_MESSAGE
      writeTerminationLog(terminationLog(), reason)
    },
  )
}
