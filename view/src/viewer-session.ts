// SPDX-License-Identifier: Apache-2.0
// One session in a room: passes the relay's offers to the window, manages the seat and updates the overlay.

import { join } from 'node:path'
import { CommandError } from '@nestri/native'
import { decoderOfOffer, isSwitchOff, type Refusal } from '@nestri/protocol'
import type { IceServer, RelayToViewer, StreamStats } from '@nestri/protocol'
import {
  type Connection,
  DecoderReport,
  GamepadNotice,
  type Person,
  seatOffer,
  type SeatView,
  SignalLink,
  type SignalPlatform,
} from '@nestri/viewer'
import { ExpectedError, makeFolder, messageOf, printable } from '@nestri/runtime'
import type { WindowEvent } from './window/contract.ts'
import { freeName } from './window/free-name.ts'
import { picturesFolder } from './desktop.ts'
import { type Content, NO_RIGHTS, type Overlay } from './overlay.ts'
import { failure } from './failure.ts'
import type { SupervisedWindow } from './supervised-window.ts'
import type { RoomLink } from './room-link.ts'
import { Statistics } from './statistics.ts'
import { noticeOf, formatSeatOffer, formatStall, type RelayMessage } from './messages.ts'

/** A link that has never worked is given up after so many dials. One that has is tried for as long as the window is open. */
const FIRST_DIALS = 3
const STALL_CODES = { network: 'ERR_NO_MEDIA', frames: 'ERR_NO_MEDIA', decoder: 'ERR_DECODER', window: 'ERR_STALLED' }

export interface ViewerSessionOptions {
  link: Omit<RoomLink, 'href' | 'relay'> & { title?: string }
  person: Person
  sockets: SignalPlatform
  window: SupervisedWindow
  overlay: Overlay
}

export class ViewerSession implements Disposable {
  readonly #options: ViewerSessionOptions
  readonly #signal: SignalLink
  readonly #decoders = new DecoderReport((message) => this.#signal.send(message))
  /** Why the room's video cannot be shown. It ends the session unless the room changes its format. */
  #undecodable: { code: string; message: string } | undefined
  readonly #statistics = new Statistics()
  readonly #end = Promise.withResolvers<void>()
  #seats: SeatView = { viewer: undefined, role: undefined, seats: [], asks: [] }
  #seatMessage = ''
  readonly #gamepadNotice = new GamepadNotice((text) => this.#options.overlay.note(text))
  #iceServers: readonly IceServer[] = []
  #state: RelayMessage<'room-state'> | undefined
  #offer: RelayMessage<'offer'> | undefined
  readonly #stack = new DisposableStack()
  #hasFrame = false
  #isStalled = false

  constructor(options: ViewerSessionOptions) {
    this.#options = options
    const { link, person, sockets, window, overlay } = options
    this.#signal = new SignalLink(
      link,
      {
        person: () => ({ ...person, decoders: this.#decoders.forHello() }),
        onMessage: (message) => this.#onMessage(message),
        onConnection: (connection) => this.#onConnection(connection),
        onNotice: (refusal) => this.#onNotice(refusal),
      },
      sockets,
    )
    this.#decoders.claim(window.decoders)
    const onEvent = (event: WindowEvent): void => this.#onWindow(event)
    const onReopened = (): void => {
      overlay.note('The window had ended unexpectedly, and is open again.')
      this.#reconnect('the window was opened again')
    }
    window.on('event', onEvent).on('reopened', onReopened)
    // In a library, the window goes on to the next game.
    this.#stack.defer(() => {
      this.#signal.leave()
      window.off('event', onEvent).off('reopened', onReopened)
      window.set({ type: 'expect', frames: false, rttMs: 0 })
      overlay.show({ rights: NO_RIGHTS, statistics: [] })
    })
  }

  /** Resolves when the room has ended. */
  async stay(): Promise<void> {
    this.#signal.start()
    this.#show()
    await this.#end.promise
  }

  [Symbol.dispose](): void {
    this.#stack.dispose()
  }

  #onConnection(connection: Connection): void {
    if (connection.kind === 'finished') return this.#end.resolve()
    if (connection.kind === 'refused') {
      const { code, message, hint } = connection.refusal
      return this.#end.reject(
        new ExpectedError({ code: printable(code), message: printable(message), hint: printable(hint) }),
      )
    }
    if (connection.kind === 'waiting' && connection.attempt >= FIRST_DIALS && connection.refusal === undefined) {
      const { sockets } = this.#options
      if (isSwitchOff(this.#state?.outlook?.cause)) this.#end.resolve()
      else if (this.#state === undefined) void sockets.whyClosed().then(this.#end.reject)
    }
    return this.#show()
  }

  #onNotice(refusal: Refusal): void {
    const { code, message } = refusal
    if (this.#decoders.onNotice(refusal)) this.#awaitOtherFormat()
    else if (code === 'ERR_CONNECT_TIMEOUT') this.#reconnect(message)
    else if (code !== 'ERR_DRAINING') this.#options.overlay.note(message)
  }

  #onMessage(message: RelayToViewer): void {
    this.#decoders.onMessage(message)
    switch (message.type) {
      case 'welcome':
        this.#seats = { ...this.#seats, viewer: message.viewer, role: message.role }
        this.#iceServers = message.iceServers
        break
      case 'room-state':
        // Who starts this program wants to play. A room that falls asleep later is left alone.
        if (
          this.#state === undefined &&
          message.outlook?.state === 'asleep' &&
          this.#seats.role === 'player' &&
          this.#options.person.takesSeat
        )
          this.#signal.send({ type: 'wake' })
        this.#state = message
        if (message.state === 'live') this.#awaitOtherFormat()
        break
      case 'seats':
        this.#onSeats(message)
        break
      case 'room-stats':
        this.#statistics.room = message
        this.#gamepadNotice.update(message.stats, this.#seats.viewer)
        break
      case 'rendition':
        this.#statistics.rendition = message.rendition
        break
      case 'offer':
        this.#statistics.rendition = 'first'
        this.#answer(message).catch((error: unknown) => this.#onOfferFailed(message, error))
        break
      default:
    }
    this.#show()
  }

  #onSeats({ seats, asks }: RelayMessage<'seats'>): void {
    this.#seats = { ...this.#seats, seats, asks }
    const text = formatSeatOffer(seatOffer(this.#seats))
    if (seats.length > 0 && text !== this.#seatMessage) this.#options.overlay.note(text)
    this.#seatMessage = text
  }

  async #answer(offer: RelayMessage<'offer'>): Promise<void> {
    this.#offer = offer
    this.#undecodable = undefined
    const { fresh, negotiation, echoStreamId } = offer
    // One way for every change: a new connection costs a few round trips, after a runner that took seconds.
    if (!fresh) return this.#reconnect('the stream has changed')
    const sdp = await this.#options.window.ask({
      type: 'offer',
      sdp: offer.sdp,
      echoStreamId,
      iceServers: this.#iceServers,
    })
    if (sdp !== undefined && this.#offer === offer) this.#signal.send({ type: 'answer', negotiation, sdp })
    return undefined
  }

  #onOfferFailed(offer: RelayMessage<'offer'>, error: unknown): void {
    if (!(error instanceof CommandError) || error.code !== 'ERR_DECODER') this.#end.reject(error)
    else if (this.#offer === offer) this.#onUndecodable(error)
  }

  #onUndecodable({ code, message }: { code: string; message: string }): void {
    const decoder = decoderOfOffer(this.#offer?.sdp ?? '')
    if (decoder === undefined) return this.#end.reject(failure({ code, message }))
    this.#undecodable = { code, message }
    this.#decoders.fail(decoder)
    return this.#awaitOtherFormat()
  }

  #awaitOtherFormat(): void {
    if (this.#undecodable === undefined || this.#decoders.expectsChange) return
    const { code, message } = this.#undecodable
    const reason = this.#decoders.refusal?.message
    this.#end.reject(failure({ code, message: reason === undefined ? message : `${message}; ${printable(reason)}` }))
  }

  #reconnect(reason: string): void {
    this.#signal.send({ type: 'restart', reason: reason.slice(0, 500) })
  }

  #onWindow(event: WindowEvent): void {
    const { overlay } = this.#options
    this.#statistics.take(event, this.#signal.rttMs)
    if (event.type === 'decoders') this.#decoders.claim(event.decoders)
    if (event.type === 'notification' && event.what === 'shortcut') this.#onShortcut(event.text)
    if (event.type === 'status' && event.state === 'streaming') {
      if (this.#isStalled) overlay.note('The picture is back.')
      this.#hasFrame = true
      this.#isStalled = false
    }
    if (event.type === 'video-stall') {
      const message = formatStall(event)
      this.#isStalled = true
      const code = STALL_CODES[event.stage]
      if (event.action !== 'give-up') overlay.note(`${message}.`)
      else if (event.stage === 'decoder') this.#onUndecodable({ code, message })
      else this.#end.reject(failure({ code, message }))
      if (event.action === 'connection') this.#reconnect(message)
    }
    this.#show()
  }

  #onShortcut(name: string): void {
    const {
      mine,
      ask,
      others,
      requests: [request],
    } = seatOffer(this.#seats)
    const signal = this.#signal
    if (name === 'screenshot') void this.#screenshot()
    if (name === 'join' && this.#state?.outlook?.state === 'asleep') signal.send({ type: 'wake' })
    if (name === 'join' && ask !== undefined) signal.send({ type: 'seat-ask', seat: ask.seat })
    if (name === 'give' && mine !== undefined) {
      signal.send(
        request === undefined
          ? { type: 'seat-release', seat: mine }
          : { type: 'seat-grant', seat: mine, to: request.viewer },
      )
    }
    if (name === 'lend' && others.length > 0) {
      const lent = !others.some((other) => other.lent)
      for (const { seat } of others) signal.send({ type: 'seat-lend', seat, lent })
      this.#options.overlay.note(lent ? 'All players have keyboard and mouse.' : 'Keyboard and mouse are yours alone.')
    }
  }

  async #screenshot(): Promise<void> {
    const { window, overlay, link } = this.#options
    try {
      const folder = picturesFolder()
      await makeFolder(folder)
      const path = freeName(join(folder, `${link.room}.png`))
      if ((await window.ask({ type: 'screenshot', path })) !== undefined) overlay.note(`Saved ${path}`)
    } catch (error) {
      overlay.note(`No screenshot was saved: ${messageOf(error)}`)
    }
  }

  #show(): void {
    const { window, overlay, link } = this.#options
    const room = link.title ?? link.room
    const { connection, rttMs = 0 } = this.#signal
    if (connection.kind === 'finished' || connection.kind === 'refused' || this.#state?.state === 'ended') return
    const stats = this.#statistics.room?.stats ?? null
    const isSoundOnly = this.#statistics.rendition === 'none'
    overlay.show({
      title: `${room} - Nestri`,
      notice: noticeOf({
        room,
        connection,
        stats,
        state: this.#state,
        isPlayer: this.#seats.role === 'player',
        hasFrame: this.#hasFrame,
        isSoundOnly,
      }),
      statistics: this.#statistics.lines(window.output),
      rights: this.#rights(stats),
      ...(this.#state?.state === 'live' && { layout: this.#state.layout }),
    })
    const frames = connection.kind === 'joined' && this.#state?.state === 'live' && !isSoundOnly
    window.set({ type: 'expect', frames, rttMs: 20 * Math.round(rttMs / 20) })
  }

  #rights(stats: StreamStats | null): Content['rights'] {
    const shares = stats?.shares ?? { clipboard: false, microphone: false }
    const { mine, hasKeys } = seatOffer(this.#seats)
    const seated = mine !== undefined
    const keys = seated && hasKeys
    return {
      viewer: this.#seats.viewer ?? '',
      seated,
      keys,
      clipboard: keys && shares.clipboard,
      microphone: seated && shares.microphone,
      screen: seated && stats?.followsPlayer === true,
    }
  }
}
