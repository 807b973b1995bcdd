// SPDX-License-Identifier: Apache-2.0
// `nestri check`: plays a game once in a room of its own, as a tester gets it, and says whether it works.

import { access, constants, writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { UsageError } from '@nestri/command-line'
import { ExitError, printable, standardOutput } from '@nestri/runtime'
import { runCommand } from '../run-command.ts'
import { say } from './backup/report.ts'
import { checkRoom, checkTimes } from './check/check-room.ts'
import { findTestersGame } from './check/testers-game.ts'
import { playRoom } from './check/play-room.ts'
import { failureText } from './check/runner-log.ts'
import { readCommandConfig } from './config.ts'
import { withCluster } from './connect.ts'

await runCommand('check', async ({ values }, app) => {
  const { game: name, for: time = '60s', screenshot } = values
  if (!name) throw new UsageError('check', 'Name the game with --game.')
  const times = checkTimes(time)
  if (times === undefined)
    throw new UsageError('check', `--for must be a time from 1s to 12h, such as 90s or 5m, not "${printable(time)}".`)
  if (screenshot === '') throw new UsageError('check', '--screenshot needs the name of a file.')
  const file = screenshot && resolve(readCommandConfig().workingFolder, screenshot)
  // Nobody should learn of a wrong path only after the whole time.
  if (file !== undefined) await access(dirname(file), constants.W_OK)

  const { problem, output, png } = await withCluster(values, app, async (connection) => {
    const { game, relay } = await findTestersGame(connection, name, values.relay)
    return await playRoom(connection, checkRoom(game, relay, times), times)
  })
  if (file !== undefined && png !== undefined) await writeFile(file, png)
  if (file !== undefined)
    say(png === undefined ? `There is no picture for ${file}.` : `The last picture is in ${file}.`)
  if (problem !== undefined) throw new ExitError(1, failureText(name, problem, output))
  standardOutput.write(`Game ${name} has passed: it showed a picture, and ran for ${times.playSeconds} s.\n`)
})
