// SPDX-License-Identifier: Apache-2.0
// Pairs apps with people: offers each request to the portal, waits for its PIN, and reports the outcome.

import type { X509Certificate } from 'node:crypto'
import type { PortalClient } from '@nestri/room'
import { untilAborted } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { ConcurrencyLimit } from '../limit.ts'
import type { GatewayMetrics } from '../metrics.ts'
import { Refusal, STATUS } from '../refusal.ts'
import { readCertificate } from './certificate.ts'
import { Handshake, hexParameter, outOfOrder } from './handshake.ts'
import type { Identity } from './identity.ts'

const SALT_BYTES = 16
/** An app needs about a second for all steps, and the next app at its address waits for them. */
export const HANDSHAKE_MS = 10_000

export interface PairingOptions {
  identity: Identity
  portal: (address: string) => Pick<PortalClient, 'send'>
  metrics: GatewayMetrics
  log: Logger
}

export interface PairingRequest {
  query: URLSearchParams
  address: string
  /** Set if the client has proved it by TLS. */
  certificate: X509Certificate | undefined
  /** Aborts when the client disconnects. */
  signal: AbortSignal
}

interface Waiting {
  replaced: AbortController
  /** Resolves when the app's newest pairing ends. The requests that it has replaced share it. */
  ended: PromiseWithResolvers<void>
}

interface Attempt {
  id: string
  certificate: X509Certificate
  handshake: Handshake
  timer: NodeJS.Timeout
  ended: PromiseWithResolvers<void>
}

export class Pairings {
  readonly #options: PairingOptions
  /** Requests without a PIN, by address and certificate. */
  readonly #waiting = new Map<string, Waiting>()
  /** Requests with a PIN, by `clientOf`. */
  readonly #attempts = new Map<string, Attempt>()
  readonly #offers = new ConcurrencyLimit()

  constructor(options: PairingOptions) {
    this.#options = options
  }

  /** Returns the elements of the answer to `/pair`. Any refusal ends the client's attempt. */
  async step(request: PairingRequest): Promise<Record<string, string>> {
    const { query, certificate, address } = request
    const { identity, portal, metrics } = this.#options
    if (query.get('phrase') === 'getservercert') return await this.#begin(request)
    const attempt = this.#attempts.get(clientOf(request))
    if (attempt === undefined) throw outOfOrder()
    try {
      if (query.get('phrase') !== 'pairchallenge') return attempt.handshake.step(query)
      // The signature of step 4 can be replayed from another pairing. Only TLS proves that the client has the key.
      if (!attempt.handshake.isComplete || !certificate?.raw.equals(attempt.certificate.raw)) throw outOfOrder()
    } catch (error) {
      this.cancel(request)
      throw error
    }
    this.#remove(request)
    let result = 'refused'
    try {
      await portal(address).send('finish-pairing', { id: attempt.id, token: identity.tokenOf(attempt.certificate) })
      result = 'ok'
    } finally {
      metrics.pairings.inc({ result })
    }
    return {}
  }

  /** Ends the client's attempt, if it has one. It never removes a device. */
  cancel(request: PairingRequest): void {
    const attempt = this.#remove(request)
    if (attempt === undefined) return
    this.#options.metrics.pairings.inc({ result: 'refused' })
    this.#withdraw(attempt.id, request.address)
  }

  async #begin(request: PairingRequest): Promise<Record<string, string>> {
    const { identity } = this.#options
    const salt = hexParameter(request.query, 'salt', SALT_BYTES)
    const certificate = readCertificate(hexParameter(request.query, 'clientcert'))
    if (certificate === undefined) throw new Refusal('The app sent no self-signed RSA certificate.', STATUS.invalid)
    const { id, pin, ended } = await this.#awaitPin(request, certificate)
    const client = clientOf(request)
    while (this.#attempts.has(client)) await this.#attempts.get(client)?.ended.promise
    this.#attempts.set(client, {
      id,
      certificate,
      handshake: new Handshake(identity, certificate, salt, pin),
      timer: setTimeout(() => this.cancel(request), HANDSHAKE_MS).unref(),
      ended,
    })
    return { plaincert: Buffer.from(identity.tls.cert).toString('hex') }
  }

  async #awaitPin(
    request: PairingRequest,
    certificate: X509Certificate,
  ): Promise<Pick<Attempt, 'id' | 'ended'> & { pin: string }> {
    const portal = this.#options.portal(request.address)
    const key = `${request.address} ${certificate.fingerprint256}`
    const replaced = new AbortController()
    const signal = AbortSignal.any([request.signal, replaced.signal])
    const { id } = await this.#offers.run(request.address, async () => await portal.send('offer-pairing', {}))
    // An app whose dialog was closed may leave its request open, and the person could not tell the two apart.
    const earlier = this.#waiting.get(key)
    earlier?.replaced.abort(new Refusal('This app has started another pairing.'))
    const ended = earlier?.ended ?? Promise.withResolvers<void>()
    this.#waiting.set(key, { replaced, ended })
    try {
      for (;;) {
        const { pin } = await portal.send('await-pin', { id }, signal)
        if (pin !== undefined) return { id, pin, ended }
      }
    } catch (error) {
      this.#withdraw(id, request.address)
      // Moonlight Qt closes its one PIN dialog when any request ends, so a replaced request is answered last.
      if (replaced.signal.aborted) await Promise.race([ended.promise, untilAborted(request.signal)])
      else ended.resolve()
      signal.throwIfAborted()
      throw error
    } finally {
      if (this.#waiting.get(key)?.replaced === replaced) this.#waiting.delete(key)
    }
  }

  #remove(request: PairingRequest): Attempt | undefined {
    const attempt = this.#attempts.get(clientOf(request))
    this.#attempts.delete(clientOf(request))
    clearTimeout(attempt?.timer)
    attempt?.ended.resolve()
    return attempt
  }

  #withdraw(id: string, address: string): void {
    const { portal, log } = this.#options
    portal(address)
      .send('finish-pairing', { id })
      .catch((error: unknown) => log.debug({ err: error }, 'pairing was not withdrawn'))
  }
}

/** Steps 2 to 4 name nothing else, and all phones send the same `uniqueid`. So those behind one NAT take turns. */
function clientOf({ address, query }: PairingRequest): string {
  return `${address} ${query.get('uniqueid')}`
}
