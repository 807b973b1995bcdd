// SPDX-License-Identifier: Apache-2.0
// Extra routers that use the payload types of a WHEP player's offer. A consumer always sends with its router's payload
// types, so such a player gets a matching router, fed by a pipe from the room's home router. Header extension ids
// cannot be matched this way, so these players get only the transport-wide numbers, whose id our worker rewrites.

import { OPUS } from '@nestri/protocol'
import type { Consumer, Producer, Router, RouterRtpCodecCapability, RtpCapabilities } from 'mediasoup/types'
import type { MediaSource } from './media-source.ts'
import type { WorkerSlot } from './media-workers.ts'
import type { RtpCodecParameters } from './media-types.ts'
import { TRANSPORT_CC } from './router-codecs.ts'
import { pipeRouters } from './router-pipe.ts'

/** Payload types that an offer prescribes; undefined = it takes none of this kind. */
export interface Dialect {
  video: number
  audio: number | undefined
  /** The id of the header extension with transport-wide numbers, if the player gives feedback on them. */
  transportCc?: number
}

/** The router that a viewer's transport is on, and how the room's media gets there. */
export interface Outlet {
  readonly slot: WorkerSlot
  router: () => Promise<Router>
  /** Makes `producer` consumable on the router. Returns its id there, or undefined where the viewer takes none of its kind. */
  bring: (producer: Producer) => Promise<string | undefined>
  /** Lets all that was brought so far flow. The viewer receives it until the returned function is called. */
  listen: () => () => void
  /** What the viewer is sent of the router's capabilities. */
  capabilities: (router: RtpCapabilities) => RtpCapabilities
  /** The viewer is gone. */
  release: () => void
}

interface Entry {
  router: Promise<Router>
  users: number
  /** Ids on this router of what was brought, by id at home. */
  brought: Map<string, Promise<string>>
  /** The home ends of the pipes that no viewer has needed yet. */
  paused: Consumer[]
}

/** On one worker. Browsers of one kind and version offer the same numbers: more at once than these are somebody's play. */
const MAX_DIALECTS = 4

export class DialectRouters {
  readonly #home: () => Promise<Router>
  readonly #onError: (error: unknown) => void
  readonly #entries = new Map<string, Entry>()

  /**
   * @param home the router that the room's producers are on
   * @param onError is called if a pipe cannot be resumed
   */
  constructor(home: () => Promise<Router>, onError: (error: unknown) => void) {
    this.#home = home
    this.#onError = onError
  }

  /** A place for a viewer who speaks `dialect`, for what `source` sends; undefined where there are too many dialects. */
  take(slot: WorkerSlot, dialect: Dialect, source: MediaSource): Outlet | undefined {
    const codecs = codecsFor(dialect, source)
    const key = `${slot.index} ${JSON.stringify(codecs)} ${dialect.transportCc}`
    const known = this.#entries.get(key)
    const here = [...this.#entries.keys()].filter((other) => other.startsWith(`${slot.index} `)).length
    if (known === undefined && here >= MAX_DIALECTS) return undefined
    const entry = known ?? this.#open(key, slot, codecs)
    entry.users++
    return {
      slot,
      router: async () => await entry.router,
      bring: async (producer) =>
        dialect[producer.kind] === undefined ? undefined : await this.#bring(producer, entry, dialect),
      listen: () => {
        for (const consumer of entry.paused.splice(0)) {
          consumer.resume().catch((error: unknown) => {
            if (!consumer.closed) this.#onError(error)
          })
        }
        // These pipes go with the last viewer who needs them.
        return () => undefined
      },
      capabilities: (router) => withoutExtras(router, dialect),
      release: () => this.#release(key, entry),
    }
  }

  close(): void {
    for (const [key, entry] of this.#entries) this.#drop(key, entry)
  }

  #open(key: string, slot: WorkerSlot, mediaCodecs: RouterRtpCodecCapability[]): Entry {
    const entry: Entry = { router: slot.worker.createRouter({ mediaCodecs }), users: 0, brought: new Map(), paused: [] }
    this.#entries.set(key, entry)
    const forget = (): void => {
      if (this.#entries.get(key) === entry) this.#entries.delete(key)
    }
    entry.router.then((router) => router.observer.once('close', forget), forget)
    return entry
  }

  async #bring(producer: Producer, entry: Entry, dialect: Dialect): Promise<string> {
    const { brought } = entry
    const known = brought.get(producer.id)
    if (known !== undefined) return await known
    const piped = this.#pipe(producer, entry, dialect)
    brought.set(producer.id, piped)
    const forget = (): void => void brought.delete(producer.id)
    producer.observer.once('close', forget)
    piped.catch(forget)
    return await piped
  }

  async #pipe(producer: Producer, entry: Entry, { transportCc }: Dialect): Promise<string> {
    const [home, router] = await Promise.all([this.#home(), entry.router])
    // Both routers may be of one worker, which knows each id once.
    const { pipeConsumer, pipeProducer } = await pipeRouters(home, { producerId: producer.id, router, keepId: false })
    if (pipeConsumer === undefined || pipeProducer === undefined) throw new Error('nothing was piped')
    entry.paused.push(pipeConsumer)
    // Consumers take their extension ids from here, and mediasoup has no option for them.
    const headerExtensions =
      transportCc === undefined ? [] : [{ uri: TRANSPORT_CC, id: transportCc, encrypt: false, parameters: {} }]
    const value = { ...pipeProducer.consumableRtpParameters, headerExtensions }
    Object.defineProperty(pipeProducer, 'consumableRtpParameters', { value })
    return pipeProducer.id
  }

  #release(key: string, entry: Entry): void {
    entry.users--
    if (entry.users === 0) this.#drop(key, entry)
  }

  #drop(key: string, entry: Entry): void {
    if (this.#entries.get(key) === entry) this.#entries.delete(key)
    entry.router.then(
      (router) => router.close(),
      () => undefined,
    )
  }
}

/**
 * The source's codecs under the numbers of `dialect`. Sound comes first: with a video codec mediasoup takes the first free
 * number for retransmissions, which may be the one that sound wants. It may start later than the picture, and is always Opus.
 */
function codecsFor({ video, audio }: Dialect, source: MediaSource): RouterRtpCodecCapability[] {
  const codec = source.video?.rtpParameters.codecs[0]
  const { mimeType, clockRate, channels } = OPUS
  return [
    ...(audio === undefined
      ? []
      : [{ kind: 'audio', mimeType, clockRate, channels, preferredPayloadType: audio } as const]),
    ...(codec === undefined ? [] : [videoCodec(codec, video)]),
  ]
}

function videoCodec(codec: RtpCodecParameters, preferredPayloadType: number): RouterRtpCodecCapability {
  const { mimeType, clockRate, parameters = {} } = codec
  return { kind: 'video', mimeType, clockRate, preferredPayloadType, parameters }
}

/** Retransmissions come in the stream itself, where a payload type for them would have to be the offer's too. */
function withoutExtras({ codecs = [] }: RtpCapabilities, { transportCc }: Dialect): RtpCapabilities {
  return {
    codecs: codecs.filter(({ mimeType }) => !mimeType.endsWith('/rtx')),
    headerExtensions: transportCc === undefined ? [] : [{ kind: 'video', uri: TRANSPORT_CC, preferredId: transportCc }],
  }
}
