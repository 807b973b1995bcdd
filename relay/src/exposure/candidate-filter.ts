// SPDX-License-Identifier: Apache-2.0
// Removes private ICE candidates for clients on the internet. They cannot reach those addresses, and browsers would
// prompt the user for permission to access the local network (Local Network Access).

import { isIPv4 } from 'node:net'
import { plainAddress, privateNetworkOf } from '@nestri/runtime'
import type { TransportDescription } from '../sfu/media-types.ts'

/**
 * What a visitor is told of a transport: without private places where he came from the internet and there are others.
 * By IPv6 neighbours have public addresses too, so they are told all. Pure.
 * @param visitor IP address of his connection
 */
export function filterCandidates(visitor: string, description: TransportDescription): TransportDescription {
  if (!isIPv4(plainAddress(visitor)) || privateNetworkOf(visitor) !== undefined) return description
  const candidates = description.candidates.filter(({ address }) => privateNetworkOf(address) === undefined)
  return candidates.length === 0 ? description : { ...description, candidates }
}
