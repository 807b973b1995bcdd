// SPDX-License-Identifier: Apache-2.0
// Connects the signalling client to the browser: WebSockets, storage, and the tab's lifecycle events.

import { type Link, type Refusal } from '@nestri/protocol'
import { type SignalHandlers, SignalLink, type SignalSocket } from '@nestri/viewer'
import type { Visit } from './visit.ts'

export function signalLinkOfPage(link: Link & { room: string }, handlers: SignalHandlers, visit?: Visit): SignalLink {
  const key = `nestri:resume:${link.room}`
  const relay = new URL('.', document.baseURI).href
  const signal = new SignalLink(link, handlers, {
    relay,
    open: (url) => Object.assign(new WebSocket(url), { binaryType: 'arraybuffer' }) as SignalSocket,
    whyClosed: async () => await whyClosed(relay),
    // A pass keeps the seat by itself, and may have another role or person than the last one.
    ...(visit === undefined && { resume: { kept: stored(key), keep: (token) => store(key, token) } }),
  })
  const until = visit && { signal: visit.signal }
  visit?.signal.addEventListener('abort', () => signal.leave())
  addEventListener('online', () => signal.retryNow(), until)
  addEventListener(
    'pageshow',
    (event) => {
      // The browser brought the page back from its cache.
      if (event.persisted) signal.revive()
    },
    until,
  )
  addEventListener('pagehide', () => signal.leave(), until)
  return signal
}

/** Why the relay that served the page takes no socket; undefined = nobody answers. */
async function whyClosed(relay: string): Promise<Refusal | undefined> {
  try {
    // POST tells the relay which page asks, as a WebSocket would have done.
    const answer = await fetch(new URL('signal', relay), { method: 'POST', signal: AbortSignal.timeout(2_000) })
    const said = (await answer.json().catch(() => undefined)) as Partial<Refusal> | undefined
    if (said?.code !== undefined) return { code: said.code, message: said.message ?? '', hint: said.hint ?? '' }
    const message = `something in front of the relay answered instead, with status ${answer.status}`
    return { code: 'ERR_WEBSOCKET', message, hint: 'The host can find more in the log of that proxy.' }
  } catch {
    return undefined
  }
}

function stored(key: string): string | undefined {
  try {
    return sessionStorage.getItem(key) ?? undefined
  } catch {
    return undefined
  }
}

function store(key: string, resume: string | undefined): void {
  try {
    if (resume === undefined) sessionStorage.removeItem(key)
    else sessionStorage.setItem(key, resume)
  } catch {
    // Storage is switched off: the seat survives a lost connection, only not a reload.
  }
}
