// SPDX-License-Identifier: Apache-2.0
// Several hosts for one test file: network namespaces, joined by switches, cables and routers with NAT. All of it is inside
// a namespace of the file's own, so nothing reaches the machine's network, and the kernel removes it when the file ends.

import { execFile, spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { spawnChild, withDeadline } from '@nestri/runtime'
import { readConfig } from './tools/config.ts'

/** Root keeps all users, because a room's sandbox switches to an unprivileged one. */
const AS_ROOT = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user']
const SPACES = [...AS_ROOT, '--mount', '--net', 'sh', '-ec']
/** Set in the file's second process, the one with a network of its own. */
const INSIDE = 'NESTRI_TEST_HOSTS'
const TRIAL = `
  ip link add trial type bridge
  ip link add here type veth peer name there
  nft list ruleset
  echo 0 >/proc/sys/net/ipv4/ip_forward`
/** A new namespace forwards packets where the machine does. */
const QUIET = 'echo 0 >/proc/sys/net/ipv4/ip_forward; ip link set lo up'
/** X servers of two networks choose the same display number, and would replace each other's socket. */
const OWN_DISPLAYS = 'mkdir -p -m 1777 /tmp/.X11-unix; mount -t tmpfs -o mode=1777 none /tmp/.X11-unix'
/** A link-local address appears seconds after its link, and Chromium then aborts its requests. IPv6 may be off. */
const withoutLinkLocal = (link: string): string => `ip link set ${link} addrgenmode none || true`
const START_MS = 10_000
/** Number of the test's own address in a segment. */
const TESTER = 250

const execute = promisify(execFile)
let segments = 0

/**
 * Runs the test file `url` in a network of its own; the file's first process only waits for that and never comes back.
 * @returns false inside that network, or why there cannot be one
 */
export function enterOwnNetwork(url: string): string | false {
  const ours = readConfig().env
  if (ours[INSIDE] === '1') return false
  // Users have no folders of system programs in their PATH.
  const env = { ...ours, PATH: `${ours['PATH'] ?? ''}:/usr/sbin:/sbin`, [INSIDE]: '1' }
  const trial = spawnSync('unshare', [...SPACES, TRIAL], { env, encoding: 'utf8' })
  if (trial.status !== 0) {
    const output = trial.stderr?.trim().split('\n').at(-1) ?? trial.error?.message ?? ''
    return `needs network namespaces, ip and nft: ${output}`
  }
  const program = `${QUIET}; ${OWN_DISPLAYS}; exec setpriv --pdeathsig KILL -- "$0" "$@"`
  const command = [process.execPath, ...process.execArgv, fileURLToPath(url), ...process.argv.slice(2)]
  const { status } = spawnSync('unshare', [...SPACES, program, ...command], { env, stdio: 'inherit' })
  process.exit(status ?? 1)
}

/** A switch for hosts. */
export interface Segment {
  /** The first three numbers of its addresses. */
  prefix: string
  bridge: string
}

/** A machine of its own, as far as the network can tell. */
export interface TestHost {
  /** Its address in the first of its segments. */
  address: string
  /** The command line that runs a program there. */
  command: (program: string, args: readonly string[]) => [string, string[]]
  /** Pulls the cable to a segment out, or plugs it in. */
  plug: (segment: Segment, isIn: boolean) => Promise<void>
}

export interface HostOptions {
  /** The segments it is in, with its number in each. */
  at: readonly (readonly [Segment, number])[]
  /** Where packets for everybody else go. */
  gateway?: string
  forwards?: boolean
}

/** Hosts and what joins them, until it is disposed of. */
export class TestNetwork implements AsyncDisposable {
  readonly #stack = new AsyncDisposableStack()

  /** Makes a switch, with the test at it or not. Any `prefix` will do, because no packet leaves. */
  async segment(prefix: string, isOurs = true): Promise<Segment> {
    const bridge = `switch${++segments}`
    await shell(`
      ip link add ${bridge} type bridge mcast_snooping 0
      ${withoutLinkLocal(bridge)}
      ${isOurs ? `ip address add ${prefix}.${TESTER}/24 dev ${bridge}` : ''}
      ip link set ${bridge} up`)
    this.#stack.defer(async () => await shell(`ip link delete ${bridge}`))
    return { prefix, bridge }
  }

  /** Makes a host. Its programs must have ended when the network is disposed of. */
  async host({ at, gateway, forwards = false }: HostOptions): Promise<TestHost> {
    const { promise: started, resolve } = Promise.withResolvers<void>()
    const holder = spawnChild({
      name: 'host',
      command: 'unshare',
      args: ['--net', 'sh', '-c', 'echo started; exec sleep infinity'],
      env: { PATH: readConfig().env['PATH'] ?? '' },
      onStdout: () => resolve(),
    })
    this.#stack.use(holder)
    await withDeadline(started, START_MS, 'a network namespace')
    const pid = holder.pid ?? 0
    const enter = `--net=/proc/${pid}/ns/net`
    const cable = ({ bridge }: Segment): string => `${bridge}h${pid}`.slice(-15)
    for (const [segment, number] of at) {
      const name = segment.bridge
      await shell(`
        ip link add ${cable(segment)} type veth peer name ${name} netns ${pid}
        ${withoutLinkLocal(cable(segment))}
        ip link set ${cable(segment)} master ${name} up
        nsenter ${enter} ip address add ${segment.prefix}.${number}/24 dev ${name}
        nsenter ${enter} ip link set ${name} up`)
    }
    const route = gateway === undefined ? '' : `; ip route add default via ${gateway}`
    const forward = `echo ${forwards ? 1 : 0} >/proc/sys/net/ipv4/ip_forward`
    await execute('nsenter', [enter, 'sh', '-ec', `${QUIET}; ${forward}${route}`])
    const [[first, number] = [{ prefix: '' }, 0]] = at
    return {
      address: `${first.prefix}.${number}`,
      command: (program, args) => ['nsenter', [enter, '--', program, ...args]],
      plug: async (segment, isIn) => await shell(`ip link set ${cable(segment)} ${isIn ? 'up' : 'down'}`),
    }
  }

  /**
   * Makes the router of a home: number 1 at home, `number` outside. Like most it keeps the ports of those who go out where
   * it can, and drops what nobody at home has asked for; `scrambles` gives every connection another port.
   */
  async router(home: Segment, outside: Segment, number: number, scrambles = false): Promise<void> {
    const at = [[home, 1] as const, [outside, number] as const]
    const { command } = await this.host({ at, forwards: true })
    const rules = `
      table ip home {
        chain out {
          type nat hook postrouting priority srcnat
          oifname ${outside.bridge} masquerade ${scrambles ? 'fully-random' : ''}
        }
        chain in {
          type filter hook input priority filter
          iifname ${outside.bridge} ct state new drop
        }
      }`
    const [program, args] = command('nft', [rules])
    await execute(program, args)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }
}

async function shell(script: string): Promise<void> {
  await execute('sh', ['-ec', script])
}
