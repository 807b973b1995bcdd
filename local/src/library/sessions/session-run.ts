// SPDX-License-Identifier: Apache-2.0
// One session on this machine, as the portal sees its game's run.

import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Arguments } from '@nestri/command-line'
import type { RoomStatus } from '@nestri/portal'
import { PREPARING_WINDOWS } from '@nestri/protocol'
import type { EncoderInfo, NestriRoom } from '@nestri/protocol'
import { graphicsText } from '@nestri/protocol/library'
import type { Wish } from '@nestri/protocol/library'
import type { LaunchConfig } from '../../config.ts'
import { runningLauncher } from '../../discovery/running.ts'
import { GameRun } from '../../room/game-run.ts'
import { withGraphics } from '../../graphics/choice.ts'
import { machineHasGpu } from '../../graphics/devices.ts'
import { GraphicsReport } from '../../graphics/report.ts'
import { withGames } from '../../plan/runner-environment.ts'
import { homePlaces } from '../../room/home.ts'
import type { Host } from '../../host/host.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import type { Screen } from '../../terminal/screen.ts'
import { launchCommand } from '../../terminal/summary.ts'
import type { Catalog } from '../catalog/catalog.ts'
import type { InstallerSession } from '../install/installer-session.ts'
import type { Installs } from '../install/installs.ts'
import { requireSpace } from '../storage/disk-space.ts'
import { withMissingRoms } from './missing-roms.ts'
import { sessionFailure } from './session-failure.ts'
import { buildOf, collectAtEnd, testerSandbox } from './tester-session.ts'
import type { OnFiles } from './tester-session.ts'

export interface SessionOptions {
  host: Host
  catalog: Catalog
  installs: Installs
  config: LaunchConfig
  args: Arguments
  screen: Screen
  /** For the homes of games that keep nothing. */
  scratchFolder: string
  isSwitchingOff: () => boolean
  onChange: () => void
}

export class SessionRun {
  /** Resolves when the game has saved and its home is free. */
  readonly done: Promise<void>
  readonly #options: SessionOptions
  readonly #end = new AbortController()
  readonly #wish: Wish
  #status: RoomStatus = { step: 'volume' }
  #graphics: GraphicsReport | undefined
  #game: GameRun | undefined
  /** The last lines of a game that has failed. */
  #output: string[] | undefined
  #isFound = false
  #build = ''
  #crashes = 0
  #crashOutput: string[] = []
  #installer: InstallerSession | undefined

  constructor(wish: Wish, options: SessionOptions, onFiles: OnFiles) {
    this.#options = options
    this.#wish = wish
    this.done = this.#run(wish, onFiles).then(
      () => this.#installer?.end(),
      (error: unknown) => this.#fail(error),
    )
  }

  get status(): RoomStatus {
    const graphics = this.#graphics?.view
    const status = { ...this.#status, build: this.#build, crashes: this.#crashes, crashOutput: this.#crashOutput }
    return status.step === 'ended' || graphics === undefined ? status : { ...status, graphics }
  }

  /** Takes what the relay says of the room's encoder, and reports what is new. */
  onEncoder(info: EncoderInfo): void {
    const report = this.#graphics
    if (report === undefined) return
    const before = report.view
    for (const line of report.update(info)) this.#log(line)
    if (before === undefined && report.view !== undefined) this.#log(graphicsText(report.view))
    if (!isDeepStrictEqual(before, report.view)) this.#options.onChange()
  }

  end(): void {
    this.#end.abort()
  }

  kill(): void {
    this.#game?.kill()
  }

  async #run(wish: Wish, onFiles: OnFiles): Promise<void> {
    const { host, catalog, installs, config, args, screen, scratchFolder } = this.#options
    await catalog.recheck(wish.game)
    const installer = installs.installerOf(wish.game)
    installer?.begin(wish.person, () => this.end())
    this.#installer = installer
    const { room: wished, game } = catalog.roomFor(wish, installer?.game)
    using _folder = installs.folders.use(realOrSame(wished.spec.runner.workingDirectory || '/'))
    const room = this.#chooseGraphics(wished)
    this.#isFound = game.source !== undefined || installer !== undefined
    const ownHome = wish.home === '' ? { scratchFolder: join(scratchFolder, wish.room) } : { name: wish.home }
    const home = game.spec.home.of === 'host' ? undefined : ownHome
    const running = home === undefined ? await runningLauncher(launchCommand(room.spec, undefined)) : undefined
    if (running !== undefined)
      throw new Error(
        `${running} is running on the host's desktop and would open the game there; the host has to quit it first`,
      )
    if (args.limits['free-disk'] !== Infinity) await requireSpace([config.dataFolder, join(config.dataFolder, 'homes')])
    const policy = catalog.sandboxes?.policyOf(game)
    const sandbox = wish.isTester ? testerSandbox(game.spec, policy) : policy
    if (wish.isTester) this.#build = await buildOf(room.spec, withGames(config.path))
    await using run = new GameRun({
      room: await withMissingRoms(room, game, homePlaces(config.dataFolder, wish.home).home),
      wish,
      game: game.id,
      identity: catalog.identityOf(game.id),
      home,
      sandbox,
      args,
      config,
      screen,
      signal: this.#end.signal,
      isSwitchingOff: this.#options.isSwitchingOff,
    })
    this.#game = run
    catalog.sandboxes?.setNotices(game.id, [])
    run.on('notice', (text) => catalog.sandboxes?.setNotices(game.id, [text]))
    run.on('wait', () => this.#set({ step: 'volume', detail: 'Another room is using your saved games.' }))
    this.#followGame(run, launchCommand(room.spec, args.display).length > 0)
    await run.prepare()
    await using _files = collectAtEnd(run, game.spec, wish, onFiles)
    if (run.sandbox !== undefined) screen.status(run.sandbox.summary)
    this.#set({ step: 'game' })
    await run.play(host, { uid: wish.room, runId: `${host.input.runId}-${wish.room}` })
    await this.#finish(run)
  }

  /** An installer counts only if it has ended by itself. */
  async #finish(run: GameRun): Promise<void> {
    const hasFinished = !this.#end.signal.aborted
    this.#set({ step: 'ended', reason: 'quit' })
    if (this.#installer === undefined || !hasFinished || run.home === undefined) return
    await run.stop()
    await this.#installer.collect(run.home)
  }

  #fail(error: unknown): void {
    const { screen } = this.#options
    const { game, person } = this.#wish
    if (this.#end.signal.aborted) {
      this.#installer?.end()
      return this.#set({ step: 'ended', reason: 'quit' })
    }
    const failure = sessionFailure(error, { isFound: this.#isFound, output: this.#output })
    for (const line of failure.output ?? []) screen.status(`${game}: ${line}`)
    screen.status(`the session of ${person} failed: ${failure.detail.replace(/\.$/, '')}. ${failure.hint}`)
    this.#installer?.end(error)
    // The installation shows that failure itself, or goes on in another way.
    if (this.#installer?.listed.isUnattended) return this.#set({ step: 'ended', reason: 'quit' })
    this.#set({ step: 'ended', reason: 'failed', ...failure })
  }

  #chooseGraphics(wished: NestriRoom): NestriRoom {
    const { args, config } = this.#options
    const { room, notes } = withGraphics(wished, args, config.env)
    for (const note of notes) this.#log(note)
    this.#graphics = new GraphicsReport(room.spec, { withoutGpu: args.withoutGpu, expectsGpu: machineHasGpu() })
    return room
  }

  #log(line: string): void {
    this.#options.screen.status(`session of ${this.#wish.person}: ${line}`)
  }

  /** The session is ready when the video flows and the game, if there is one, has a window. Either may come first. */
  #followGame(run: GameRun, hasGame: boolean): void {
    const awaited = new Set(hasGame ? ['video', 'window'] : ['video'])
    const onArrival = (what: string): void => {
      if (awaited.delete(what) && awaited.size === 0) this.#set({ step: 'ready' })
    }
    run.on('live', () => onArrival('video'))
    run.on('step', ({ step, state, output, detail }) => {
      if (step !== 'game') return
      // As on a cluster, a game that ends too soon for a player to have quit it has crashed too.
      if (state === 'failed' || (state === 'ended' && output !== undefined)) {
        this.#crashes++
        this.#crashOutput = output ?? []
      }
      if (detail === PREPARING_WINDOWS && awaited.size > 0) this.#set({ step: 'game', detail })
      this.#output = output
      if (state !== 'ready') return
      onArrival('window')
      this.#installer?.onWindow()
    })
  }

  #set(status: RoomStatus): void {
    this.#status = status
    this.#options.onChange()
  }
}
