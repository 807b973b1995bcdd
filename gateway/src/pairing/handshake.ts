// SPDX-License-Identifier: Apache-2.0
// Steps 2 to 4 of Moonlight's pairing, in which both sides prove that they know the PIN.

import { createCipheriv, createDecipheriv, hash, randomBytes, sign, timingSafeEqual, verify } from 'node:crypto'
import type { X509Certificate } from 'node:crypto'
import { Refusal, STATUS } from '../refusal.ts'
import { signatureOf } from './certificate.ts'
import type { Identity } from './identity.ts'

const BLOCK_BYTES = 16
const HASH_BYTES = 32
/** The query parameter of each step, in order. */
const STEPS = ['clientchallenge', 'serverchallengeresp', 'clientpairingsecret'] as const
const FAILED = -1

/** @throws {Refusal} if the parameter is not hexadecimal, or has another length than `bytes` */
export function hexParameter(query: URLSearchParams, name: string, bytes?: number): Buffer {
  const text = query.get(name) ?? ''
  const value = Buffer.from(text, 'hex')
  if (text.length !== 2 * value.length || value.length !== (bytes ?? value.length))
    throw new Refusal(`The app sent an invalid ${name}.`, STATUS.invalid)
  return value
}

export function outOfOrder(): Refusal {
  return new Refusal('This pairing step is out of order. Start pairing again.', STATUS.invalid)
}

/** Accepts each step once and in order. After a refusal it accepts nothing. */
export class Handshake {
  readonly #host: Identity
  readonly #app: X509Certificate
  readonly #key: Buffer
  readonly #challenge = randomBytes(BLOCK_BYTES)
  readonly #secret = randomBytes(BLOCK_BYTES)
  /** The hash to which the app commits before it reveals its secret. */
  #commitment: Buffer = Buffer.alloc(HASH_BYTES)
  #done = 0

  constructor(host: Identity, app: X509Certificate, salt: Buffer, pin: string) {
    this.#host = host
    this.#app = app
    this.#key = sha256(salt, Buffer.from(pin)).subarray(0, BLOCK_BYTES)
  }

  get isComplete(): boolean {
    return this.#done === STEPS.length
  }

  /**
   * Returns the elements of the answer.
   * @throws {Refusal}
   */
  step(query: URLSearchParams): Record<string, string> {
    const done = this.#done
    const name = STEPS[done]
    this.#done = FAILED
    if (name === undefined || !query.has(name)) throw outOfOrder()
    const answer = this.#answer(name, query)
    this.#done = done + 1
    return answer
  }

  #answer(name: (typeof STEPS)[number], query: URLSearchParams): Record<string, string> {
    const { certificate, key } = this.#host
    if (name === 'clientchallenge') {
      const challenge = this.#decrypt(hexParameter(query, name, BLOCK_BYTES))
      const response = Buffer.concat([sha256(challenge, signatureOf(certificate), this.#secret), this.#challenge])
      return { challengeresponse: createCipheriv('aes-128-ecb', this.#key, null).update(response).toString('hex') }
    }
    if (name === 'serverchallengeresp') {
      this.#commitment = this.#decrypt(hexParameter(query, name, HASH_BYTES))
      return { pairingsecret: Buffer.concat([this.#secret, sign('sha256', this.#secret, key)]).toString('hex') }
    }
    const signed = hexParameter(query, name)
    const secret = signed.subarray(0, BLOCK_BYTES)
    if (!timingSafeEqual(this.#commitment, sha256(this.#challenge, signatureOf(this.#app), secret)))
      throw new Refusal('The PIN was wrong. Start pairing again.', STATUS.invalid)
    if (!verify('sha256', secret, this.#app.publicKey, signed.subarray(BLOCK_BYTES)))
      throw new Refusal("The app's signature does not match its certificate.", STATUS.invalid)
    return {}
  }

  #decrypt(blocks: Buffer): Buffer {
    return createDecipheriv('aes-128-ecb', this.#key, null).setAutoPadding(false).update(blocks)
  }
}

function sha256(...parts: Buffer[]): Buffer {
  return hash('sha256', Buffer.concat(parts), 'buffer')
}
