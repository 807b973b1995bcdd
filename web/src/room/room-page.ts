// SPDX-License-Identifier: Apache-2.0
// The room page, which wires all parts together. Relay messages, media events and user actions update its state, and
// `#render` derives the view from that state.

import { isSpectatorLink, type Link, type Refusal, type RelayToViewer, type ViewerMessage } from '@nestri/protocol'
import { type Connection, type GameStatus, nextGameStatus, type SignalHandlers, type SignalLink } from '@nestri/viewer'
import { noteCommand } from '../shared/single-press.ts'
import { signalLinkOfPage } from './connect.ts'
import { type DiagnosticsSource, roomDiagnostics } from './diagnostics.ts'
import type { Connection as MediaConnection } from './media/connection.ts'
import { MediaPath } from './media/media-path.ts'
import type { Permission } from './gamepad-control.ts'
import { permissionOf } from './permission.ts'
import { PlayControl } from './play-control.ts'
import { Player } from './media/player.ts'
import { FreezeDetector } from './media/freeze-detector.ts'
import { EmulatorLink } from './emulator-link.ts'
import { measureConnection, PlayerReports } from './player-reports.ts'
import { RoomSettings } from './room-settings.ts'
import { type Screen, type ScreenAction, type ScreenInput, codecOf, screenOf } from './ui/screens.ts'
import { noticeText } from './ui/refusals.ts'
import { RoomView } from './room-view.ts'
import { SeatKeeper } from './seat-keeper.ts'
import { StatsCollector, type ViewerSample } from './stats/stats.ts'
import { statsSourceOf } from './stats-source.ts'
import { RoomFrame } from './ui/room-frame.ts'
import { SoundControl } from './sound-control.ts'
import type { OpenMenu, Question, Visit } from './visit.ts'
import { keepAwake } from './wake-lock.ts'

/** The screen is drawn anew at least as often: countdowns and standstills come from the clock alone. */
const TICK_MS = 250

/** One room in `root`. */
export class RoomPage {
  /** Called whenever the state may have changed. The menu sets it while it is open. */
  onRender: (() => void) | undefined
  onStart: (() => void) | undefined
  readonly emulator: EmulatorLink = new EmulatorLink((message) => this.send(message))
  readonly reports: PlayerReports = new PlayerReports({
    send: (message) => this.send(message),
    hasSeat: () => this.seats.offer.mine !== undefined,
    measure: async () => await measureConnection(this.#media.inputConnection, this.#stats.history.at(-1)),
    nowMs: () => performance.now(),
    onChange: () => this.onRender?.(),
  })
  /** A short link does not name it, but `welcome` does. */
  room: string
  readonly visit: Visit | undefined
  readonly #closed = new AbortController()
  readonly #frame = new RoomFrame(this.#closed.signal)
  readonly view: RoomView
  readonly seats: SeatKeeper
  readonly #player: Player = new Player(this.#frame.stage, this.#closed.signal, {
    onFrame: (metadata, shownMs) => this.#onFrame(metadata, shownMs),
    onSilenced: () => this.sound.onRefused(),
  })
  readonly sound: SoundControl = new SoundControl({
    player: this.#player,
    onNote: (text) => this.view.toast.show(text),
    onChange: () => this.#render(),
  })
  readonly #freezes: FreezeDetector = new FreezeDetector()
  readonly #signal: SignalLink
  readonly #media: MediaPath
  readonly #stats: StatsCollector
  readonly settings: RoomSettings
  readonly control: PlayControl
  #roomState: ScreenInput['roomState']
  #viewers: number | undefined
  #game: GameStatus | undefined
  #started = false
  #isPaused = false
  #shown: Screen | undefined

  constructor(root: HTMLElement, link: Link & { room: string }, onMenu: OpenMenu, visit?: Visit) {
    this.room = visit?.title ?? link.room
    this.visit = visit
    const { signal } = this.#closed
    this.seats = new SeatKeeper({
      send: (message) => this.send(message),
      onAsk: (seat) => this.start(seat),
      signal,
    })
    this.#signal = signalLinkOfPage(link, this.#signalHandlers(), visit)
    this.#media = this.#makeMediaPath()
    const source = statsSourceOf(this.#media, this.#player, () => this.control.sender)
    this.#stats = new StatsCollector(source, (sample) => this.#onSample(sample))
    this.control = this.#makeControl(onMenu)
    this.settings = this.#makeSettings()
    this.view = this.#makeView(root, onMenu)
    this.#signal.start()
    if (this.#isGamepad) keepAwake(signal)
    else this.#stats.start(signal)
    if (!this.#isGamepad) this.#media.prepare({ isSpectator: isSpectatorLink(link) })
    addEventListener('resize', () => this.#render(), { signal })
    const timer = setInterval(() => this.#tick(), TICK_MS)
    visit?.signal.addEventListener('abort', () => {
      clearInterval(timer)
      this.#started = false
      this.#closed.abort()
      this.#end()
    })
    this.#render()
  }

  /** Whether somebody has pressed Play on this page. */
  get hasStarted(): boolean {
    return this.#started
  }

  /** A dialog takes the input, or gives it back. */
  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return this.#render()
    if (isPaused) this.control.pause()
    this.#isPaused = isPaused
    this.control.play()
  }

  /** False while there is no connection to the relay. */
  send(message: ViewerMessage): boolean {
    noteCommand()
    return this.#signal.send(message)
  }

  /** Shows a question until the next call. */
  ask(question: Question | undefined): void {
    this.view.question = question
    this.#render()
  }

  /** What `window.nestri` reads. */
  diagnostics(): DiagnosticsSource {
    return roomDiagnostics({
      screen: () => this.#shown,
      seats: this.seats,
      control: this.control,
      media: this.#media,
      stats: this.#stats,
      mayPlay: () => this.#permission() === 'yes',
    })
  }

  get #isGamepad(): boolean {
    return this.visit?.mode === 'gamepad'
  }

  #onMessage(message: RelayToViewer): void {
    for (const part of [this.settings, this.#player, this.#media, this.emulator, this.reports]) part.onMessage(message)
    this.control.onMessage(message, this.seats.viewer)
    switch (message.type) {
      case 'welcome':
        this.room = this.visit?.title ?? message.room
        this.seats.welcome(message.viewer, message.role)
        break
      case 'room-state':
        this.#roomState = message
        if (message.state === 'ended') this.#end()
        break
      case 'offer':
      case 'rendition':
        break
      case 'seats':
        this.seats.update(message)
        if (this.#isGamepad) this.seats.take(this.seats.free)
        break
      case 'room-stats':
        this.#viewers = message.players + message.spectators
        this.#game = nextGameStatus(this.#game, message.stats?.game, performance.now())
        this.view.resume = message.stats?.game?.resume
        this.view.setHomeLow(message.stats?.game?.isHomeLow === true)
        this.seats.stats = message.stats ?? this.seats.stats
        this.#stats.setRoom(message)
        break
      default:
        return
    }
    this.control.update()
  }

  #onConnection(connection: Connection): void {
    if (connection.kind !== 'joined') this.seats.forget()
    if (connection.kind === 'refused' || connection.kind === 'finished') this.#end()
    if (connection.kind === 'refused' && connection.refusal.code.startsWith('ERR_TOKEN')) this.visit?.onPassRefused()
    this.control.update()
  }

  #onNotice(refusal: Refusal): void {
    if (refusal.code === 'ERR_CODEC') this.#media.undecodable(codecOf(refusal))
    else if (!this.#media.onNotice(refusal) && this.#shown?.kind !== 'ended') this.view.toast.show(noticeText(refusal))
  }

  #onAction(action: ScreenAction): void {
    const actions: Readonly<Record<ScreenAction, () => void>> = {
      play: () => this.start(),
      wake: () => {
        this.send({ type: 'wake' })
        // The same click lets the picture start with sound when it comes, and takes a seat.
        this.start()
      },
      retry: () => this.#signal.dialNow(),
      restart: () => this.#media.restart('the viewer asked for it'),
      reload: () => location.reload(),
      rooms: this.visit?.onLeave ?? (() => location.assign('./')),
    }
    actions[action]()
  }

  /** The click that starts everything: sound, a free seat or the one that is asked for, mouse and keyboard. */
  start(seat: number | undefined = this.seats.free): void {
    if (!this.#started || this.#player.paused) this.sound.start(this.#started && this.#player.muted)
    this.#started = true
    this.onStart?.()
    this.seats.take(seat)
    this.control.play()
  }

  #end(): void {
    this.#media.close()
    this.#player.clear()
    this.#freezes.reset()
    this.control.update()
  }

  #permission(): Permission {
    const state = { connection: this.#signal.connection, roomState: this.#roomState }
    return this.#started ? permissionOf(this.seats, state, this.#isPaused) : 'no'
  }

  #onTracks(connection: MediaConnection, video: MediaStreamTrack, audio?: MediaStreamTrack): void {
    this.#player.show(video, audio, () => {
      this.#media.promote(connection)
      this.#stats.restart()
      this.visit?.onVideo?.()
      // Play was pressed in the library. Its cover has to go before the stage can take the focus.
      if (this.visit !== undefined && !this.#started) setTimeout(() => this.start())
      this.#render()
    })
  }

  #onInputChannels(isOpen: boolean): void {
    this.control.releaseHeld()
    if (!isOpen || !this.#isGamepad) return
    this.visit?.onVideo?.()
    this.start()
  }

  #onFrame(metadata: VideoFrameCallbackMetadata, shownMs: number): void {
    this.#freezes.frame(performance.now())
    this.#stats.addFrame(metadata, shownMs)
  }

  #onSample(sample: ViewerSample): void {
    // A hidden tab presents nothing, but its decoder tells that the stream lives. One that is held still is not seen either.
    if (!this.#player.paused) this.#freezes.decoded(sample.framesDecoded ?? 0, sample.atMs)
    this.view.overlay.update(this.#stats.history)
    this.visit?.onSample?.(sample)
  }

  #tick(): void {
    const live = this.#signal.connection.kind === 'joined' && this.#roomState?.state === 'live'
    const waiting = live && this.#media.state.kind === 'connected' && !this.#player.paused && !this.#isGamepad
    const nowMs = performance.now()
    const silenceMs = this.#freezes.silenceMs(nowMs)
    void this.#media.checkDecoder(silenceMs)
    if (this.#freezes.shouldRestart(nowMs, waiting && this.#player.rendition !== 'none'))
      this.#media.restart(`no picture for ${Math.round(silenceMs / 1000)} s`)
    this.#render()
  }

  #render(): void {
    if (this.#closed.signal.aborted) return
    const nowMs = performance.now()
    const gamepad = { isOpen: this.#media.inputConnection !== undefined, hasSeat: this.seats.offer.mine !== undefined }
    const wasUndecodable = this.#shown?.kind === 'undecodable'
    this.#shown = screenOf({
      ...(this.#isGamepad && { gamepad }),
      isInLibrary: this.visit !== undefined,
      isTester: this.visit?.isTester === true,
      room: this.room,
      connection: this.#signal.connection,
      roomState: this.#roomState,
      role: this.seats.role,
      media: this.#media.state,
      formatRefusal: this.#media.decoders.refusal,
      video: this.#freezes.state(nowMs),
      paused: this.#player.paused,
      soundOnly: this.#player.rendition === 'none',
      game: this.#game,
      started: this.#started,
      online: navigator.onLine,
      firefox: navigator.userAgent.includes('Firefox/'),
      nowMs,
    })
    if (this.#shown.kind === 'undecodable' && !wasUndecodable) this.visit?.onUndecodable?.()
    this.view.show(this.#shown, {
      room: this.room,
      live: this.#roomState?.state === 'live' && this.#signal.connection.kind === 'joined',
      viewers: this.#viewers,
      plays: this.#permission() !== 'no',
    })
    this.settings.update()
    this.onRender?.()
  }

  #makeView(root: HTMLElement, onMenu: OpenMenu): RoomView {
    return new RoomView(root, {
      visit: this.visit,
      frame: this.#frame,
      control: this.control,
      seats: this.seats,
      settings: this.settings,
      stats: this.#stats,
      onAction: (action) => this.#onAction(action),
      onMenu,
      onChange: () => this.#render(),
    })
  }

  #makeSettings(): RoomSettings {
    return new RoomSettings({
      signal: this.#closed.signal,
      hasLinks: this.visit === undefined,
      room: () => this.room,
      control: this.control,
      seats: this.seats,
      plays: () => this.#permission() !== 'no',
      video: () => this.#player.element,
      send: (message) => this.send(message),
      onNote: (text) => this.view.toast.show(text),
      onProfileChange: () => this.#signal.resendHello(),
      onChange: () => this.#render(),
    })
  }

  #signalHandlers(): SignalHandlers {
    const device = { inputOnly: this.#isGamepad, screenOnly: this.visit?.mode === 'screen' }
    const takesSeat = (): boolean => !!this.visit || !this.control.isTouchDevice
    return {
      person: () => ({ ...this.settings.person, ...device, ...this.#media.forHello(), takesSeat: takesSeat() }),
      onMessage: (message) => this.#onMessage(message),
      onBinary: (bytes) => this.#media.onBinary(bytes),
      onConnection: (connection) => this.#onConnection(connection),
      onNotice: (refusal) => this.#onNotice(refusal),
    }
  }

  #makeMediaPath(): MediaPath {
    return new MediaPath({
      isInputOnly: this.#isGamepad,
      link: this.#signal,
      volumeOf: (track) => this.#player.volumeOf(track),
      handlers: {
        onTracks: (connection, video, audio) => this.#onTracks(connection, video, audio),
        onState: () => this.#render(),
        onNote: (text) => this.view.toast.show(text),
        onEcho: (echo, atMs) => this.#stats.addEcho(echo, atMs),
        onRumble: (rumble) => {
          if (rumble.viewer === this.seats.viewer) this.control.gamepads.all.rumble(rumble)
        },
        onCopied: (text) => this.settings.clipboard.copied(text),
        onInputChannels: (isOpen) => this.#onInputChannels(isOpen),
        onInputMoved: () => {
          this.control.gamepads.all.forget()
          this.control.gamepads.all.start()
        },
      },
    })
  }

  #makeControl(onMenu: OpenMenu): PlayControl {
    return new PlayControl({
      signal: this.#closed.signal,
      stage: this.#frame.stage,
      page: this.#frame.page,
      video: () => this.#player.element,
      permission: () => this.#permission(),
      visit: this.visit,
      hasKeys: () => this.seats.offer.hasKeys && !this.#isGamepad,
      player: () => this.seats.roster.own[0],
      send: (channel, bytes) => this.#media.inputConnection?.send(channel, bytes) ?? false,
      sendMessage: (message) => this.#signal.send(message),
      onSent: (seq, atMs, event) => {
        this.#stats.join.addInput(seq, atMs)
        this.sound.onInput()
        this.reports.onInput(event)
        this.visit?.onInput?.(event)
      },
      onMenu,
      onShortcut: (letter) => this.view.runShortcut(letter),
      onPaste: (press) => this.settings.clipboard.paste(press),
      onCopy: () => this.settings.clipboard.expect(),
      onJoin: () => this.start(),
      onChange: () => this.#render(),
      onNote: (text) => this.view.toast.show(text),
    })
  }
}
