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
 * @property {typeof NETWORKS[number] | undefined} network of sandboxed games that name none
 * @property {Partial<Record<typeof LIMITS[number], number>>} limits of each sandbox; Infinity = lifted
 * @property {boolean} confirm whether the host accepts a room file that has changed in a folder that a game can write
 * @property {boolean} agreeTos consent to getting a certificate
 * @property {string | undefined} acmeUrl
 * @property {boolean} check only validate the file
 * @property {boolean} help
 * @property {boolean} verbose print everything that relay and runner log
 */

const NETWORKS = /** @type {const} */ (['none', 'internet', 'host'])
const LIMITS = /** @type {const} */ (['memory', 'processes', 'tmpfs', 'free-disk'])
/** A smaller size is a number whose unit was forgotten. */
const MIN_SIZE_BYTES = 2 ** 20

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
  --network N        what sandboxed games reach unless their file says: none, internet, or host (with your LAN)
  --limit NAME=N     change a limit of each sandbox, such as memory=12Gi, processes=8000, tmpfs=2Gi or
                     free-disk=500Mi; NAME=none lifts it
  --confirm          accept FILE after it has changed in a folder that a game can write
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
    return { ok: true, value: { ...value, ...friends, ...sandboxArguments(values) } }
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

/**
 * @param {Values} values
 * @returns {Pick<Arguments, 'withoutSandbox' | 'network' | 'limits' | 'confirm'>}
 * @throws {Error} with one sentence
 */
function sandboxArguments({ network: given, limit = [], confirm = false, 'without-sandbox': withoutSandbox = false }) {
  const network = NETWORKS.find((name) => name === given)
  if (network !== given) throw new Error(`--network must be none, internet or host, not ${given}`)
  const limits = Object.fromEntries(limit.flatMap((list) => list.split(/[,\s]+/)).map(parseLimit))
  return { withoutSandbox, network, limits, confirm }
}

/**
 * @param {string} word
 * @returns {[string, number]}
 */
function parseLimit(word) {
  const name = LIMITS.find((one) => word.startsWith(`${one}=`))
  if (name === undefined) throw new Error(`--limit must be NAME=N with one of ${LIMITS.join(', ')}, not ${word}`)
  const text = word.slice(name.length + 1)
  const amount = text === 'none' ? Infinity : (parseAmount(text) ?? 0)
  if (amount >= (name === 'processes' ? 1 : MIN_SIZE_BYTES)) return [name, amount]
  const expected = name === 'processes' ? 'a number such as 8000' : 'a size such as 500Mi or 2Gi'
  throw new Error(`--limit ${name} must be ${expected}, or none, not ${text}`)
}

/**
 * A whole amount from a text such as `8000`, `1.5G`, `512Mi` or `2GiB`. Undefined if it is none, or zero.
 * @param {string} text
 * @returns {number | undefined}
 */
export function parseAmount(text) {
  const [, number, unit = ' ', binary] = /^(\d+(?:\.\d+)?)(?:([kmgt])(i)?b?)?$/.exec(text.toLowerCase()) ?? []
  const amount = Math.floor(Number(number) * (binary ? 1024 : 1000) ** ' kmgt'.indexOf(unit))
  return Number.isSafeInteger(amount) && amount > 0 ? amount : undefined
}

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
  const switches = ['lan', 'check', 'internet', 'sandbox', 'without-sandbox', 'agree-tos', 'confirm'].flatMap((name) =>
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
  network: /^(none|internet|host)$/,
  limit: /^[a-z-]+=/,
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
  network: { type: 'string' },
  limit: { type: 'string', multiple: true },
  confirm: { type: 'boolean' },
  port: { type: 'string' },
  display: { type: 'string' },
  check: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  verbose: { type: 'boolean', short: 'v' },
})
