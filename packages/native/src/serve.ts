// SPDX-License-Identifier: Apache-2.0
// The main loop of a native child process: runs the commands on stdin, and exits when stdin ends.

import { type AnyCommand, CommandLoop, type CommandLoopOptions } from './command-loop.ts'

/** Time for closing the session; a driver that hangs must not keep the process. The host kills a little later. */
const CLOSE_DEADLINE_MS = 1_200

export interface ServeOptions<Command> extends Pick<CommandLoopOptions<Command>, 'version' | 'parse' | 'run'> {
  close: () => PromiseLike<void>
  /** A bug: the process ends after it. */
  onCrash: (error: Error) => void
}

export function writeEvent(event: object): void {
  process.stdout.write(`${JSON.stringify(event)}\n`)
}

/** Begins to serve. The result closes the session and ends the process with `status`; the reason is its last event. */
export function serve<Command extends AnyCommand>(
  options: ServeOptions<Command>,
): (status: number, reason: string) => void {
  let ending = false
  const end = (status: number, reason: string): void => {
    if (ending) return
    ending = true
    const exit = (): never => {
      writeEvent({ type: 'status', state: 'stopped', reason })
      process.exit(status)
    }
    setTimeout(exit, CLOSE_DEADLINE_MS)
    options.close().then(exit, exit)
  }
  const loop = new CommandLoop({
    ...options,
    write: (line) => process.stdout.write(`${line}\n`),
    onStop: () => end(0, ''),
  })
  process.stdin.on('data', (chunk: Buffer) => loop.push(chunk))
  process.stdin.on('end', () => loop.end())
  process.stdin.on('error', () => loop.end())
  // The host is gone or reads no more.
  process.stdout.on('error', () => process.exit(1))
  process.on('SIGTERM', () => end(0, 'received SIGTERM'))
  // A terminal's Ctrl-C reaches the whole group; the host decides what happens.
  process.on('SIGINT', () => undefined)
  process.on('uncaughtException', (error) => {
    process.stderr.write(`${error.stack ?? error.message}\n`)
    options.onCrash(error)
    process.exit(1)
  })
  return end
}
