// SPDX-License-Identifier: Apache-2.0
// A real library on the folder `Games` of a test's host, driven over HTTP.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Command, PortalEvents } from '@nestri/protocol/library'
import type { Program } from '../../support/index.ts'
import { type HostUser, type LaunchOptions, manifest, roomSpec, says, whileRunning } from './machine.ts'

export function gameFile(
  name: string,
  line: string,
  room: Parameters<typeof roomSpec>[1] = {},
  more: object = {},
): string {
  return manifest('NestriGame', name, { title: name, ...more, room: roomSpec(line, room) })
}

/** People are named by their handles. `host` is signed in from the start. */
export class TestLibrary {
  readonly launcher: Program
  readonly origin: string
  readonly #user: HostUser
  readonly #tokens = new Map<string, string>()

  static async open(user: HostUser, args: readonly string[] = [], options: LaunchOptions = {}): Promise<TestLibrary> {
    user.put('Games/.keep', '')
    const launcher = user.launch([join(user.home, 'Games'), ...args], options)
    const [origin = '', secret] = (await says(launcher, /http\S+#invite=\S+/)).split('/#invite=')
    const library = new TestLibrary(user, launcher, origin)
    await library.send('host', 'accept-invite', { secret })
    return library
  }

  private constructor(user: HostUser, launcher: Program, origin: string) {
    this.#user = user
    this.launcher = launcher
    this.origin = origin
  }

  /** Returns the answer, which has a `code` if the command was refused. */
  async send(person: string, command: Command, body: object = {}): Promise<{ code?: string; secret?: string }> {
    const response = await this.request(person, command, JSON.stringify(body))
    const token = /nestri=([\w-]+)/.exec(response.headers.get('set-cookie') ?? '')?.[1]
    if (token !== undefined) this.#tokens.set(person, token)
    return (await response.json()) as object
  }

  async request(person: string, path: string, body?: string): Promise<Response> {
    const token = this.#tokens.get(person)
    const headers = { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) }
    return await fetch(`${this.origin}/portal/${path}`, { headers, ...(body && { method: 'POST', body }) })
  }

  async invite(name: string): Promise<void> {
    const { secret } = await this.send('host', 'invite', { name })
    await this.send(name, 'accept-invite', { secret })
  }

  /** What a person's page would get now. */
  async view<E extends keyof PortalEvents>(name: E, person = 'host'): Promise<PortalEvents[E]> {
    const { body } = await this.request(person, 'events?host=1')
    let text = ''
    for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      const data = new RegExp(`event: ${name}\ndata: (.*)\n`).exec((text += chunk))?.[1]
      if (data !== undefined) return JSON.parse(data) as PortalEvents[E]
    }
    throw new Error(`no event ${name} in ${text}`)
  }

  /** Starts a new session, and returns what its game has left in `~/result`. */
  async play(game: string, person = 'host'): Promise<string> {
    await this.start(game, person)
    return await this.#user.takeResult(this.launcher, person)
  }

  async start(game: string, person = 'host'): Promise<void> {
    await this.send(person, 'end')
    assert.deepEqual(await this.send(person, 'play', { game }), {})
  }

  /** Waits until a person's session has failed, and returns what they read. */
  async failure(person = 'host'): Promise<string> {
    const detail = async (): Promise<string | undefined> => (await this.view('state', person)).ended?.detail
    await whileRunning(this.launcher, 'the end of the session', async () => (await detail()) !== undefined)
    return (await detail()) ?? ''
  }
}
