// SPDX-License-Identifier: Apache-2.0
// A member of the mesh without the manners of a relay: libp2p alone, which dials and is not dialled.

import { devNull } from 'node:os'
import { createLogger } from '@nestri/runtime'
import type { MeshMembership } from '../../src/auth/mesh-membership.ts'
import { PortTransport } from '../../src/mesh/port-transport.ts'
import { openIdentity } from '../../src/mesh/identity.ts'
import { makeNode } from '../../src/mesh/node.ts'
import type { Node } from '../../src/mesh/node.ts'

/** Lets everybody in, and is let in where nobody asks. */
const NO_MEMBERSHIP: MeshMembership = { prove: async () => '', verify: async () => undefined }

/** Makes one with an identity of its own; it is still to be started. */
export async function makeBareNode(membership: MeshMembership = NO_MEMBERSHIP): Promise<Node & AsyncDisposable> {
  const node = await makeNode({
    // Where nothing can be written an identity lives in memory.
    privateKey: await openIdentity(devNull, true, createLogger('mesh', 'silent')),
    self: '',
    portTransport: new PortTransport(),
    announce: () => [],
    mdns: false,
    allow: [],
    membership: { membership, onRefused: () => undefined },
  })
  return Object.assign(node, { [Symbol.asyncDispose]: async () => await node.stop() })
}
