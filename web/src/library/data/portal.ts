// SPDX-License-Identifier: Apache-2.0
// The page's connection to the portal: commands, and the stream of events that fills the store.

import { NestriError } from '@nestri/protocol'
import type { Refusal } from '@nestri/protocol'
import type { Command, CommandBody, CommandResult, GameDetails, Greeting, LibraryState } from '@nestri/protocol/library'
import { noteCommand } from '../../shared/single-press.ts'
import { sentence } from '../../shared/text.ts'
import { notify, query, store, update } from './store.ts'

const RETRY_MS = 1_000
/** A restart of the portal or a relay is over before anybody has to know. */
const QUIET_MS = 3_000
/** The portal sends its clock about every 5 s. */
const SILENCE_MS = 25_000
/** The portal sends its first event at once. Some proxies hold a response back until it ends. */
const FIRST_EVENT_MS = 5_000

async function call<T>(path: string, init: RequestInit = {}): Promise<T> {
  const response = await fetch(`portal/${path}`, { ...init, signal: AbortSignal.timeout(SILENCE_MS) }).catch(
    () => undefined,
  )
  const body: unknown = await response?.json().catch(() => undefined)
  if (body === undefined) throw new NestriError('ERR_PORTAL_AWAY')
  if (response?.ok !== true) throw Object.assign(new Error(), body)
  return body as T
}

/** @throws an error that is a Refusal */
export async function send<C extends Command>(command: C, body: CommandBody<C>): Promise<CommandResult<C>> {
  const answer = call<CommandResult<C>>(command, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  noteCommand(answer)
  return await answer
}

/** @throws an error that is a Refusal */
export async function readGame(id: string): Promise<GameDetails> {
  return await call(`game?id=${encodeURIComponent(id)}`)
}

/** Sends a command for a button, and shows a refusal. */
export function act<C extends Command>(
  command: C,
  body: CommandBody<C>,
  then?: (result: CommandResult<C>) => void,
): void {
  send(command, body).then(then, (error: unknown) => notify(explain(error)))
}

export function explain(error: unknown): string {
  const { code, message, hint = '' } = error as Partial<Refusal> & Error
  // Its hint is for programmers, and its detail names the field.
  return code === 'ERR_MESSAGE_FORMAT' ? sentence(message.replace(/^.*?: /, '')) : `${sentence(message)} ${hint}`
}

/** Whether the same command may succeed in a moment. */
export function isPassing(error: unknown): boolean {
  return /^ERR_(PORTAL_AWAY|PORTAL_BUSY|PORTAL_STORAGE|RELAY_FULL)$/.test((error as Refusal).code)
}

let source: EventSource | undefined
let isPolling = false
let wasLost = false
let retry: ReturnType<typeof setTimeout> | undefined
let away: ReturnType<typeof setTimeout> | undefined

/** Finds out who is signed in, and follows their events. It keeps trying. */
export async function connect(): Promise<void> {
  disconnect()
  const greeting = await call<Greeting>('me').catch(onLost)
  if (greeting === undefined) return
  if (greeting.isLocked || store.state?.me.handle !== greeting.people[0]?.handle)
    for (const name of ['state', 'games', 'host', 'people', 'found', 'sandboxes', 'interrupted'] as const)
      delete store[name]
  if (greeting.people.length > 0 && !greeting.isLocked) listen()
  else onAnswer()
  update({ greeting })
}

function listen(): void {
  disconnect()
  const search = [...(isPolling ? ['poll=1'] : []), ...(query('host') === null ? [] : ['host=1'])].join('&')
  source = new EventSource(`portal/events${search && `?${search}`}`)
  retry = isPolling ? setTimeout(onLost, SILENCE_MS) : setTimeout(startPolling, FIRST_EVENT_MS)
  for (const name of ['games', 'host', 'people', 'found', 'sandboxes'])
    source.addEventListener(name, ({ data }) => update({ [name]: JSON.parse(String(data)) as unknown }))
  source.addEventListener('state', ({ data }) => onState(JSON.parse(String(data)) as LibraryState))
  source.addEventListener('clock', ({ data }) => {
    store.skewMs = Number(data) - Date.now()
    onAnswer()
    retry = setTimeout(onLost, SILENCE_MS)
  })
  source.addEventListener('signed-out', () => void connect())
  source.onerror = () => {
    // The browser reports the end of each poll as an error, and sends the next one by itself.
    if (!isPolling || source?.readyState !== EventSource.CONNECTING) onLost()
  }
}

/** On one machine, a restart forgets the sessions and why they have ended, so only the page can tell. */
function onState(state: LibraryState): void {
  const lostTitle = wasLost ? store.state?.session?.title : undefined
  const interrupted = (state.session ?? state.ended) === undefined ? (lostTitle ?? store.interrupted) : undefined
  update({ state, interrupted, followsOutage: wasLost })
  wasLost = false
}

function startPolling(): void {
  isPolling = true
  listen()
}

/** Only the host's page needs the larger events. */
export function followScreen(): void {
  if (source !== undefined && source.url.endsWith('host=1') !== (query('host') !== null)) listen()
}

/** A browser has six connections for all its tabs. A hidden one keeps its own only to hold a place in the queue or a game. */
export function followVisibility(): void {
  if (!document.hidden && source === undefined) void connect()
  const isInGame = query('play') !== null || query('watch') !== null
  if (document.hidden && !isInGame && (store.state?.session?.step ?? 'ready') === 'ready') disconnect()
}

function disconnect(): void {
  clearTimeout(retry)
  source?.close()
  source = undefined
}

function onAnswer(): void {
  clearTimeout(retry)
  clearTimeout(away)
  away = undefined
  if (store.isAway) update({ isAway: false })
}

function onLost(): undefined {
  wasLost = true
  disconnect()
  away ??= setTimeout(() => update({ isAway: true }), QUIET_MS)
  retry = setTimeout(() => void connect(), RETRY_MS * (1 + Math.random()))
}
