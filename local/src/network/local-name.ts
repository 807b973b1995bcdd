// SPDX-License-Identifier: Apache-2.0
// The lasting `.local` name of `--lan`, announced by mDNS (RFC 6762). It is not the machine's own name, which Avahi may hold.

import { randomBytes } from 'node:crypto'
import { isIPv4 } from 'node:net'
import { join } from 'node:path'
import type { CiaoService, Responder } from '@homebridge/ciao'
import { messageOf, replaceFile } from '@nestri/runtime'
import type { Conditions } from '../conditions.ts'
import { readIfPresent } from './key-files.ts'

const LABEL = /^([a-z\d](?:[a-z\d-]{0,38}[a-z\d])?)(?:\.local)?$/
const MAX_LABEL_CHARS = 63
const RETRY_MS = 60_000

/**
 * The name that the data folder keeps, or a new one. It is random, so two libraries never swap names by starting in another
 * order. Rejects if the file cannot be used.
 * @param room gives a single room a name beside the library's
 */
export async function keptName(dataFolder: string, room?: string): Promise<string> {
  const file = join(dataFolder, 'lan-name')
  const text = (await readIfPresent(file)).trim().toLowerCase()
  const label = text === '' ? `nestri-${randomBytes(2).toString('hex')}` : LABEL.exec(text)?.[1]
  if (label === undefined) throw new Error(`${file} must hold one name of up to 40 letters, digits and hyphens`)
  if (text === '') await replaceFile(file, `${label}\n`)
  const own = room === undefined ? label : `${label}-${room.replaceAll('.', '-')}`
  return `${own.slice(0, MAX_LABEL_CHARS).replace(/-+$/, '')}.local`
}

/** A type of DNS-SD (RFC 6763), and the condition that reports it. */
interface ServiceKind {
  type: string
  topic: string
}

const PAGE = { type: 'https', topic: 'name' }

/** Reports the condition of its kind. Disposing of it withdraws the name. */
export class LocalName implements AsyncDisposable {
  readonly #name: string
  readonly #port: number
  readonly #conditions: Conditions
  readonly #kind: ServiceKind
  #responder: Responder | undefined
  #service: CiaoService | undefined
  #addresses = ''
  #hasFailed = false
  #retryAtMs = Infinity

  constructor(name: string, port: number, conditions: Conditions, kind: ServiceKind = PAGE) {
    this.#kind = kind
    this.#name = name
    this.#port = port
    this.#conditions = conditions
  }

  /** The name for links; undefined while it would not lead here. */
  get usable(): string | undefined {
    return this.#hasFailed ? undefined : this.#name
  }

  /** Announces the name for these addresses, if they have changed or a retry is due. */
  async follow(addresses: readonly string[]): Promise<void> {
    if (addresses.join() === this.#addresses && performance.now() < this.#retryAtMs) return
    this.#addresses = addresses.join()
    this.#retryAtMs = Infinity
    await this.#withdraw()
    if (addresses.length > 0) await this.#announce(addresses).catch((error: unknown) => this.#fail(messageOf(error)))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#withdraw()
  }

  async #announce(addresses: readonly string[]): Promise<void> {
    const { getResponder } = await import('@homebridge/ciao')
    const hasIpv4 = addresses.some((address) => isIPv4(address))
    // Responders of one machine share a port, and only multicast reaches all of them (RFC 6762 §15.1).
    const responder = getResponder({
      interface: [...addresses],
      advertiseIpv6: !hasIpv4,
      ignoreUnicastResponseFlag: true,
    })
    this.#responder = responder
    const name = this.#name.replace(/\.local$/, '')
    const service = responder.createService({ name, type: this.#kind.type, port: this.#port, disabledIpv6: hasIpv4 })
    this.#service = service
    const fail = (reason: string): void => {
      if (this.#service === service) this.#fail(reason)
    }
    // The library's substitute, `name-(2)`, would be neither lasting nor a valid host name.
    service.on('name-change', () => fail('another device has it; change the file lan-name in the data folder'))
    service.advertise().then(
      () => {
        if (this.#service !== service) return
        this.#hasFailed = false
        this.#conditions.set(this.#kind.topic, { ok: true, message: `${this.#name} leads to this machine` })
      },
      (error: unknown) => fail(messageOf(error)),
    )
  }

  #fail(reason: string): void {
    this.#hasFailed = true
    this.#retryAtMs = performance.now() + RETRY_MS
    this.#conditions.set(this.#kind.topic, { ok: false, message: `${this.#name} is not announced: ${reason}` })
    void this.#withdraw()
  }

  async #withdraw(): Promise<void> {
    const [responder, service] = [this.#responder, this.#service]
    this.#responder = undefined
    this.#service = undefined
    // The names of one process share a responder, which ends only with the last of them.
    await service?.destroy().catch(() => undefined)
    // Its goodbye cannot be sent from an address that has gone.
    await responder?.shutdown().catch(() => undefined)
  }
}
