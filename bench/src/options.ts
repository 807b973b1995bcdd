// SPDX-License-Identifier: Apache-2.0
// Command line of the benches.

import { parseArgs } from 'node:util'
import { CARD_NAMES, type CardName } from '@nestri/gpu-drivers'

export interface BenchOptions {
  /** Where the report goes besides the terminal; undefined = nowhere. */
  json: string | undefined
  /** How often everything is started again. */
  starts: number
  /** Length of a measuring window in seconds. */
  seconds: number
  /** Time between the first frame and the first window, in seconds. */
  warmUpSeconds: number
  /** Only parts whose name contains one of these; empty = all. */
  only: readonly string[]
  /** Other servers that are measured beside ours, in the order in which they were named. */
  peers: readonly string[]
  /** Viewers of each server beside peers; undefined = as the bench has it. */
  viewers: number | undefined
  /** `nestri view` beside Chromium, and nothing else. */
  native?: true
  /** Rooms encode on the test driver of this card. */
  driver?: CardName
  /** Does it run, not how fast. */
  quick: boolean
  /** The options as one line for the report. */
  text: string
}

export interface Defaults {
  starts: number
  seconds: number
  warmUpSeconds: number
  /** What `--only` takes together with `--peer`; undefined = they exclude each other. */
  peerParts?: readonly string[]
}

const USAGE = `  --json FILE    write the report to FILE
  --starts N     start everything N times and use the medians
  --seconds N    length of a measuring window
  --warmup N     seconds between the first frame and the first window
  --only A,B     only these parts
  --quick        one start, 3 s windows, 3 s of warm-up: only checks that it runs
`

/**
 * Reads the arguments of a bench. Prints the usage and exits for --help (0) and for arguments that are wrong (2).
 * @param peers servers that `--peer` takes; without any the usage is silent about it
 */
export function readOptions(
  bench: string,
  parts: readonly string[],
  defaults: Defaults,
  argv: string[],
  peers: readonly string[] = [],
): BenchOptions {
  const peerUsage =
    peers.length === 0
      ? ''
      : `  --peer NAME    compare only with ${peers.join(' or ')}; may be repeated\n  --viewers N    with --peer: viewers of each server\n`
  const viewerUsage = bench === 'latency' ? '  --viewer native  compare only nestri view with Chromium\n' : ''
  const driverUsage = bench === 'lines' ? '  --driver CARD  encode on the test driver of nvidia, amd or intel\n' : ''
  const { peerParts: shownParts } = { peerParts: parts, ...defaults }
  const usage = `usage: npm run bench:${bench} -- [options]\n${USAGE}${peerUsage}${viewerUsage}${driverUsage}parts: ${shownParts.join(', ')}\n`
  try {
    const options = parseOptions(parts, defaults, argv, peers)
    if (options !== 'help' && options.native && viewerUsage === '')
      throw new RangeError('--viewer belongs to bench:latency')
    if (options !== 'help' && options.driver && (driverUsage === '' || options.peers.length > 0))
      throw new RangeError('--driver belongs to bench:lines without --peer')
    if (options !== 'help') return options
    process.stdout.write(usage)
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n${usage}`)
    process.exit(2)
  }
  process.exit(0)
}

/** Pure part of `readOptions`. @throws {RangeError | TypeError} with what is wrong */
export function parseOptions(
  parts: readonly string[],
  defaults: Defaults,
  argv: string[],
  knownPeers: readonly string[] = [],
): BenchOptions | 'help' {
  const { values } = parseArgs({
    args: argv,
    strict: true,
    options: {
      json: { type: 'string' },
      starts: { type: 'string' },
      seconds: { type: 'string' },
      warmup: { type: 'string' },
      only: { type: 'string' },
      peer: { type: 'string', multiple: true, default: [] },
      viewers: { type: 'string' },
      viewer: { type: 'string', multiple: true, default: [] },
      driver: { type: 'string', multiple: true, default: [] },
      quick: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return 'help'
  const base = values.quick ? { starts: 1, seconds: 3, warmUpSeconds: 3 } : defaults
  const starts = count('starts', values.starts, base.starts, 1)
  const seconds = count('seconds', values.seconds, base.seconds, 1)
  const warmUpSeconds = count('warmup', values.warmup, base.warmUpSeconds, 0)
  const peers = chosen('peer', values.peer, knownPeers)
  const only = partsOf(values.only, peers.length > 0 ? defaults.peerParts : parts)
  if (peers.length === 0 && values.viewers !== undefined) throw new RangeError('--viewers belongs to --peer')
  const viewers = values.viewers === undefined ? undefined : count('viewers', values.viewers, 0, 1)
  const native = nativeOf(values.viewer, [...only, ...peers])
  const [driver] = chosen('driver', values.driver, CARD_NAMES) as CardName[]
  const more = [
    ...values.driver.map((card) => ` --driver ${card}`),
    ...values.viewer.map((viewer) => ` --viewer ${viewer}`),
    ...only.slice(0, 1).map(() => ` --only ${only.join(',')}`),
    ...peers.map((peer) => ` --peer ${peer}`),
    viewers === undefined ? '' : ` --viewers ${viewers}`,
  ]
  const text = `--starts ${starts} --seconds ${seconds} --warmup ${warmUpSeconds}${more.join('')}`
  return {
    json: values.json,
    starts,
    seconds,
    warmUpSeconds,
    only,
    peers,
    viewers,
    quick: values.quick,
    text,
    ...native,
    ...(driver && { driver }),
  }
}

function partsOf(text: string | undefined, known: readonly string[] | undefined): string[] {
  if (text === undefined) return []
  if (known === undefined) throw new RangeError('--peer and --only exclude each other')
  return chosen('only', text.split(','), known)
}

function nativeOf(names: readonly string[], others: readonly string[]): Pick<BenchOptions, 'native'> {
  if (chosen('viewer', names, ['native']).length === 0) return {}
  if (others.length > 0) throw new RangeError('--viewer excludes --peer and --only')
  return { native: true }
}

/** Whether a part is asked for. */
export function wants({ only }: BenchOptions, part: string): boolean {
  return only.length === 0 || only.includes(part)
}

/** @throws {RangeError} for a name that is none of `known` */
function chosen(option: string, names: readonly string[], known: readonly string[]): string[] {
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined) return [...new Set(names)]
  const expected = known.length === 0 ? 'this bench has none' : `expected some of ${known.join(', ')}`
  throw new RangeError(`--${option} ${unknown}: ${expected}`)
}

function count(name: string, text: string | undefined, otherwise: number, min: number): number {
  if (text === undefined) return otherwise
  const value = Number(text)
  if (!Number.isInteger(value) || value < min || value > 3600) {
    throw new RangeError(`--${name} ${text}: expected a whole number from ${min} to 3600`)
  }
  return value
}
