// SPDX-License-Identifier: Apache-2.0
// The ports of a relay pod by name, in the order in which every list has them. Pure.

import type { RelaySpec } from '../api/relay.ts'
import { ENDPOINT_PORT_NAME } from '../relay-pods/pod-ref.ts'

export interface RelayPort {
  /** Name for people and for status: `endpoint`, `media-0`, ... */
  name: string
  port: number
  protocols: readonly ('TCP' | 'UDP')[]
}

/** Ports that peers outside reach: the endpoint, and one of each media worker for UDP and TCP. */
export function relayPorts({ endpointPort, mediaPort, workersPerPod }: RelaySpec): RelayPort[] {
  const media = Array.from(
    { length: workersPerPod },
    (_, index): RelayPort => ({ name: `media-${index}`, port: mediaPort + index, protocols: ['UDP', 'TCP'] }),
  )
  return [{ name: ENDPOINT_PORT_NAME, port: endpointPort, protocols: ['TCP'] }, ...media]
}

/** Name of a port where each protocol needs one of its own; at most 15 characters. */
export function portName({ name, protocols }: RelayPort, protocol: 'TCP' | 'UDP'): string {
  return protocols.length === 1 ? name : `${name}-${protocol.toLowerCase()}`
}
