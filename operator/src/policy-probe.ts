// SPDX-License-Identifier: Apache-2.0
// The part of `self-test` that shows whether a room's NetworkPolicy is enforced. The test's pod listens on two ports, and the
// room's game connects to both in turn. The chart opens one of them to the room, which proves that the game is trying.

import { once } from 'node:events'
import { createServer } from 'node:net'
import type { AddressInfo, Server } from 'node:net'

export interface ProbePorts {
  open: number
  closed: number
}

/** As in the chart's templates/tests/network.yaml. */
export const PROBE_PORTS: ProbePorts = { open: 8701, closed: 8702 }

/** Rounds in a row in which only the open port was reached. More than one, because a single connection can get lost. */
const CLEAN_ROUNDS = 3

/** Arguments: address, closed port, open port. Runner images have bash, but no other client. */
const SCRIPT = `while :; do
  for port in "$2" "$3"; do timeout 2 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$port" 2>/dev/null; done
  sleep 0.5
done`

export class PolicyProbe implements AsyncDisposable {
  readonly #address: string
  readonly #servers: Record<keyof ProbePorts, Server>
  #hasLeaked = false
  #rounds = 0

  private constructor(address: string) {
    this.#address = address
    this.#servers = {
      open: createServer((socket) => {
        socket.destroy()
        this.#rounds += 1
      }),
      // A network plugin may apply a policy some seconds after the pod has started, so a leak only starts the count over.
      closed: createServer((socket) => {
        socket.destroy()
        this.#hasLeaked = true
        this.#rounds = -1
      }),
    }
  }

  /** Listens at the address of this pod. */
  static async listen(address: string, ports: ProbePorts = PROBE_PORTS): Promise<PolicyProbe> {
    const probe = new PolicyProbe(address)
    try {
      for (const name of ['open', 'closed'] as const) {
        await once(probe.#servers[name].listen(ports[name], address), 'listening')
      }
      return probe
    } catch (error) {
      await probe[Symbol.asyncDispose]()
      throw error
    }
  }

  /** The room's launch command. */
  get command(): string[] {
    const portOf = (server: Server): string => String((server.address() as AddressInfo).port)
    return ['bash', '-c', SCRIPT, 'probe', this.#address, portOf(this.#servers.closed), portOf(this.#servers.open)]
  }

  /** Why the policy cannot be said to hold; undefined = it holds. */
  get problem(): string | undefined {
    if (this.#rounds >= CLEAN_ROUNDS) return undefined
    return this.#hasLeaked
      ? `the game reached a closed port of the test's pod at ${this.#address}. Either the network plugin enforces no policies, ` +
          'another policy opens that port, or the address is public and missing in networkPolicy.closedNetworks'
      : `the game did not reach the port that was opened for it on the test's pod at ${this.#address}, so nothing is proven`
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const listening = Object.values(this.#servers).filter((server) => server.listening)
    await Promise.all(listening.map(async (server) => await server[Symbol.asyncDispose]()))
  }
}
