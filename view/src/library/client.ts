// SPDX-License-Identifier: Apache-2.0
// The portal's API for `nestri view`, with a bearer token that is kept in a file.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ConnectionOptions } from 'node:tls'
import type { Greeting } from '@nestri/protocol/library'
import { PortalClient as BaseClient, readPortalAnswer } from '@nestri/room'
import { ExitError, replaceFile } from '@nestri/runtime'
import { unreachable } from '../signal.ts'

export class PortalClient extends BaseClient {
  readonly #file: string

  constructor(address: string, tls: ConnectionOptions, dataFolder: string) {
    const file = join(dataFolder, 'nestri', 'view-tokens', encodeURIComponent(address))
    super({
      address,
      tls,
      headers: async () => ({ authorization: `Bearer ${(await readFile(file, 'utf8').catch(() => '')).trim()}` }),
      unreachable: (error) => unreachable(address, error),
    })
    this.#file = file
  }

  async keepToken(token: string): Promise<void> {
    await replaceFile(this.#file, token)
  }

  /** @throws {ExitError} if the relay has no library */
  async isSignedIn(): Promise<boolean> {
    const response = await this.open('me')
    if (response.statusCode === 204 || response.statusCode === 404)
      throw new ExitError(64, `${this.address} has no library. For a room, give its whole link, in quotes.`)
    return (await readPortalAnswer<Greeting>(response)).people.length > 0
  }
}
