// SPDX-License-Identifier: Apache-2.0
// Starts programs as their users do, by command line and environment, and keeps what they print.

import { type Channel, channel } from 'node:diagnostics_channel'
import { join } from 'node:path'
import { type Child, RUNNER_V8_FLAGS, spawnChild } from '@nestri/runtime'
import { baseEnv, NODE, ROOT, VERBOSE } from './config.ts'

/** Every line of every program and page, as `{ source, line }`. */
export const OUTPUT: Channel = channel('nestri-e2e-output')

/** A program with everything it printed. */
export interface Program extends AsyncDisposable {
  child: Child
  /** Lines of standard output and error, in order of arrival. */
  lines: string[]
  out: string[]
  err: string[]
}

export interface ProgramOptions {
  name: string
  command: string
  args?: readonly string[]
  env?: Readonly<Record<string, string>>
}

/** Starts any program with the base environment plus `env`. */
export function startProgram({ name, command, args = [], env = {} }: ProgramOptions): Program {
  const lines: string[] = []
  const out: string[] = []
  const err: string[] = []
  const into = (stream: string[]) => (line: string) => {
    stream.push(line)
    lines.push(line)
    OUTPUT.publish({ source: `${name}-${child.pid}`, line })
    if (VERBOSE) process.stderr.write(`[${name}] ${line}\n`)
  }
  const child: Child = spawnChild({
    name,
    command,
    args,
    env: { ...baseEnv(), ...env },
    onStdout: into(out),
    onStderr: into(err),
  })
  return {
    child,
    lines,
    out,
    err,
    [Symbol.asyncDispose]: async () => {
      await child.stop({ graceMs: 6_000 })
    },
  }
}

/** Starts one of our own entry points, e.g. `relay/src/main.ts`. `prefix` is a command that execs its arguments. */
export function startOurs(
  entry: string,
  env: Readonly<Record<string, string>>,
  args: readonly string[] = [],
  prefix: readonly string[] = [],
): Program {
  const flags = [...(entry.endsWith('/runner/main.ts') ? RUNNER_V8_FLAGS : []), '--conditions=source']
  const [command = NODE, ...words] = [...prefix, NODE, ...flags, join(ROOT, entry), ...args]
  return startProgram({ name: entry.split('/')[0] ?? entry, command, args: words, env })
}
