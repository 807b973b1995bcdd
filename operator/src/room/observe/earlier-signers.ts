// SPDX-License-Identifier: Apache-2.0
// Finds the relay of a room that fell asleep under an earlier release, whose status does not name one. The key id in the
// room's invite does. The Secret is read once; `status.access` then has the answer.

import { decodeProtectedHeader } from 'jose'
import { childNames } from '../../api/room.ts'
import type { Room } from '../../api/room.ts'
import type { KubeClient } from '../../kube/contract.ts'
import { resources } from '../../kube/objects.ts'
import type { RelayView, Signer } from '../state/observed.ts'

interface Invite {
  keyId: string
  link: string
}

export class EarlierSigners {
  readonly #client: KubeClient
  /** By uid of the room; undefined = it has no readable invite. */
  readonly #invites = new Map<string, Invite | undefined>()

  constructor(client: KubeClient) {
    this.#client = client
  }

  forget(uid: string): void {
    this.#invites.delete(uid)
  }

  /** The relay that has the key of the room's invite; undefined = none has. */
  async find(room: Room, relays: readonly RelayView[], signal: AbortSignal): Promise<Signer | undefined> {
    const { uid = '', namespace } = room.metadata
    if (room.spec.relayURL !== '' || room.status?.timestamps?.suspendedAt === undefined) return undefined
    if (!this.#invites.has(uid)) this.#invites.set(uid, await this.#read(room, signal))
    const invite = this.#invites.get(uid)
    if (invite === undefined) return undefined
    const matching = relays.filter(({ status }) => {
      const { current, previous = [] } = status?.keys ?? {}
      return current === invite.keyId || previous.includes(invite.keyId)
    })
    // The owner of another relay could copy the key id.
    const relay = matching.find(({ metadata }) => metadata.namespace === namespace) ?? matching[0]
    if (relay === undefined) return undefined
    const pod = relay.status?.pods?.find(({ publicURL }) => invite.link.startsWith(`${publicURL}/`))
    return { namespace: relay.metadata.namespace ?? '', relay: relay.metadata.name, pod: pod?.name }
  }

  async #read({ metadata }: Room, signal: AbortSignal): Promise<Invite | undefined> {
    const key = { namespace: metadata.namespace ?? '', name: childNames.invites(metadata.name) }
    const { data = {} } = (await this.#client.get(resources.secrets, key, signal)) ?? {}
    const text = (field: string): string => Buffer.from(data[field] ?? '', 'base64').toString()
    try {
      return { keyId: decodeProtectedHeader(text('player-token')).kid ?? '', link: text('player-link') }
    } catch {
      // Rooms on relays without tokens have no invites.
      return undefined
    }
  }
}
