// SPDX-License-Identifier: Apache-2.0
// Restricts connections to mesh members. Noise authenticates the peer, and in the same handshake both ends prove their
// membership. A non-member reaches no libp2p protocol, neither streams nor gossip.

import type { ConnectionEncrypter, MessageStream, SecureConnectionOptions, SecuredConnection } from '@libp2p/interface'
import { serviceCapabilities } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import type { NoiseComponents } from '@libp2p/noise'
import { lpStream } from '@libp2p/utils'
import { MESH_PROTOCOLS, NestriError, errorMessage, ERRORS } from '@nestri/protocol'
import type { ErrorCode } from '@nestri/protocol'
import * as v from 'valibot'

export interface Membership {
  /** A proof that relay `from` (we) belongs to the mesh, for relay `to`. */
  prove: (from: string, to: string) => Promise<string>
  /** Checks the proof of relay `from` for relay `to` (us). Rejects with the reason, a NestriError if it may be told. */
  verify: (proof: string, from: string, to: string) => Promise<void>
}

export interface MembershipOptions {
  membership: Membership
  /** Called when one of both ends did not believe the other. */
  onRefused: (error: NestriError) => void
}

/** Largest message of the handshake, in bytes. */
const MAX_BYTES = 8 * 1024

const handshakeMessage = v.union([
  v.object({ refused: v.pipe(v.string(), v.maxLength(64)) }),
  v.object({ proof: v.pipe(v.string(), v.maxLength(4_096)) }),
])
const agreement = v.object({ agreed: v.literal(true) })

/** Noise for members. It has a protocol name of its own, so that nobody takes it for Noise alone. */
export function memberNoise(options: MembershipOptions): (components: NoiseComponents) => ConnectionEncrypter {
  return (components) => {
    const inner = noise()(components)
    const self = components.peerId.toString()
    return {
      protocol: MESH_PROTOCOLS.member,
      [Symbol.toStringTag]: '@nestri/member-noise',
      [serviceCapabilities]: ['@libp2p/connection-encryption'],
      secureOutbound: async (connection, secureOptions) => {
        const secured = await inner.secureOutbound(connection, secureOptions)
        return { ...secured, connection: await initiate(secured, self, options, secureOptions) }
      },
      secureInbound: async (connection, secureOptions) => {
        const secured = await inner.secureInbound(connection, secureOptions)
        return { ...secured, connection: await receive(secured, self, options, secureOptions) }
      },
    } as ConnectionEncrypter
  }
}

/** The dialler's side: proves itself, then checks the other end, then says that it agrees. */
async function initiate(
  { connection, remotePeer }: SecuredConnection,
  self: string,
  options: MembershipOptions,
  secureOptions?: SecureConnectionOptions,
): Promise<MessageStream> {
  const peer = remotePeer.toString()
  const handshake = new Handshake(connection, secureOptions)
  await handshake.send({ proof: await options.membership.prove(self, peer) })
  await handshake.verify(peer, self, options)
  await handshake.send({ agreed: true })
  return handshake.end()
}

/** The other side: says nothing of the mesh before the dialler has proven itself. */
async function receive(
  { connection, remotePeer }: SecuredConnection,
  self: string,
  options: MembershipOptions,
  secureOptions?: SecureConnectionOptions,
): Promise<MessageStream> {
  const peer = remotePeer.toString()
  const handshake = new Handshake(connection, secureOptions)
  await handshake.verify(peer, self, options)
  await handshake.send({ proof: await options.membership.prove(self, peer) })
  v.parse(agreement, await handshake.receive())
  return handshake.end()
}

/** JSON messages on a connection that carries nothing else yet. */
class Handshake {
  readonly #stream: ReturnType<typeof lpStream<MessageStream>>
  readonly #options: SecureConnectionOptions | undefined

  constructor(connection: MessageStream, secureOptions: SecureConnectionOptions | undefined) {
    this.#stream = lpStream(connection, { maxDataLength: MAX_BYTES })
    this.#options = secureOptions
  }

  async send(message: object): Promise<void> {
    await this.#stream.write(Buffer.from(JSON.stringify(message)), this.#options)
  }

  async receive(): Promise<unknown> {
    const bytes = await this.#stream.read(this.#options)
    return JSON.parse(Buffer.from(bytes.subarray()).toString('utf8'))
  }

  /** Hears the other end's proof. It is told where the proof does not hold. */
  async verify(peer: string, self: string, options: MembershipOptions): Promise<void> {
    const message = v.parse(handshakeMessage, await this.receive())
    if ('refused' in message) {
      throw refusal(peer, `it rejected our membership proof (${messageFor(message.refused)})`, options)
    }
    try {
      await options.membership.verify(message.proof, peer, self)
    } catch (error) {
      const code = error instanceof NestriError ? error.code : 'ERR_INTERNAL'
      await this.send({ refused: code })
      throw refusal(peer, messageFor(code), options)
    }
  }

  /** The connection, for what comes next on it. */
  end(): MessageStream {
    return this.#stream.unwrap()
  }
}

function refusal(peer: string, detail: string, { onRefused }: MembershipOptions): NestriError {
  const error = new NestriError('ERR_MESH_MEMBER', { peer, detail })
  onRefused(error)
  return error
}

/** The sentence of a code from the other end, which may be newer than we are. */
function messageFor(code: string): string {
  return Object.hasOwn(ERRORS, code) ? errorMessage(code as ErrorCode) : code.replace(/[^\w-]/g, '')
}
