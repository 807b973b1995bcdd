// SPDX-License-Identifier: Apache-2.0
// Starts a room's runner on a host and keeps it running.

import type { NestriRoom } from '@nestri/protocol'
import { runnerClaims } from '@nestri/room'
import type { SupervisedProcess } from '@nestri/runtime'
import type { Arguments } from './arguments.mjs'
import type { Host } from './host.ts'
import { markOf, nameAtRelay } from './plan/plan-input.ts'
import { endMarkedProcesses } from './process/marked-processes.ts'
import { programCommand } from './process/programs.ts'
import { superviseProgram } from './process/supervise.ts'
import { SANDBOX_FOLDER } from './sandbox/sandbox.ts'
import type { Sandbox } from './sandbox/sandbox.ts'
import { parseStepChange } from './terminal/child-output.ts'
import type { StepChange } from './terminal/child-output.ts'
import type { Screen } from './terminal/screen.ts'

/** Runner and relay end one after the other. Together they take less than 5 s, plus the game's grace period. */
const RUNNER_GRACE_MS = 3_400

export interface RunnerOptions {
  room: NestriRoom
  /** Tells this run of the room from earlier ones. */
  uid: string
  /** Marks its processes. It starts with the host's own, which is enough for a single room. */
  runId: string
  /** Undefined = the user's own. */
  home: string | undefined
  sandbox: Sandbox | undefined
  args: Pick<Arguments, 'display' | 'verbose'>
  screen: Screen
  gameGraceMs: number
  wasLive: () => boolean
  onStep: (change: StepChange) => void
}

/** Disposing of the result lets the game save, and ends the runner. */
export function startRunner({ plan, input, sign }: Host, options: RunnerOptions): SupervisedProcess {
  const { room, uid, runId, home, sandbox, args, screen } = options
  const subject = { name: nameAtRelay(input, room), session: room.spec.session }
  const onStdout = (line: string): void => {
    const change = parseStepChange(line)
    if (change !== undefined) options.onStep(change)
  }
  return superviseProgram({
    name: 'the runner',
    start: async (epoch) => {
      const token = await sign(runnerClaims(subject, { uid, epoch }))
      const place = { room, runId, display: args.display, home, sandboxFolder: sandbox && SANDBOX_FOLDER }
      const env = plan.runnerEnv(place, { epoch, token })
      const within = sandbox?.commandFor(env['NODE_EXTRA_CA_CERTS'])
      return programCommand('runner', { env, screen, verbose: args.verbose, onStdout, within })
    },
    everWorked: options.wasLive,
    retriesItself: true,
    sweep: (epoch) => endMarkedProcesses(markOf(runId, 'runner', epoch), { graceMs: 0 }),
    onStatus: (line) => screen.status(line),
    graceMs: RUNNER_GRACE_MS + options.gameGraceMs,
  })
}
