// SPDX-License-Identifier: Apache-2.0
// The relay's configuration: the environment variables declared in the protocol's relay-env.ts, and the values
// derived from them and from the machine.

import { isIPv4, isIPv6 } from 'node:net'
import type { BlockList } from 'node:net'
import { availableParallelism, networkInterfaces } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { formatEnvProblems, fromRelayEnv, relayEnv } from '@nestri/protocol'
import type { Environment, RelaySettings } from '@nestri/protocol'
import { EXIT_CONFIG, ExitError, messageOf, networkList } from '@nestri/runtime'
import type { LogLevel } from '@nestri/runtime'

export interface RelayConfig {
  settings: RelaySettings
  logLevel: LogLevel
  /** Media workers and the port of the first one (0 = free ports). */
  workers: number
  firstMediaPort: number
  /** Addresses that the media ports bind, at least one. */
  mediaAddresses: readonly string[]
  /** Address that sockets for media between relays bind. */
  pipeAddress: string
  /** Addresses of our own that peers are told, best first. */
  announcedAddresses: readonly string[]
  /** Addresses of this machine or pod itself, without those that others give it. */
  localAddresses: readonly string[]
  /** UDP ports for media between relays; undefined = any free ones. */
  pipePorts: { min: number; max: number } | undefined
  /** Reverse proxies whose X-Forwarded-For is believed. */
  trustedProxies: BlockList
  keysFolder: string
  /** Path of the mediasoup worker; undefined = mediasoup's own. */
  workerBin: string | undefined
  /** Folder of the built viewer. */
  viewerFolder: string
}

/** What the configuration takes from the machine. */
export interface Machine {
  cores: number
  /** Addresses of this machine's interfaces, without loopback, IPv4 before IPv6. */
  addresses: readonly string[]
  /** Whether programs can use IPv6 here, if only with themselves. */
  ipv6: boolean
}

/**
 * The configuration of this process.
 * @throws {ExitError} 78 with all problems, one per line
 */
export function readConfig(): RelayConfig {
  const ipv6 = Object.values(networkInterfaces()).some((entries) => entries?.some(({ family }) => family === 'IPv6'))
  return makeConfig(process.env, { cores: availableParallelism(), addresses: machineAddresses(), ipv6 })
}

/**
 * The configuration that `env` means on `machine`. Pure.
 * @throws {ExitError} 78 with all problems, one per line
 */
export function makeConfig(env: Environment, machine: Machine): RelayConfig {
  const { settings, problems } = fromRelayEnv(env)
  if (problems.length > 0) throw new ExitError(EXIT_CONFIG, formatEnvProblems(problems))
  const { debug, verbose, udpStart, udpEnd, mediaPort, listenAddress } = settings
  const range = udpStart > 0 ? udpEnd - udpStart + 1 : Number.POSITIVE_INFINITY
  const wanted = settings.workers === 0 ? Math.min(machine.cores, range) : settings.workers
  if (wanted > range) {
    const text = `NESTRI_WORKERS=${wanted} is not valid: expected at most ${range}, the ports from WEBRTC_UDP_START to WEBRTC_UDP_END`
    throw new ExitError(EXIT_CONFIG, text)
  }
  const keysDir = settings.keysDir ?? join(settings.persistDir, 'keys')
  const mediaAddresses = mediaAddressesOf(settings, machine)
  return {
    settings,
    logLevel: debug || verbose ? 'debug' : 'info',
    workers: wanted,
    firstMediaPort: udpStart > 0 ? udpStart : mediaPort,
    mediaAddresses,
    pipeAddress: listenAddress === '' ? ALL_IPV4 : listenAddress,
    announcedAddresses: announcedOf({ settings, mediaAddresses }, machine.addresses),
    localAddresses: behind([listenAddress === '' ? ALL_IPV4 : listenAddress], machine.addresses),
    pipePorts: portRange(settings.pipePorts),
    trustedProxies: proxyList(settings.trustedProxies),
    keysFolder: isAbsolute(keysDir) ? keysDir : resolve(keysDir),
    workerBin: env['MEDIASOUP_WORKER_BIN'] === '' ? undefined : env['MEDIASOUP_WORKER_BIN'],
    viewerFolder: VIEWER_FOLDER,
  }
}

/** @throws {ExitError} 78 for numbers that are no range of ports */
function portRange(text: string): RelayConfig['pipePorts'] {
  if (text === '') return undefined
  const [min = 0, max = 0] = text.split('-').map(Number)
  if (min <= max && max <= 65_535) return { min, max }
  throw new ExitError(EXIT_CONFIG, `NESTRI_PIPE_PORTS=${text} is not valid: expected two ports, the lower one first`)
}

/** @throws {ExitError} 78 for what is no network */
function proxyList(texts: readonly string[]): BlockList {
  try {
    return networkList(texts)
  } catch (error) {
    const { expected } = relayEnv.trustedProxies
    throw new ExitError(EXIT_CONFIG, `NESTRI_TRUSTED_PROXIES=${messageOf(error)} is not valid: expected ${expected}`)
  }
}

/** A path below the installation, from the source tree (relay/src) and from the compiled one (relay/dist/src). */
function installed(path: string): string {
  const root = import.meta.url.endsWith('/relay/dist/src/config.js') ? '../../..' : '../..'
  return fileURLToPath(new URL(`${root}/${path}`, import.meta.url))
}

/** The build of the pages. */
const VIEWER_FOLDER: string = installed('web/dist')
/** Where the set-up links its media worker, and where images and the Debian package have theirs. */
export const OWN_WORKERS: readonly string[] = [
  installed('node_modules/mediasoup/worker/out/Release/mediasoup-worker'),
  installed('bin/mediasoup-worker'),
]

const ALL_IPV4 = '0.0.0.0'
const ALL_IPV6 = '::'

function mediaAddressesOf({ mediaAddresses, listenAddress }: RelaySettings, { ipv6 }: Machine): readonly string[] {
  if (mediaAddresses.length === 0) return [listenAddress === '' ? ALL_IPV4 : listenAddress]
  // "All of both families" is said once for every machine, also for those without IPv6.
  const usable = mediaAddresses.filter((address) => ipv6 || address !== ALL_IPV6)
  return usable.length > 0 ? usable : mediaAddresses
}

/** The addresses at which sockets answer that are bound to `listening`, on a machine with `addresses`. */
function behind(listening: readonly string[], addresses: readonly string[]): string[] {
  const all = listening.flatMap((one) => {
    if (one === ALL_IPV4) return addresses.filter(isIPv4)
    return one === ALL_IPV6 ? addresses : [one]
  })
  return [...new Set(all)]
}

/**
 * The addresses of our own that peers are told, best first: those that we are told, then those that the media ports listen
 * on while the machine has `addresses`. Pure.
 */
export function announcedOf(
  { settings, mediaAddresses }: Pick<RelayConfig, 'settings' | 'mediaAddresses'>,
  addresses: readonly string[],
): readonly string[] {
  const { natIps, hostIp, autoAddLocalIp } = settings
  const host = hostIp === '' ? [] : [hostIp]
  const local = autoAddLocalIp ? behind(mediaAddresses, addresses) : []
  const all = [...new Set([...natIps, ...host, ...local])]
  return all.length > 0 ? all : ['127.0.0.1']
}

/** Addresses of this machine's interfaces at the moment, without loopback; laptops get others when they move. */
export function machineAddresses(): string[] {
  const all = Object.values(networkInterfaces()).flatMap((entries = []) => entries.filter(({ internal }) => !internal))
  const addresses = all.map(({ address }) => address)
  // Addresses that begin with fe80: are nothing without the interface's name, for which candidates have no place.
  return [...addresses.filter(isIPv4), ...addresses.filter((one) => isIPv6(one) && !/^fe[89ab]/i.test(one))]
}
