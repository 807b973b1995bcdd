// SPDX-License-Identifier: Apache-2.0
// Parses the command line of `npm start`. It is plain JavaScript without dependencies, because scripts/start/answer.mjs
// also runs it, on Node 18 and before anything is installed. Pure.

import { parseArgs } from 'node:util'

/**
 * @typedef {object} Arguments
 * @property {string | undefined} file room file; undefined = the example
 * @property {boolean} lan whether other devices of the network may join
 * @property {number | undefined} port TCP port of the page; media takes the ports above it. 0 picks free ones;
 *   undefined = from the environment
 * @property {string | undefined} display existing X display to stream, e.g. `:0`
 * @property {boolean} check only validate the file
 * @property {boolean} help
 * @property {boolean} verbose print everything that relay and runner log
 */

export const USAGE = `Runs a game on this machine and prints a link to play it in your browser.

  npm start -- [FILE] [OPTION ...]       in a clone
  nestri start [FILE] [OPTION ...]       where it is installed

  FILE          the room (a NestriRoom, see docs/local.md); default examples/local-room.yaml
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

/**
 * Parses the command line, or says in one sentence what is wrong with it.
 * @param {readonly string[]} args
 * @returns {{ok: true, value: Arguments} | {ok: false, problem: string}}
 */
export function parseArguments(args) {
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

/**
 * @param {readonly string[]} files
 * @param {{port?: string, display?: string}} values
 * @returns {string | undefined}
 */
function problemOf(files, { port = '0', display = ':0' }) {
  if (files.length > 1) return `one room file can be given, not ${files.length}`
  if (!/^\d+$/.test(port) || Number(port) > 65_000) return `--port must be a whole number from 0 to 65000, not ${port}`
  if (VALUES['display']?.test(display) !== true) return `--display must be an X display such as :0, not ${display}`
  return undefined
}

/**
 * The command line with the options that npm took for its own because `--` was left out (`npm start FILE --port 18100`). It
 * passes them on as variables, and leaves the value of an option that it does not know among the words.
 * @param {Readonly<Record<string, string | undefined>>} env
 * @param {readonly string[]} words
 * @returns {string[]}
 */
export function withNpmOptions(env, words) {
  /** @param {string} name */
  const given = (name) => (env[`npm_config_${name}`] ?? '').replace(/^false$/, '')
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

/**
 * What the value of an option looks like, by which it is found among the words.
 * @type {Readonly<Record<string, RegExp>>}
 */
const VALUES = { port: /^\d+$/, display: /^[\w.-]*:\d+(\.\d+)?$/ }

export const OPTIONS = /** @type {const} */ ({
  lan: { type: 'boolean' },
  port: { type: 'string' },
  display: { type: 'string' },
  check: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  verbose: { type: 'boolean', short: 'v' },
})
