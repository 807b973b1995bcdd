// SPDX-License-Identifier: Apache-2.0
// The tokens of one connected viewer, and its report of whether it got video. Both differ in a room with short links.

import type { JoinResult } from '@nestri/protocol'
import { privateNetworkOf } from '@nestri/runtime'
import type { ViewerGrant } from '../auth/admission.ts'
import type { KeyFolder } from '../auth/key-folder.ts'
import { giveAway, signViewerTokens, spareLinks } from '../auth/viewer-tokens.ts'
import type { SpareLinks, ViewerTokens } from '../auth/viewer-tokens.ts'
import type { RoomRegistry } from '../rooms/registry.ts'

interface Deps {
  keys: KeyFolder
  registry: RoomRegistry
  address: string
}

/** Who leaves sooner has not waited for video. */
const PATIENCE_MS = 3_000

export class ViewerPass {
  readonly #deps: Deps
  readonly #grant: ViewerGrant
  readonly #name: string | undefined
  /** Undefined in a room without short links. */
  #spare: SpareLinks | undefined
  #offeredAtMs: number | undefined
  #reported: JoinResult['result'] | undefined

  constructor(deps: Deps, grant: ViewerGrant, name: string | undefined) {
    this.#deps = deps
    this.#grant = grant
    this.#name = name
    if (deps.registry.access.shortLinks.has(grant.room) && grant.link.length > 0) this.#spare = spareLinks()
  }

  async tokens(seat: number | undefined, player: number | undefined): Promise<ViewerTokens> {
    return await signViewerTokens(this.#deps.keys, this.#grant, { seat, player }, this.#spare)
  }

  /** The player has handed out a link, and wants others for the next friend. */
  onLinkGiven(): void {
    if (this.#spare === undefined) return
    giveAway(this.#deps.registry.access.shortLinks, this.#grant, this.#spare)
    this.#spare = spareLinks()
  }

  onOffer(): void {
    this.#offeredAtMs ??= performance.now()
  }

  /** A media connection was made, or given up. Only the first failure and the first success are reported. */
  onMedia(result: JoinResult['result']): void {
    this.#deps.registry.reportVideo(this.#grant.room)
    const waitedMs = performance.now() - (this.#offeredAtMs ?? Infinity)
    if (this.#spare === undefined || this.#reported === 'video') return
    if (result !== 'video' && (this.#reported !== undefined || waitedMs < PATIENCE_MS)) return
    this.#reported = result
    const { room, link } = this.#grant
    const isOutside = privateNetworkOf(this.#deps.address) === undefined
    const named = this.#name === undefined ? {} : { name: this.#name }
    this.#deps.registry.reportJoin({ room, link: link[0] ?? '', ...named, isOutside, result })
  }
}
