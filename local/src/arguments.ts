// SPDX-License-Identifier: Apache-2.0
// The command line of `npm start`. Pure.

import { parseArgs } from 'node:util'

/** What the user asked for. */
export interface Arguments {
  /** Room file; undefined = the example. */
  file: string | undefined
  /** Whether other devices of the network may join. */
  lan: boolean
  /** TCP port of the page; media takes the numbers above it. 0 picks free ones, undefined = the environment's. */
  port: number | undefined
  /** Existing X display to stream, e.g. `:0`. */
  display: string | undefined
  /** Only validate the file. */
  check: boolean
  help: boolean
  /** Print everything that relay and runner log. */
  verbose: boolean
}

export const USAGE = `Runs a game on this machine and prints a link to play it in your browser.

  npm start -- [FILE] [OPTION ...]       in a clone
  nestri start [FILE] [OPTION ...]       where it is installed

  FILE          the room (a NestriRoom, see docs/configuration.md); default examples/local-room.yaml
  --lan         let other devices on your network join, over HTTPS
  --port N      port of the page; media takes the ports above it (default 8088)
  --display D   stream the existing X display D, e.g. :0, instead of a new desktop;
                this hands your real desktop, with keyboard and mouse, to every player
  --check       only check FILE and this machine
  --verbose     show everything that relay and runner log
  --help        this text

The game runs as you, without a sandbox: a player can do whatever your user can do on this machine.
Give the Play link only to people you trust. For others, use a container (docs/docker.md).

Ctrl-C ends the room and lets the game save; a second Ctrl-C kills it.
You can also set the relay's variables (docs/configuration.md).`

/** Reads the command line, or says in one sentence what is wrong with it. */
export function parseArguments(
  args: readonly string[],
): { ok: true; value: Arguments } | { ok: false; problem: string } {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true })
    const problem = problemOf(positionals, values)
    if (problem !== undefined) return { ok: false, problem }
    const { lan = false, check = false, help = false, verbose = false, display } = values
    const port = values.port === undefined ? undefined : Number(values.port)
    return { ok: true, value: { file: positionals[0], lan, port, display, check, help, verbose } }
  } catch (error) {
    // Node explains at length; the first sentence says what is wrong.
    const [sentence = ''] = (error instanceof Error ? error.message : String(error)).split('. ')
    return { ok: false, problem: sentence }
  }
}

function problemOf(
  files: readonly string[],
  { port = '0', display = ':0' }: { port?: string; display?: string },
): string | undefined {
  if (files.length > 1) return `one room file can be given, not ${files.length}`
  if (!/^\d+$/.test(port) || Number(port) > 65_000) return `--port must be a whole number from 0 to 65000, not ${port}`
  if (VALUES['display']?.test(display) !== true) return `--display must be an X display such as :0, not ${display}`
  return undefined
}

/**
 * The command line with the options that npm took for its own because `--` was left out (`npm start FILE --port 18100`). It
 * passes them on as variables, and leaves the value of an option that it does not know among the words.
 */
export function withNpmOptions(env: Readonly<Record<string, string | undefined>>, words: readonly string[]): string[] {
  const given = (name: string): string => (env[`npm_config_${name}`] ?? '').replace(/^false$/, '')
  const rest = [...words]
  const withValues = Object.entries(VALUES).flatMap(([name, pattern]) => {
    if (given(name) !== 'true') return given(name) === '' ? [] : [`--${name}`, given(name)]
    const at = rest.findIndex((word) => pattern.test(word))
    return [`--${name}`, ...(at < 0 ? [] : rest.splice(at, 1))]
  })
  // A word after them may have been taken for their value.
  const switches = ['lan', 'check'].flatMap((name) =>
    given(name) === '' ? [] : [`--${name}`, ...(given(name) === 'true' ? [] : [given(name)])],
  )
  // npm knows -l, -a and -n, and reads --lan as these three.
  if (given('all') === 'true' && given('long') === 'true') switches.push('--lan')
  return [...switches, ...rest, ...withValues]
}

/** What the value of an option looks like, by which it is found among the words. */
const VALUES: Readonly<Record<string, RegExp>> = { port: /^\d+$/, display: /^[\w.-]*:\d+(\.\d+)?$/ }

const OPTIONS = {
  lan: { type: 'boolean' },
  port: { type: 'string' },
  display: { type: 'string' },
  check: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  verbose: { type: 'boolean', short: 'v' },
} as const
