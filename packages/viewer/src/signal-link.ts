// SPDX-License-Identifier: Apache-2.0
// The signalling socket of a viewer: dials, says hello, keeps the resume token, notices a dead line and dials again. What
// to do when is decided by connection.ts; this file owns the timers, and the sockets that it is given.

import { QuietMove, SIGNALING_VERSION } from '@nestri/protocol'
import type { Link, Refusal, RelayToViewer, ViewerMessage } from '@nestri/protocol'
import {
  type Connection,
  type ConnectionEffect,
  type ConnectionEvent,
  firstDial,
  nextConnection,
} from './connection.ts'
import { helloFields, type Person } from './person.ts'
import { detach, parse, type SignalSocket, signalUrl } from './signal-socket.ts'
import { UnansweredHellos } from './unanswered-hellos.ts'

// Node and browsers both have these; the types of neither are loaded here.
declare const setTimeout: (callback: () => void, ms: number) => object
declare const setInterval: typeof setTimeout
declare const clearTimeout: (timer: object | undefined) => void
declare const clearInterval: typeof clearTimeout
declare const performance: { now: () => number }

const OPEN = 1

/** What differs between a page and a program. */
export interface SignalPlatform {
  /** The relay of the link, with the path that a proxy may have put before it. */
  relay: string
  open(url: string): SignalSocket
  /** Why that relay takes no socket; undefined = nobody knows. */
  whyClosed(): Promise<Refusal | undefined>
  /** Keeps the resume token for a page that is loaded anew. */
  resume?: { kept: string | undefined; keep(token: string | undefined): void }
}

/** A dial that has not been welcomed by then is given up. */
const WELCOME_TIMEOUT_MS = 8_000
/** Each of several relays first gets only this long to accept the socket: a lost pod's address may drop all packets. */
const FIRST_OPEN_TIMEOUT_MS = 2_000
/** The page's own heartbeat; a line on which this many answers are missing is dead even if TCP does not know it yet. */
const PING_MS = 2_000
const MISSED_PONGS = 3

export interface SignalHandlers {
  person(): Person
  /** A message other than `pong`, valid by its schema. */
  onMessage(message: RelayToViewer): void
  /** A message of socket-media.ts. The socket's `binaryType` must be `arraybuffer`. */
  onBinary?(bytes: Uint8Array<ArrayBuffer>): void
  onConnection(connection: Connection): void
  /** A request of ours was refused; the connection stays. */
  onNotice(refusal: Refusal): void
}

/** Close code of a page that is left (RFC 6455 §7.4.1): the relay frees the seat at once. */
const GOODBYE = 1000

/** A relay that we were sent away from is left when its picture has surely been replaced; until then it goes on. */
const LEAVE_MS = 5_000

/** A load balancer picks a relay for each socket, and cannot be asked for a certain one. */
const ORIGIN_DIALS = 16

/** One viewer's connection to its room, over as many sockets and relays as it takes. */
export class SignalLink {
  readonly #link: Link & { room: string }
  readonly #handlers: SignalHandlers
  readonly #platform: SignalPlatform
  readonly #move = new QuietMove()
  readonly #unanswered = new UnansweredHellos()
  #state: Connection
  #resume: string | undefined
  #socket: SignalSocket | undefined
  /** Relays that may take us in, the one that had us last first. */
  #relays: readonly string[]
  /** The relay that the socket is for. */
  #relay: string
  /** On its way to a relay that we were sent to. */
  #next: SignalSocket | undefined
  #timer: ReturnType<typeof setTimeout> | undefined
  #heartbeat: ReturnType<typeof setInterval> | undefined
  #missed = 0
  #movedAtMs = -Infinity
  #rttMs: number | undefined

  constructor(link: Link & { room: string }, handlers: SignalHandlers, platform: SignalPlatform) {
    this.#link = link
    this.#handlers = handlers
    this.#platform = platform
    this.#relay = platform.relay
    this.#relays = [platform.relay]
    this.#resume = platform.resume?.kept
    this.#state = firstDial(this.#resume !== undefined)
  }

  get connection(): Connection {
    return this.#state
  }

  /** Round trip of the signalling socket, milliseconds. */
  get rttMs(): number | undefined {
    return this.#rttMs
  }

  /** Bytes that wait to be sent. */
  get backlogBytes(): number {
    return this.#socket?.bufferedAmount ?? 0
  }

  /** Starts dialling; call once. */
  start(): void {
    this.#dial()
  }

  /** The person leaves: nobody has to wait for a connection that was lost. */
  leave(): void {
    this.#drop(GOODBYE)
  }

  /** Socket and timers are long gone, whatever it was doing. */
  revive(): void {
    this.#lost()
    this.retryNow()
  }

  /** Dials at once where a pause or a refusal would have waited. */
  dialNow(): void {
    this.#step({ type: 'dial', canResume: this.#resume !== undefined })
  }

  /** Ends a pause. Who was refused stays away: the seat may be another tab's by now. */
  retryNow(): void {
    if (this.#state.kind === 'waiting') this.dialNow()
  }

  /** Sends a message; false while there is no joined connection. */
  send(message: ViewerMessage): boolean {
    return this.#write(JSON.stringify(message))
  }

  /** The same for a message of socket-media.ts. */
  sendBinary(bytes: Uint8Array<ArrayBuffer>): boolean {
    return this.#write(bytes)
  }

  #write(data: string | Uint8Array<ArrayBuffer>): boolean {
    if (this.#state.kind !== 'joined' || this.#socket?.readyState !== OPEN) return false
    this.#socket.send(data)
    return true
  }

  #dial(): void {
    this.#drop()
    const attempt = this.#state.kind === 'dialing' ? this.#state.attempt : 0
    this.#relay = this.#relays[Math.max(0, attempt - 1) % this.#relays.length] ?? this.#platform.relay
    const socket = this.#platform.open(signalUrl(this.#relay))
    this.#socket = socket
    const isFirstRound = this.#relays.length > 1 && attempt <= this.#relays.length
    this.#giveUpAfter(isFirstRound ? FIRST_OPEN_TIMEOUT_MS : WELCOME_TIMEOUT_MS)
    socket.onopen = () => {
      this.#giveUpAfter(WELCOME_TIMEOUT_MS)
      socket.onclose = () => this.#lost()
      this.#sendHello(socket, false)
    }
    socket.onmessage = (event) => this.#receive(event.data)
    socket.onclose = () => {
      this.#lost()
      if (attempt > 0) void this.#explain()
    }
  }

  #giveUpAfter(ms: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#lost(), ms)
  }

  /** A browser does not say why a socket stays closed: the relay does, where a request gets through to it. */
  async #explain(): Promise<void> {
    if (this.#relay !== this.#platform.relay) return
    const refusal = await this.#platform.whyClosed()
    if (refusal !== undefined) this.#step({ type: 'explained', refusal })
  }

  /** Says hello anew, under the picture that goes on: the person has another name. */
  resendHello(): void {
    if (this.#state.kind === 'joined') this.#join(this.#relay)
  }

  #migrate(relay: string, originOnly: boolean): void {
    // One URL may lead to several relays, but also back to the one that has just sent us away.
    const isLoop = relay === this.#relay && performance.now() - this.#movedAtMs < LEAVE_MS
    if (isLoop && !originOnly) return
    // A relay repeats `migrate` after some seconds. A socket that is not open by then must not block the new attempt.
    if (this.#next !== undefined && this.#next.readyState !== OPEN) {
      detach(this.#next)
      this.#next = undefined
    }
    this.#join(relay, originOnly ? ORIGIN_DIALS : 0)
  }

  /**
   * Joins at a relay and leaves the one before when it has welcomed us; what fails leaves everything as it is.
   * @param originDials how many sockets to open until one reaches the room's origin; 0 = any relay will do
   */
  #join(relay: string, originDials = 0): void {
    if (this.#next !== undefined) return
    const socket = this.#platform.open(signalUrl(relay))
    this.#next = socket
    const giveUp = (): void => {
      if (this.#next === socket) this.#next = undefined
      detach(socket)
    }
    const timer = setTimeout(giveUp, WELCOME_TIMEOUT_MS)
    socket.onopen = () => this.#sendHello(socket, originDials > 0)
    socket.onclose = giveUp
    socket.onmessage = (event) => {
      this.#unanswered.answered(socket)
      const message = parse(event.data)
      if (message?.type === 'error') {
        giveUp()
        if (message.code === 'ERR_ROOM_MOVED' && originDials > 1) this.#join(relay, originDials - 1)
      }
      if (message?.type !== 'welcome' || this.#next !== socket) return
      clearTimeout(timer)
      this.#next = undefined
      this.#leaveLater()
      this.#move.begin()
      this.#movedAtMs = performance.now()
      this.#socket = socket
      this.#relay = relay
      this.#relays = [relay, ...this.#relays.filter((other) => other !== relay)]
      socket.onmessage = (next) => this.#receive(next.data)
      socket.onclose = () => this.#lost()
      this.#keepResume(message.resume)
      this.#startHeartbeat()
      this.#handlers.onMessage(message)
    }
  }

  /** The old relay's picture is shown until the new one's first frame is there. */
  #leaveLater(): void {
    const old = this.#socket
    if (old === undefined) return
    old.onmessage = null
    old.onclose = null
    setTimeout(() => detach(old), LEAVE_MS)
  }

  #sendHello(socket: SignalSocket, originOnly: boolean): void {
    this.#unanswered.sent(socket)
    socket.send(JSON.stringify({ ...this.#hello(), ...(originOnly && { originOnly }) }))
  }

  #hello(): ViewerMessage {
    const { room, token, role } = this.#link
    const resume = this.#state.kind !== 'dialing' || this.#state.resume ? this.#resume : undefined
    return {
      type: 'hello',
      version: SIGNALING_VERSION,
      room,
      ...(token === undefined ? {} : { token }),
      ...(resume === undefined ? {} : { resume }),
      ...(role === undefined ? {} : { role }),
      ...helloFields(this.#handlers.person()),
      renditions: true,
    }
  }

  #receive(data: unknown): void {
    this.#unanswered.answered(this.#socket)
    if (data instanceof ArrayBuffer) return this.#handlers.onBinary?.(new Uint8Array(data))
    const message = parse(data)
    if (message === undefined) return
    switch (message.type) {
      case 'pong':
        this.#missed = 0
        this.#rttMs = performance.now() - message.at
        return
      case 'welcome':
        this.#keepResume(message.resume)
        clearTimeout(this.#timer)
        this.#step({ type: 'welcome', nowMs: performance.now() })
        this.#startHeartbeat()
        break
      case 'resume-token':
        this.#keepResume(message.resume)
        break
      case 'relays':
        this.#relays = [...new Set([this.#relay, ...message.urls.flatMap((url) => this.#usable(url))])]
        return
      case 'migrate':
        for (const url of this.#usable(message.url)) this.#migrate(url, message.originOnly === true)
        return
      case 'error':
        if (!message.final && this.#state.kind === 'joined') this.#handlers.onNotice(message)
        if (message.code === 'ERR_SUPERSEDED' && this.#unanswered.take()) this.#lost()
        else this.#step({ type: 'error', refusal: pick(message), final: message.final })
        return
      case 'room-state':
        this.#move.pass(message.state, () => this.#handlers.onMessage(message))
        if (message.state === 'ended') this.#step({ type: 'ended' })
        return
      default:
        break
    }
    this.#handlers.onMessage(message)
  }

  #startHeartbeat(): void {
    this.#missed = 0
    clearInterval(this.#heartbeat)
    this.#heartbeat = setInterval(() => {
      if (this.#missed >= MISSED_PONGS) {
        this.#lost()
        return
      }
      this.#missed += 1
      this.send({ type: 'ping', at: performance.now() })
    }, PING_MS)
  }

  #lost(): void {
    this.#drop()
    const canResume = this.#resume !== undefined
    const relays = this.#relays.length
    this.#step({ type: 'closed', nowMs: performance.now(), jitter: Math.random(), canResume, relays })
  }

  #step(event: ConnectionEvent): void {
    const { next, effect } = nextConnection(this.#state, event)
    if (next === this.#state && effect === 'none') return
    this.#state = next
    this.#run(effect)
    this.#handlers.onConnection(this.#state)
  }

  #run(effect: ConnectionEffect): void {
    switch (effect) {
      case 'none':
        return
      case 'forget-and-dial':
        this.#keepResume(undefined)
        this.#dial()
        return
      case 'dial':
        this.#dial()
        return
      case 'close':
        this.#drop()
        return
      case 'wait':
        if (this.#state.kind === 'waiting') {
          this.#timer = setTimeout(() => this.dialNow(), this.#state.untilMs - performance.now())
        }
    }
  }

  /** Lets go of the socket without waiting for its closing handshake: on a dead line it would never end. */
  #drop(code?: number): void {
    clearTimeout(this.#timer)
    clearInterval(this.#heartbeat)
    this.#move.drop()
    for (const socket of [this.#socket, this.#next]) if (socket !== undefined) detach(socket, code)
    this.#socket = undefined
    this.#next = undefined
  }

  #keepResume(resume: string | undefined): void {
    this.#resume = resume
    this.#platform.resume?.keep(resume)
  }

  /** Who came over HTTPS does not go on without it. A relay that also serves old http links names those. */
  #usable(relay: string): string[] {
    const own = this.#platform.relay
    if (!own.startsWith('https:') || relay.startsWith('https:')) return [relay]
    return `${own}/`.startsWith(`${relay.replace('http:', 'https:')}/`) ? [own] : []
  }
}

function pick(refusal: Refusal): Refusal {
  return { code: refusal.code, message: refusal.message, hint: refusal.hint }
}
