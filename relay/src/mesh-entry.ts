// SPDX-License-Identifier: Apache-2.0
// Connects the relay's TCP port to the mesh host. The port opens first, because the mesh needs its number; after that,
// connections from other relays are passed on to the mesh.

import type { Duplex } from 'node:stream'
import type { Logger } from '@nestri/runtime'
import type { KeyFolder } from './auth/key-folder.ts'
import { meshMembership } from './auth/mesh-membership.ts'
import type { RelayConfig } from './config.ts'
import { NO_EXPOSURE } from './exposure/exposure.ts'
import type { Exposure, ExposureFile } from './exposure/exposure.ts'
import type { MeshOrigin } from './http/server.ts'
import type * as AddressesCode from './mesh/addresses.ts'
import type * as HostCode from './mesh/host.ts'
import type { OpenMeshHost } from './mesh/host.ts'

/** What the mesh is made of; libp2p comes with it. */
type MeshCode = [typeof HostCode, typeof AddressesCode]

export interface MeshEntryParts {
  config: RelayConfig
  keys: KeyFolder
  exposure: ExposureFile
  log: Logger
}

export class MeshEntry {
  readonly #parts: MeshEntryParts
  readonly #code: Promise<MeshCode> | undefined
  #host: OpenMeshHost | undefined
  /** Takes connections of other relays from the port; undefined where this relay stands alone. */
  readonly onMesh: ((stream: Duplex, from: MeshOrigin) => void) | undefined

  constructor(parts: MeshEntryParts) {
    this.#parts = parts
    if (parts.config.settings.mesh === 'off') return
    // libp2p takes half a second to load: that passes while media workers start. A relay that stands alone needs none of it.
    this.#code = Promise.all([import('./mesh/host.ts'), import('./mesh/addresses.ts')])
    this.#code.catch(() => undefined)
    this.onMesh = (stream, from) => {
      if (this.#host === undefined) stream.destroy()
      else this.#host.accept(stream, from)
    }
  }

  /**
   * Joins the mesh through `port`, for the life of `stack`. Undefined where this relay stands alone.
   * @throws {NestriError} ERR_IDENTITY
   */
  async open(port: number, stack: AsyncDisposableStack): Promise<OpenMeshHost | undefined> {
    const { config, keys, exposure, log } = this.#parts
    const { settings } = config
    if (this.#code === undefined) return undefined
    const [{ openMeshHost }, { announcedEndpoints }] = await this.#code
    const { listenAddress } = settings
    // Relays that one name lists share a network. Over a port of their node they would see the node's address instead of
    // the other relay's, and media goes to the address that is seen.
    const isInside = settings.meshDns !== ''
    const addresses = isInside ? config.localAddresses : config.announcedAddresses
    const exposureNow = (): Exposure => (isInside ? undefined : exposure.current) ?? NO_EXPOSURE
    const announce = (): string[] => announcedEndpoints({ port, addresses, listenAddress, exposure: exposureNow() })
    const host = await openMeshHost({
      persistDir: settings.persistDir,
      regenIdentity: settings.regenIdentity,
      announce,
      membership: meshMembership(keys, settings.auth),
      peers: settings.meshPeers,
      dns: settings.meshDns,
      mdns: settings.meshMdns,
      allow: settings.meshAllow,
      log,
    })
    this.#host = stack.use(host)
    log.info({ peer: host.id, addresses: announce() }, 'relay is in the mesh')
    return host
  }
}
