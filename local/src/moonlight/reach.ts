// SPDX-License-Identifier: Apache-2.0
// What people type into a Moonlight app, and what the host has to open for it. Pure.

import { MOONLIGHT_PORT } from '@nestri/protocol'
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

const typed = (host: string, port: number): string => (port === MOONLIGHT_PORT ? host : `${host}:${port}`)
const portsOf = (port: number): string => `${port}/tcp and ${port}/udp`

/** One line for the terminal and for `nestri status`. */
export function reachCondition({ port, home, publicAddress, pair }: Reach): Condition {
  if (home === undefined)
    return { ok: false, message: 'Moonlight apps need an IPv4 address, and this machine has none' }
  const add = `Moonlight apps add the host ${typed(home, port)}`
  if (publicAddress === undefined) return { ok: true, message: add }
  const both = `${add} at home, and ${typed(publicAddress, pair?.outside ?? port)} elsewhere`
  const byHand = `${both} if you forward ${portsOf(port)}`
  if (pair?.problem !== undefined)
    return { ok: false, message: `${pair.outside === undefined ? byHand : both}; the router failed: ${pair.problem}` }
  return { ok: true, message: pair?.outside === undefined ? byHand : both }
}

/** Sentences for below the library's links. */
export function reachLines(reach: Reach): string[] {
  const isLoopback = reach.home?.startsWith('127.') ?? false
  return [
    `${reachCondition(reach).message}${isLoopback ? '' : ` (a firewall must let in ${portsOf(reach.port)})`}.`,
    ...(reach.usesPublicRelay ? ['Note: Moonlight works at home only, because a public relay cannot carry it.'] : []),
  ]
}
