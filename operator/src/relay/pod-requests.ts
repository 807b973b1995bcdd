// SPDX-License-Identifier: Apache-2.0
// Requests to one relay pod over plain HTTP inside the cluster, with an operator's token that is good for minutes. What
// comes back is not trusted: it is bounded in size and time, and only its status is believed.

import { request as httpRequest } from 'node:http'
import type { ClientRequest, IncomingMessage } from 'node:http'
import type { Clock } from '@nestri/runtime'
import type { Sign } from '../api/relay-facts.ts'
import { EventLines } from './event-lines.ts'
import type { RelayTarget } from './pod-ref.ts'

/** Life of an operator's token, in seconds; each request and each new watch has its own. */
const TOKEN_SECONDS = 120
/** For a whole request that is not a watch, and for the start of a watch, in ms. */
const REQUEST_MS = 10_000
/** Of an answer that is a refusal, in characters. */
const MAX_REFUSAL_CHARS = 2_000

export interface PodRequestOptions {
  target: RelayTarget
  sign: Sign
  clock: Clock
  signal: AbortSignal
  /** Sent as JSON. */
  body?: object | undefined
}

/**
 * Sends one request.
 * @returns the status
 * @throws {Error} for a connection that fails, a deadline, or a refusal other than 404
 */
export async function askPod(method: 'POST' | 'DELETE', path: string, options: PodRequestOptions): Promise<number> {
  const signal = AbortSignal.any([options.signal, AbortSignal.timeout(REQUEST_MS)])
  const response = await open(method, path, { ...options, signal })
  const status = response.statusCode ?? 0
  const text = await bounded(response)
  if ((status >= 200 && status < 300) || status === 404) return status
  throw new Error(`relay pod ${options.target.ref.pod} answered ${method} ${path} with ${status}: ${text}`)
}

/**
 * Reads the watch on a pod's rooms until it ends, fails or is silent.
 * @param options.silenceMs longest silence; the relay writes something every 5 s
 * @throws {Error} for a connection that fails, a refusal, silence, or an event that is too long
 */
export async function watchPod(
  options: PodRequestOptions & {
    silenceMs: number
    maxEventChars?: number
    onOpen: () => void
    onEvent: (name: string, data: string) => void
  },
): Promise<void> {
  const { silenceMs, maxEventChars, onOpen, onEvent, signal, target } = options
  const starting = AbortSignal.any([signal, AbortSignal.timeout(REQUEST_MS)])
  const opened = new AbortController()
  const onStartEnd = (): void => opened.abort(starting.reason)
  starting.addEventListener('abort', onStartEnd, { once: true })
  const response = await open('GET', '/api/rooms?watch=1', { ...options, signal: opened.signal }).finally(() =>
    starting.removeEventListener('abort', onStartEnd),
  )
  const onEnd = (): void => void response.destroy(new Error('the watch was ended'))
  if (signal.aborted) onEnd()
  signal.addEventListener('abort', onEnd, { once: true })
  try {
    const type = response.headers['content-type'] ?? ''
    if (response.statusCode !== 200 || !type.startsWith('text/event-stream')) {
      throw new Error(`relay pod ${target.ref.pod} answered ${response.statusCode}: ${await bounded(response)}`)
    }
    onOpen()
    response.setEncoding('utf8')
    response.setTimeout(silenceMs, () => response.destroy(new Error(`the watch was silent for ${silenceMs} ms`)))
    const lines = new EventLines(onEvent, maxEventChars)
    for await (const piece of response) lines.push(String(piece))
  } finally {
    signal.removeEventListener('abort', onEnd)
    response.destroy()
  }
}

async function open(method: string, path: string, options: PodRequestOptions): Promise<IncomingMessage> {
  const { target, sign, clock, signal } = options
  const body = options.body === undefined ? '' : JSON.stringify(options.body)
  const token = await sign({ use: 'operator', exp: Math.floor(clock.unixMs() / 1000) + TOKEN_SECONDS })
  signal.throwIfAborted()
  return await new Promise((resolve, reject) => {
    const request: ClientRequest = httpRequest(
      {
        host: target.host,
        port: target.port,
        method,
        path,
        // Pods come and go with their addresses; a connection that is kept would be to the one before.
        agent: false,
        signal,
        headers: {
          authorization: `Bearer ${token}`,
          ...(method === 'POST' ? { 'content-length': Buffer.byteLength(body) } : {}),
        },
      },
      resolve,
    )
    request.on('error', reject).end(body)
  })
}

async function bounded(response: IncomingMessage): Promise<string> {
  response.setEncoding('utf8')
  response.setTimeout(REQUEST_MS, () => response.destroy())
  let text = ''
  for await (const piece of response) {
    text += String(piece)
    if (text.length > MAX_REFUSAL_CHARS) break
  }
  return text.slice(0, MAX_REFUSAL_CHARS)
}
