// SPDX-License-Identifier: Apache-2.0
// One session on this machine, from its home to the end of its runner.

import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { RoomStatus } from '@nestri/portal'
import type { Wish } from '@nestri/protocol/library'
import { isExpectedError, makeFolder, messageOf, untilAborted } from '@nestri/runtime'
import type { SupervisedProcess } from '@nestri/runtime'
import type { Arguments } from '../arguments.mjs'
import type { LaunchConfig } from '../config.ts'
import { runningLauncher } from '../discovery/running.ts'
import { openHome } from '../home.ts'
import type { Host } from '../host.ts'
import { nameAtRelay } from '../plan/plan-input.ts'
import { withStartTimeout } from '../process/programs.ts'
import { startRunner } from '../runner.ts'
import { openSandbox } from '../sandbox/sandbox.ts'
import type { StepChange } from '../terminal/child-output.ts'
import type { Screen } from '../terminal/screen.ts'
import { launchCommand } from '../terminal/summary.ts'
import type { Catalog } from './catalog.ts'

export interface SessionOptions {
  host: Host
  catalog: Catalog
  config: LaunchConfig
  args: Arguments
  screen: Screen
  /** For the homes of games that keep nothing. */
  scratchFolder: string
  /** What `probeSandbox` has returned. Undefined = this machine has no sandbox, and the host has accepted that. */
  confine: string[] | undefined
  onChange: () => void
}

export class SessionRun {
  status: RoomStatus = { step: 'volume' }
  /** Resolves when the game has saved and its home is free. */
  readonly done: Promise<void>
  readonly #options: SessionOptions
  readonly #end = new AbortController()
  #runner: SupervisedProcess | undefined
  /** The last lines of a game that has failed. */
  #output = ''

  constructor(wish: Wish, options: SessionOptions) {
    this.#options = options
    this.done = this.#run(wish).catch((error: unknown) => {
      if (this.#end.signal.aborted) return
      const hint = [isExpectedError(error) ? error.hint : '', this.#output].join(' ').trim()
      options.screen.status(`the session of ${wish.person} failed: ${messageOf(error)}. ${hint}`)
      this.#set({ step: 'ended', reason: 'failed', detail: messageOf(error), hint })
    })
  }

  end(): void {
    this.#end.abort()
  }

  kill(): void {
    this.#runner?.kill()
  }

  async #run(wish: Wish): Promise<void> {
    const { host, catalog, config, args, screen, confine } = this.#options
    const { room, game } = catalog.roomFor(wish)
    await using stack = new AsyncDisposableStack()
    const home = game.spec.home.of === 'host' ? undefined : await this.#takeHome(wish, stack)
    const running = home === undefined ? await runningLauncher(launchCommand(room.spec, undefined)) : undefined
    if (running !== undefined)
      throw new Error(
        `${running} is running on the host's desktop and would open the game there; the host has to quit it first`,
      )
    const sandbox =
      home === undefined || confine === undefined ? undefined : await openSandbox(room, home, config, confine)
    this.#end.signal.throwIfAborted()
    this.#set({ step: 'game' })
    const [live, quit] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const onStep = ({ output, endsRoom }: StepChange): void => {
      if (output !== undefined && output.length > 0) this.#output = `Its last lines: ${output.join(' | ')}`
      if (endsRoom === true) quit.resolve()
    }
    this.#runner = stack.use(
      startRunner(host, {
        ...{ room, home, sandbox, args, screen, onStep, uid: wish.room, runId: `${host.input.runId}-${wish.room}` },
        gameGraceMs: room.spec.session.terminationGracePeriodSeconds * 1_000,
        wasLive: () => this.status.step === 'ready',
      }),
    )
    const watch = stack.adopt(new AbortController(), (aborter) => aborter.abort())
    void host.watchRoom(nameAtRelay(host.input, room), watch.signal, (info) => {
      if (info?.state !== 'live') return
      watch.abort()
      live.resolve()
      if (this.status.step === 'game') this.#set({ step: 'ready' })
    })
    const ended = Promise.race([this.#runner.failed, quit.promise, untilAborted(this.#end.signal)])
    await withStartTimeout(Promise.race([ended, live.promise]), 'the room is not live')
    await ended
    this.#set({ step: 'ended', reason: 'quit' })
  }

  async #takeHome({ home: name, room }: Wish, stack: AsyncDisposableStack): Promise<string> {
    const { config, scratchFolder } = this.#options
    if (name !== '') {
      const onWait = (): void => this.#set({ step: 'volume', detail: 'Another room is using your saved games.' })
      return stack.use(await openHome({ ...config, name, room, signal: this.#end.signal, onWait })).folder
    }
    const folder = join(scratchFolder, room)
    await makeFolder(folder, { mode: 0o700 })
    stack.defer(async () => await rm(folder, { recursive: true, force: true }))
    return folder
  }

  #set(status: RoomStatus): void {
    this.status = status
    this.#options.onChange()
  }
}
