// SPDX-License-Identifier: Apache-2.0
// Listens in on the sockets of a relay: what a real page and a real runner say to it and hear from it, and what messages they
// understand at all.

import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { WebSocket, WebSocketServer } from 'ws'
import type { Page } from 'playwright-core'

/** One message. */
export interface Said {
  from: 'peer' | 'relay'
  message: { type: string; [field: string]: unknown }
}

/** Figures and signs of life repeat themselves: so many of a kind are enough. */
const OF_A_KIND = 3

function keep(talk: Said[], from: Said['from'], text: string): void {
  const message = JSON.parse(text) as Said['message']
  const alike = talk.filter((one) => one.from === from && one.message.type === message.type)
  if (alike.length < OF_A_KIND) talk.push({ from, message })
}

/** What the page says and hears from now on. */
export function listenToPage(page: Page): Said[] {
  const talk: Said[] = []
  page.on('websocket', (socket) => {
    socket.on('framesent', ({ payload }) => keep(talk, 'peer', String(payload)))
    socket.on('framereceived', ({ payload }) => keep(talk, 'relay', String(payload)))
  })
  return talk
}

export interface Listener extends AsyncDisposable {
  /** RELAY_URL of the runner that is listened to. */
  url: string
  talk: Said[]
}

/** Stands between a runner and its relay. */
export async function listenToRunner(relay: string): Promise<Listener> {
  const talk: Said[] = []
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  await once(server, 'listening')
  server.on('connection', (runner, { url }) => {
    const early: string[] = []
    const onwards = new WebSocket(`${relay}${url ?? ''}`)
    // A runner dials on after its relay was ended; nobody is told of that any more.
    onwards.on('error', () => runner.close())
    runner.on('message', (data: Buffer) => {
      keep(talk, 'peer', data.toString())
      if (onwards.readyState === WebSocket.OPEN) onwards.send(data.toString())
      else early.push(data.toString())
    })
    onwards.on('open', () => {
      for (const text of early) onwards.send(text)
    })
    onwards.on('message', (data: Buffer) => {
      keep(talk, 'relay', data.toString())
      runner.send(data.toString())
    })
    runner.on('close', () => onwards.close())
    onwards.on('close', () => runner.close())
  })
  const { port } = server.address() as AddressInfo
  return {
    url: `ws://127.0.0.1:${port}`,
    talk,
    [Symbol.asyncDispose]: async () => {
      for (const client of server.clients) client.terminate()
      server.close()
      await once(server, 'close')
    },
  }
}

/** A schema of valibot, as far as messages use it. */
interface Schema {
  type: string
  entries?: Record<string, Schema>
  options?: readonly unknown[]
  literal?: unknown
  item?: Schema
  wrapped?: Schema
  pipe?: readonly { kind: string; type: string; requirement?: unknown }[]
}

/** The same in the words of JSON Schema: what is not in it was refused, or ignored where it is one more property. */
export function describe(schema: Schema): object {
  const bounds = Object.fromEntries(
    (schema.pipe ?? []).flatMap(({ type, requirement }) => {
      if (type === 'max_length') return [[schema.type === 'array' ? 'maxItems' : 'maxLength', requirement]]
      return requirement instanceof RegExp ? [['pattern', requirement.source]] : []
    }),
  )
  switch (schema.type) {
    case 'variant':
      return { anyOf: (schema.options as Schema[]).map(describe) }
    case 'object': {
      const entries = Object.entries(schema.entries ?? {})
      const required = entries.filter(([, { type }]) => !type.endsWith('optional')).map(([name]) => name)
      const properties = Object.fromEntries(entries.map(([name, field]) => [name, describe(field)]))
      return { type: 'object', properties, required }
    }
    case 'array':
      return { type: 'array', items: schema.item === undefined ? {} : describe(schema.item), ...bounds }
    case 'nullable':
      return { anyOf: [{ type: 'null' }, ...(schema.wrapped === undefined ? [] : [describe(schema.wrapped)])] }
    case 'optional':
    case 'exact_optional':
      return schema.wrapped === undefined ? {} : describe(schema.wrapped)
    case 'record':
      return { type: 'object' }
    case 'literal':
      return { enum: [schema.literal] }
    case 'picklist':
      return { enum: schema.options }
    default:
      return { type: schema.type, ...bounds }
  }
}
