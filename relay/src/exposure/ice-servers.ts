// SPDX-License-Identifier: Apache-2.0
// The STUN and TURN servers sent to viewers and publishers. For TURN servers that share a secret with the relay, the
// credentials are time-limited, so none has to be stored.

import { createHmac } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { IceServer, RelaySettings } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'

/** A session may be as long as an evening; a credential that leaks is of no use the day after. */
const CREDENTIAL_SECONDS = 86_400

export type IceSettings = Pick<RelaySettings, 'stunServers' | 'turnServers' | 'turnSecretFile'>

/** Reads the secret anew for each connection: a mounted Secret may have been replaced. */
export class IceServers {
  readonly #settings: IceSettings
  readonly #log: Logger

  constructor(settings: IceSettings, log: Logger) {
    this.#settings = settings
    this.#log = log
  }

  /** Servers for `user`, an id that the TURN server logs. Without TURN where the secret cannot be read. */
  async for(user: string): Promise<IceServer[]> {
    const { turnServers, turnSecretFile: file } = this.#settings
    if (turnServers.length === 0 || file === undefined) return iceServers(this.#settings, undefined)
    try {
      const secret = (await readFile(file, 'utf8')).trim()
      return iceServers(this.#settings, turnCredential(secret, user, Date.now() / 1_000 + CREDENTIAL_SECONDS))
    } catch (error) {
      this.#log.warn({ err: error, file }, 'the secret of the TURN servers cannot be read')
      return iceServers({ ...this.#settings, turnServers: [] }, undefined)
    }
  }
}

/** The servers of the settings, those for TURN with `credential`. Pure. */
export function iceServers(
  { stunServers, turnServers }: Omit<IceSettings, 'turnSecretFile'>,
  credential: { username: string; credential: string } | undefined,
): IceServer[] {
  const stun = stunServers.map((server): IceServer => ({ urls: [stunUrl(server)] }))
  return [...stun, ...turnServers.map((url): IceServer => ({ urls: [url], ...credential }))]
}

/**
 * A credential that expires, as coturn's `use-auth-secret` checks it (draft-uberti-behave-turn-rest-00 §2.2).
 * @param expiresAtSeconds Unix time
 */
export function turnCredential(
  secret: string,
  user: string,
  expiresAtSeconds: number,
): { username: string; credential: string } {
  const username = `${Math.floor(expiresAtSeconds)}:${user}`
  return { username, credential: createHmac('sha1', secret).update(username).digest('base64') }
}

/** `Link` headers that tell a WHIP or WHEP client its servers (RFC 9725 §4.6). */
export function iceServerLinks(servers: readonly IceServer[]): string[] {
  return servers.flatMap(({ urls, username, credential }) => {
    const secret =
      username === undefined || credential === undefined
        ? ''
        : `; username="${username}"; credential="${credential}"; credential-type="password"`
    return urls.map((url) => `<${url}>; rel="ice-server"${secret}`)
  })
}

/** A STUN server as a URL (RFC 7064), however it was written. */
function stunUrl(server: string): string {
  return `stun:${server.replace(/^(stun:)?(\/\/)?/, '')}`
}
