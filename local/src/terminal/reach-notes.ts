// SPDX-License-Identifier: Apache-2.0
// What the host has to know about its own proxy and its `.local` name. Pure.

import type { RelaySettings } from '@nestri/protocol'
import { hostOf } from '../network/origin.ts'

interface Proxied {
  proxy?: { listen: string } | undefined
  relay: RelaySettings
}

/** Sentences without a full stop; none without `--public-url`. */
export function proxyNotes({ proxy, relay }: Proxied): string[] {
  if (proxy === undefined) return []
  const port = relay.udpStart || relay.mediaPort
  const isTrusted = relay.trustedProxies.length > 0 || /^(127\.|::1$)/.test(proxy.listen)
  return [
    `for the smoothest video, forward ${port}/udp and ${port}/tcp to this machine; otherwise it passes your proxy`,
    ...(isTrusted
      ? []
      : ["put your proxy's address into NESTRI_TRUSTED_PROXIES, or all visitors share one rate limit"]),
  ]
}

/** Sentences without a full stop; none without a `.local` name beside the addresses. */
export function nameNotes(origins: readonly string[]): string[] {
  const named = origins.find((origin) => hostOf(origin).endsWith('.local'))
  if (named === undefined) return []
  return named === origins[0]
    ? [`if a device does not find ${hostOf(named)}, put this machine's address in its place`]
    : [`${named}/ stays the same when this machine's address changes`]
}
