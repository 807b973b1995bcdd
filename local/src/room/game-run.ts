// SPDX-License-Identifier: Apache-2.0
// One run of a game on this machine, as a single room or as a library's session. It owns the home, the sandbox, the runner
// and the game's time to save.

import { EventEmitter } from 'node:events'
import { join } from 'node:path'
import type { Arguments } from '@nestri/cli'
import { adoptHome, claimLayer, claimPrefix, copyHome, recoverHome, sessionEnv, TEMPLATE_VARIABLE } from '@nestri/homes'
import type { AdoptedHome } from '@nestri/homes'
import { MAX_TRIAL_MS, PREPARING_WINDOWS, toGameEnv, TRYING_GPU } from '@nestri/protocol'
import type { JoinResult, NestriRoom, RoomInfo } from '@nestri/protocol'
import type { GameIdentity, Wish } from '@nestri/protocol/library'
import { untilAborted } from '@nestri/runtime'
import type { LaunchConfig } from '../config.ts'
import { homePlaces, openHome, openScratchHome } from './home.ts'
import type { Home } from './home.ts'
import type { Host } from '../host/host.ts'
import { nameAtRelay } from '../plan/plan-input.ts'
import { withStartTimeout } from '../process/programs.ts'
import { startRunner } from './runner.ts'
import type { Runner } from './runner.ts'
import { gameAccount } from '../sandbox/command.ts'
import { WINE_FOLDER } from '../sandbox/layout.ts'
import { openSandbox } from '../sandbox/sandbox.ts'
import type { Sandbox, SandboxPolicy } from '../sandbox/sandbox.ts'
import { watchSandbox } from '../sandbox/watchdog.ts'
import type { Breach } from '../sandbox/watchdog.ts'
import type { StepChange } from '../terminal/child-output.ts'
import type { Screen } from '../terminal/screen.ts'
import { launchCommand } from '../terminal/summary.ts'
import { ensureWineTemplate, usesTemplate } from './wine-template.ts'

export interface GameRunOptions {
  room: NestriRoom
  /** A name that stays the same from run to run. */
  game: string
  /** A named home, a folder that is removed afterwards, or undefined for the user's own. */
  home: { name: string } | { scratchFolder: string } | undefined
  /** Set for a library's session, before which a named home is copied. */
  wish?: Wish
  /** Of a library's PC game. */
  identity?: GameIdentity | undefined
  /** A game in the user's own home gets no sandbox. */
  sandbox: SandboxPolicy | undefined
  args: Arguments
  config: LaunchConfig
  screen: Screen
  /** Ends the run. */
  signal: AbortSignal
}

interface Events {
  /** Another room has the home. */
  wait: [message: string]
  /** The game cannot save beside its files. */
  notice: [text: string]
  step: [change: StepChange]
  /** The relay has the room's video for the first time. */
  live: [info: RoomInfo]
  room: [info: RoomInfo | undefined, joins: JoinResult[]]
}

/** Call `prepare`, then `play`. Disposing of it lets the game save, and releases the home. */
export class GameRun extends EventEmitter<Events> implements AsyncDisposable {
  home: Home | undefined
  sandbox: Sandbox | undefined
  readonly #options: GameRunOptions
  readonly #stack = new AsyncDisposableStack()
  readonly #playing = new AsyncDisposableStack()
  #runner: Runner | undefined
  #identity: AdoptedHome | undefined
  #wasLive = false
  #savesEnv: Record<string, string> = {}
  #wineEnv: Record<string, string> = {}

  constructor(options: GameRunOptions) {
    super()
    this.#options = options
  }

  /**
   * Waits for the home, and prepares the sandbox.
   * @throws {NestriError} ERR_SHARED_FOLDER; the signal's reason if it aborts
   */
  async prepare(): Promise<void> {
    const { room, game, home, sandbox, args, config, signal } = this.#options
    const wineTemplate = usesTemplate(room.spec) ? await this.#prepareWine() : undefined
    if (home === undefined) return
    const onWait = (message: string): void => void this.emit('wait', message)
    this.home = this.#stack.use(
      'name' in home
        ? await openHome({ ...config, name: home.name, room: room.metadata.name, signal, onWait })
        : await openScratchHome(home.scratchFolder),
    )
    if ('name' in home) await this.#prepareSaves(home.name)
    if (sandbox === undefined) return
    this.sandbox = this.#stack.use(
      await openSandbox({
        ...sandbox,
        spec: room.spec,
        home: this.home.folder,
        identity: this.#identity,
        layerFolder: join(this.home.layerFolder, game),
        isInLibrary: this.#options.wish !== undefined,
        wineTemplate,
        limits: args.limits,
        config,
        signal,
        onNotice: (text) => this.emit('notice', text),
      }),
    )
  }

  /**
   * Starts the runner, and resolves when the signal aborts or the room ends with its game.
   * @param ids as in `RunnerOptions`
   * @throws {NestriError} if the room takes too long to start, its runner cannot be kept running, or it breaks a limit
   */
  async play(host: Host, { uid, runId }: { uid: string; runId: string }): Promise<void> {
    const { room, args, screen, signal } = this.#options
    const { sandbox } = this
    const hasGame = launchCommand(room.spec, args.display).length > 0
    const gameGraceMs = hasGame ? room.spec.session.terminationGracePeriodSeconds * 1_000 : 0
    signal.throwIfAborted()
    host.allowGrace(gameGraceMs)
    // The watchdog goes on while the game saves.
    const { signal: stopped } = this.#playing.adopt(new AbortController(), (aborter) => aborter.abort())
    const end = Promise.withResolvers<void>()
    // A trial that is cut short leaves no verdict, so the next start would fail in the same way.
    let trialMs = 0
    const onBreach = ({ error, isUrgent }: Breach): void => {
      end.reject(error)
      if (isUrgent) this.kill()
    }
    if (sandbox !== undefined) watchSandbox(sandbox, { mark: `${runId}-`, signal: stopped, onBreach }).catch(end.reject)
    this.#runner = this.#playing.use(
      startRunner(host, {
        room,
        uid,
        runId,
        home: this.home?.folder,
        savesEnv: { ...this.#identity?.env, ...this.#savesEnv, ...this.#wineEnv },
        sandbox,
        dataFolder: this.#options.config.dataFolder,
        args,
        screen,
        gameGraceMs,
        wasLive: () => this.#wasLive,
        onStep: (change) => {
          this.emit('step', change)
          if (change.detail === TRYING_GPU) trialMs = MAX_TRIAL_MS
          if (change.endsRoom === true) end.resolve()
        },
      }),
    )
    const ended = Promise.race([end.promise, this.#runner.failed, untilAborted(signal)])
    const watch = new AbortController()
    try {
      await withStartTimeout(Promise.race([ended, this.#untilLive(host, watch)]), 'the room is not live', () => trialMs)
      await ended
    } finally {
      watch.abort()
    }
  }

  /** Lets the game save, and ends the runner. The home stays locked. */
  async stop(): Promise<void> {
    await this.#playing.disposeAsync()
  }

  /** Kills the runner without waiting. */
  kill(): void {
    this.#runner?.kill()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _held = this.#stack
    await this.stop()
  }

  async #prepareWine(): Promise<string | undefined> {
    const { home, sandbox, config, screen, signal } = this.#options
    const folder = await ensureWineTemplate(config, signal, () => {
      screen.status(PREPARING_WINDOWS)
      this.emit('step', { step: 'game', state: 'starting', detail: PREPARING_WINDOWS })
    })
    if (folder !== undefined) this.#wineEnv = toGameEnv({ [TEMPLATE_VARIABLE]: home && sandbox ? WINE_FOLDER : folder })
    return folder
  }

  async #prepareSaves(name: string): Promise<void> {
    const { room, game, identity, wish, config, screen, signal } = this.#options
    const places = homePlaces(config.dataFolder, name)
    await recoverHome(places, signal)
    this.#identity = await adoptHome(places, config.env, this.#options.sandbox && gameAccount(config.env))
    if (wish === undefined) return
    await claimLayer(places, { game, identity }, signal)
    const warning = await copyHome({ ...places, freeDisk: this.#options.args.limits['free-disk'] }, wish, signal)
    if (warning !== undefined) screen.status(`Warning for ${wish.person}: ${warning}`)
    const prefix = room.spec.flavor === 'windows' ? await claimPrefix(places, { game, identity }, signal) : undefined
    this.#savesEnv = sessionEnv({
      game: wish.game,
      room: wish.room,
      fresh: wish.fresh === true,
      copiedBy: 'launcher',
      prefix,
    })
  }

  async #untilLive(host: Host, watch: AbortController): Promise<void> {
    await new Promise<void>((resolve) => {
      void host.watchRoom(nameAtRelay(host.input, this.#options.room), watch.signal, (info, joins) => {
        this.emit('room', info, joins)
        if (info?.state !== 'live' || this.#wasLive) return
        this.#wasLive = true
        this.emit('live', info)
        resolve()
        // Each watch is a connection that gets the list of all rooms.
        if (this.listenerCount('room') === 0) watch.abort()
      })
    })
  }
}
