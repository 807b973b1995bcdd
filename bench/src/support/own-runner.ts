// SPDX-License-Identifier: Apache-2.0
// Starts a runner as the launcher does, from its bundle and with its V8 flags, so that its memory is that of a room.

import { pathToFileURL } from 'node:url'
import { NODE, type Program, type Relay, roomIsLive, ROOT, runnerEnv, startProgram } from '@nestri/e2e'
import { ownProgram, RUNNER_V8_FLAGS } from '@nestri/runtime'

/** Starts a runner that captures its own desktop, and waits until its room is live. */
export async function openOwnRunner(
  relay: Relay,
  room: string,
  settings: Readonly<Record<string, string>>,
): Promise<Program> {
  await using stack = new AsyncDisposableStack()
  const program = ownProgram('./main', pathToFileURL(`${ROOT}streamer/src/runner/main.ts`).href)
  const args = [...RUNNER_V8_FLAGS, '--conditions=source', program]
  const env = await runnerEnv(relay, { room, env: { NESTRI_CAPTURE: 'x11', ...settings } })
  const runner = stack.use(startProgram({ name: 'runner', command: NODE, args, env }))
  await roomIsLive(relay, room, runner)
  stack.move()
  return runner
}
