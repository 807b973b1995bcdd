// SPDX-License-Identifier: Apache-2.0
// Starts a room's runner on a host and keeps it running.

import { lookup } from 'node:dns/promises'
import type { Arguments } from '@nestri/cli'
import { GAME_OUTPUT_PREFIX, streamerEnv } from '@nestri/protocol'
import type { NestriRoom } from '@nestri/protocol'
import { runnerClaims } from '@nestri/room'
import { messageOf, printable } from '@nestri/runtime'
import type { SupervisedProcess } from '@nestri/runtime'
import { readVerdicts, storeVerdict, verdictReader } from '../graphics/verdicts.ts'
import type { Host } from '../host/host.ts'
import { markOf, nameAtRelay } from '../plan/plan-input.ts'
import { endMarkedProcesses } from '../process/marked-processes.ts'
import { programCommand } from '../process/programs.ts'
import { superviseProgram } from '../process/supervise.ts'
import type { Sandbox } from '../sandbox/sandbox.ts'
import { parseStepChange } from '../terminal/child-output.ts'
import type { StepChange } from '../terminal/child-output.ts'
import type { Screen } from '../terminal/screen.ts'

/** Runner and relay end one after the other. Together they take less than 5 s, plus the game's grace period. */
const RUNNER_GRACE_MS = 3_400
const REVOKE_MS = 1_000

export interface RunnerOptions {
  room: NestriRoom
  /** Tells this run of the room from earlier ones. */
  uid: string
  /** Marks its processes. It starts with the host's own, which is enough for a single room. */
  runId: string
  /** Undefined = the user's own. */
  home: string | undefined
  /** The home's user name, and what `sessionEnv` gives for a library's session. */
  savesEnv: Record<string, string>
  sandbox: Sandbox | undefined
  dataFolder: string
  args: Pick<Arguments, 'display' | 'verbose'>
  screen: Screen
  gameGraceMs: number
  wasLive: () => boolean
  onStep: (change: StepChange) => void
}

export type Runner = Pick<SupervisedProcess, 'failed' | 'kill'> & AsyncDisposable

/** Disposing of the result lets the game save, ends the runner, and makes the relay refuse its tokens. */
export function startRunner(host: Host, options: RunnerOptions): Runner {
  const { plan, input, sign, client } = host
  const { room, uid, runId, home, sandbox, args, screen } = options
  const subject = { name: nameAtRelay(input, room), session: room.spec.session }
  const runner = superviseProgram({
    name: 'the runner',
    start: async (epoch) => {
      const token = await sign(runnerClaims(subject, { uid, epoch }))
      const place = { room, runId, display: args.display, home, sandbox }
      const { gpuVerdicts } = streamerEnv
      const verdicts = { [gpuVerdicts.name]: gpuVerdicts.format(await readVerdicts(options.dataFolder)) }
      const env = { ...plan.runnerEnv(place, { epoch, token }), ...options.savesEnv, ...verdicts }
      const onStdout = outputReader(options)
      const command = programCommand('runner', { env, screen, verbose: args.verbose, onStdout })
      return sandbox?.wrap(command, sandbox.network === 'internet' ? await publicAddresses(host) : []) ?? command
    },
    everWorked: options.wasLive,
    retriesItself: true,
    sweep: (epoch) => endMarkedProcesses(markOf(runId, 'runner', epoch), { graceMs: 0 }),
    onStatus: (line) => screen.status(line),
    graceMs: RUNNER_GRACE_MS + options.gameGraceMs,
  })
  return {
    failed: runner.failed,
    kill: () => runner.kill(),
    [Symbol.asyncDispose]: async () => {
      await runner[Symbol.asyncDispose]()
      const path = `/api/rooms/${subject.name}/runners/${uid}`
      await client.send('DELETE', path, { signal: AbortSignal.timeout(REVOKE_MS) }).catch((error: unknown) => {
        // The relay may be gone, or of an earlier release. A sandboxed game never had the token.
        if (args.verbose) screen.line(`the runner's token is not revoked: ${messageOf(error)}`)
      })
    },
  }
}

/** Reads the standard output of one attempt. */
function outputReader({ args, dataFolder, screen, onStep }: RunnerOptions): (line: string) => void {
  const readVerdict = verdictReader((verdict) => {
    storeVerdict(dataFolder, verdict).catch((error: unknown) =>
      screen.line(`the result of the GPU's trial is not stored, so each start repeats it: ${messageOf(error)}`),
    )
  })
  return (line) => {
    // With --verbose, the terminal shows every line anyway.
    if (line.startsWith(GAME_OUTPUT_PREFIX)) return args.verbose ? undefined : screen.line(printable(line))
    readVerdict(line)
    const change = parseStepChange(line)
    if (change !== undefined) onStep(change)
  }
}

/** A name that does not resolve leads nowhere for the game either. */
async function publicAddresses({ publicAddress }: Host): Promise<string[]> {
  const found = publicAddress === undefined ? [] : await lookup(publicAddress, { all: true }).catch(() => [])
  return found.map(({ address }) => address)
}
