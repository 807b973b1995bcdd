// SPDX-License-Identifier: Apache-2.0
// Parses the command line of `npm start`. It is plain JavaScript without dependencies, because scripts/start/answer.mjs
// also runs it, on Node 18 and before anything is installed. Pure.

import { isIP } from 'node:net'
import { parseArgs } from 'node:util'

/**
 * @typedef {object} Arguments
 * @property {string | undefined} file room file or folder of games; undefined = the example
 * @property {boolean} lan whether other devices of the network may join
 * @property {number | undefined} port TCP port of the page; media takes the ports above it. 0 picks free ones;
 *   undefined = from the environment
 * @property {string | undefined} display existing X display to stream, e.g. `:0`
 * @property {boolean} internet whether friends join through the router
 * @property {string | undefined} relay the line of a public relay; empty = the one that was used last
 * @property {string | undefined} address the address or name in links
 * @property {boolean} sandbox whether the room runs in one
 * @property {boolean} withoutSandbox whether the host accepts games outside one
 * @property {boolean} agreeTos consent to getting a certificate
 * @property {string | undefined} acmeUrl
 * @property {boolean} check only validate the file
 * @property {boolean} help
 * @property {boolean} verbose print everything that relay and runner log
 */

export const USAGE = `Runs a game on this machine and prints a link to play it in your browser.

  npm start -- [FILE | FOLDER] [OPTION ...]       in a clone
  nestri start [FILE | FOLDER] [OPTION ...]       where it is installed

  FILE               the room (a NestriRoom, see docs/local.md); default examples/local-room.yaml
  FOLDER             a library, where friends sign in and press Play (docs/library.md); try examples/games
  --lan              let other devices on your network join, over HTTPS
  --internet         let friends join through your router (docs/friends.md)
  --relay [LINE]     let friends join through a public relay; LINE is needed only once
  --address A        the address or name that goes into links, with --lan or --internet
  --agree-tos        get a certificate for --internet from Let's Encrypt without asking
  --acme-url URL     get it from another authority
  --sandbox          keep the game from your files; --internet, --relay and a library always do
  --without-sandbox  do not, even with them; a library still does for each game that allows it
  --port N           port of the page; media takes the ports above it (default 8088)
  --display D        stream the existing X display D, e.g. :0, instead of a new desktop;
                     this hands your real desktop, with keyboard and mouse, to every player
  --check            only check FILE or FOLDER, and this machine
  --verbose          show everything that relay and runner log
  --help             this text

Without a sandbox, a player can do whatever your user can do on this machine.
Give such a Play link only to people you trust.

Ctrl-C ends the room and lets the game save; a second Ctrl-C kills it.
You can also set the relay's variables (docs/configuration.md).`

/**
 * Parses the command line, or says in one sentence what is wrong with it.
 * @param {readonly string[]} args
 * @returns {{ok: true, value: Arguments} | {ok: false, problem: string}}
 */
export function parseArguments(args) {
  try {
    // parseArgs has no optional values.
    const words = args.map((word, at) => (word === '--relay' && !isLine(args[at + 1] ?? '') ? '--relay=' : word))
    const { values, positionals } = parseArgs({ args: words, options: OPTIONS, allowPositionals: true })
    const problem = problemOf(positionals, values) ?? conflictOf(values)
    if (problem !== undefined) return { ok: false, problem }
    const {
      lan = false,
      check = false,
      help = false,
      verbose = false,
      internet = false,
      display,
      relay,
      address,
    } = values
    const port = values.port === undefined ? undefined : Number(values.port)
    const friends = { internet, relay, address, agreeTos: values['agree-tos'] === true, acmeUrl: values['acme-url'] }
    const value = { file: positionals[0], lan, port, display, check, help, verbose, sandbox: isSandboxed(values) }
    return { ok: true, value: { ...value, ...friends, withoutSandbox: values['without-sandbox'] === true } }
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

/** @typedef {ReturnType<typeof parseArgs<{options: typeof OPTIONS}>>['values']} Values */

/** @param {string} word */
function isLine(word) {
  return word.includes('://') || word.includes('#')
}

/** @param {Values} values */
function isSandboxed({ sandbox, internet, relay, 'without-sandbox': without }) {
  return sandbox === true || ((internet === true || relay !== undefined) && without !== true)
}

/**
 * @param {Values} values
 * @returns {string | undefined}
 */
function conflictOf(values) {
  const { lan, internet, relay, address, display, sandbox } = values
  const isLocal = lan === true || internet === true
  if (relay !== undefined && isLocal)
    return '--relay cannot be combined with --lan or --internet: everybody joins through the relay'
  if (address !== undefined && !isLocal) return '--address needs --lan or --internet'
  if (sandbox === true && values['without-sandbox'] === true)
    return '--sandbox and --without-sandbox contradict each other'
  if (display !== undefined && isSandboxed(values))
    return '--display shares your real desktop, so it needs --without-sandbox'
  return addressProblem(address, values['acme-url'])
}

/**
 * What is wrong with `--address` or `--acme-url`.
 * @param {string | undefined} address
 * @param {string | undefined} acmeUrl
 * @returns {string | undefined}
 */
export function addressProblem(address = 'localhost', acmeUrl = 'https://localhost') {
  if (isIP(address) === 0 && !/^([a-z\d][a-z\d-]*\.)*[a-z][a-z\d-]*$/i.test(address)) {
    return `--address must be an IP address or a name, without https:// or a port, not ${address}`
  }
  return /^https:\/\/\S+$/.test(acmeUrl) ? undefined : `--acme-url must start with https://, not ${acmeUrl}`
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
  const given = (name) => (env[`npm_config_${name.replaceAll('-', '_')}`] ?? '').replace(/^false$/, '')
  const rest = [...words]
  const withValues = Object.entries(VALUES).flatMap(([name, pattern]) => {
    if (given(name) !== 'true') return given(name) === '' ? [] : [`--${name}`, given(name)]
    const at = rest.findIndex((word) => pattern.test(word))
    return [`--${name}`, ...(at < 0 ? [] : rest.splice(at, 1))]
  })
  // A word after them may have been taken for their value.
  const switches = ['lan', 'check', 'internet', 'sandbox', 'without-sandbox', 'agree-tos'].flatMap((name) =>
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
const VALUES = {
  port: /^\d+$/,
  display: /^[\w.-]*:\d+(\.\d+)?$/,
  relay: /#/,
  'acme-url': /^https:/,
  address: /^(?!.*\.(ya?ml|json)$)[\w.:-]+$/,
}

export const OPTIONS = /** @type {const} */ ({
  lan: { type: 'boolean' },
  internet: { type: 'boolean' },
  relay: { type: 'string' },
  address: { type: 'string' },
  'agree-tos': { type: 'boolean' },
  'acme-url': { type: 'string' },
  sandbox: { type: 'boolean' },
  'without-sandbox': { type: 'boolean' },
  port: { type: 'string' },
  display: { type: 'string' },
  check: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  verbose: { type: 'boolean', short: 'v' },
})
