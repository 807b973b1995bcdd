// SPDX-License-Identifier: Apache-2.0
// What people type into a Moonlight app, and what the host has to open for it. Pure.

import type { Condition } from '../conditions.ts'
import type { PortPair } from '../friends/router.ts'

export interface Reach {
  port: number
  /** The IPv4 address or name for apps at home; undefined = the machine has none. */
  home: string | undefined
  /** Set if friends reach this machine from the Internet. */
  publicAddress?: string | undefined
  /** Set with `--internet`. */
  pair?: Readonly<PortPair> | undefined
  usesPublicRelay?: boolean
}

const portsOf = (port: number): string => `${port}/tcp and ${port}/udp`

/** What people type. It always has the port, because the app for LG's TVs would try another one. */
export function addressText({ port, home, publicAddress, pair }: Reach): string | undefined {
  if (home === undefined) return undefined
  if (publicAddress === undefined) return `${home}:${port}`
  return `${home}:${port} on your local network, and ${publicAddress}:${pair?.outside ?? port} elsewhere`
}

/** One line for the terminal and for `nestri status`. */
export function reachCondition(reach: Reach): Condition {
  const { port, home, publicAddress, pair } = reach
  if (home === undefined)
    return { ok: false, message: 'Moonlight apps need an IPv4 address, and this machine has none' }
  const add = `Moonlight apps add the host ${addressText(reach)}`
  if (publicAddress === undefined) return { ok: true, message: add }
  const byHand = `${add} if you forward ${portsOf(port)}`
  if (pair?.problem !== undefined)
    return { ok: false, message: `${pair.outside === undefined ? byHand : add}; the router failed: ${pair.problem}` }
  return { ok: true, message: pair?.outside === undefined ? byHand : add }
}

/** Sentences for below the library's links. */
export function reachLines(reach: Reach): string[] {
  const isLoopback = reach.home?.startsWith('127.') ?? false
  return [
    `${reachCondition(reach).message}${isLoopback ? '' : ` (a firewall must let in ${portsOf(reach.port)})`}.`,
    ...(reach.usesPublicRelay
      ? ['Note: Moonlight works only on your local network, because a public relay cannot carry it.']
      : []),
  ]
}
