// SPDX-License-Identifier: Apache-2.0
// Polls the addresses of a DNS name, such as a headless Kubernetes Service, which has one address per pod.

import { lookup } from 'node:dns/promises'
import { networkInterfaces } from 'node:os'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'

/** How often the name is looked up, in ms. */
const LOOK_UP_MS = 3_000

/** All IP addresses of a name. */
export type LookUp = (name: string) => Promise<readonly string[]>

/** The addresses of `name` by the system's resolver, which knows the search domains of a pod. */
export async function systemLookUp(name: string): Promise<readonly string[]> {
  return (await lookup(name, { all: true })).map(({ address }) => address)
}

export interface DnsWatchOptions {
  name: string
  lookUp: LookUp
  /** Called for each address that came or went; our own are left out. */
  onChange: (address: string, there: boolean) => void
  log: Logger
}

/** Looks `name` up again and again. While it cannot be looked up, the addresses from before stay. Returns the end. */
export function watchDns({ name, lookUp, onChange, log }: DnsWatchOptions): Disposable {
  let known = new Set<string>()
  let problem = ''
  let busy = false
  const poll = async (): Promise<void> => {
    if (busy) return
    busy = true
    try {
      const found = new Set(await lookUp(name))
      problem = ''
      const [come, gone] = [[...found].filter((one) => !known.has(one)), [...known].filter((one) => !found.has(one))]
      if (come.length + gone.length === 0) return
      const own = new Set(
        Object.values(networkInterfaces()).flatMap((entries = []) => entries.map((one) => one.address)),
      )
      for (const address of come) if (!own.has(address)) onChange(address, true)
      for (const address of gone) onChange(address, false)
      known = found
    } catch (error) {
      // The same problem is told once: a Service has no address before its first pod is there.
      if (messageOf(error) !== problem) log.info({ name, reason: messageOf(error) }, 'no relays under this name yet')
      problem = messageOf(error)
    } finally {
      busy = false
    }
  }
  void poll()
  const timer = setInterval(() => void poll(), LOOK_UP_MS)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
