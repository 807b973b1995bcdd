// SPDX-License-Identifier: Apache-2.0
// One room on a host: its home, its runner, its links, and the status lines that the user sees while it runs.

import { roomLink } from '@nestri/protocol'
import type { NestriRoom, Role, RoomInfo } from '@nestri/protocol'
import { expiry, INVITE_LIFETIME_SECONDS, inviteClaims } from '@nestri/room'
import type { TokenSubject } from '@nestri/room'
import { untilAborted } from '@nestri/runtime'
import type { SupervisedProcess } from '@nestri/runtime'
import type { Arguments } from './arguments.mjs'
import type { LaunchConfig } from './config.ts'
import type { FriendLinks } from './friend-links.ts'
import { openHome } from './home.ts'
import type { Home } from './home.ts'
import type { Host } from './host.ts'
import { nameAtRelay } from './plan/plan-input.ts'
import { withStartTimeout } from './process/programs.ts'
import { startRunner } from './runner.ts'
import type { Sandbox } from './sandbox/sandbox.ts'
import { GameOutput } from './terminal/game-output.ts'
import type { GameQuit } from './terminal/game-quit.ts'
import { linkNotes } from './terminal/link-notes.ts'
import type { Screen } from './terminal/screen.ts'
import { encoderLines, statusLines } from './terminal/status-lines.ts'

export interface RoomRunOptions {
  room: NestriRoom
  /** Shown below the links; sentences without a full stop. */
  notes: readonly string[]
  args: Arguments
  screen: Screen
  quit: GameQuit
  /** Aborts when the user ends the room. */
  signal: AbortSignal
}

export interface RoomParts {
  /** Tells this run of the room from earlier ones. */
  uid: string
  home: Home | undefined
  sandbox: Sandbox | undefined
  /** Undefined if the links end with the run. */
  friends: FriendLinks | undefined
}

/**
 * Locks the home that the room names, and waits while another room has it. A room on an existing display has none,
 * and one in a sandbox always has one.
 */
export async function takeHome(
  { room, args, screen, signal }: RoomRunOptions,
  { dataFolder, path }: LaunchConfig,
): Promise<Home | undefined> {
  const name = room.spec.storage.home?.name ?? (args.sandbox ? `room.${room.metadata.name}` : undefined)
  if (name === undefined || args.display !== undefined) return undefined
  const onWait = (message: string): void => screen.step(message)
  const home = await openHome({ name, room: room.metadata.name, dataFolder, path, signal, onWait })
  screen.step(`home ${name} is ${home.folder}`)
  return home
}

/** Starts the room's runner and keeps it running. Disposing of it lets the game save, and ends the runner. */
export class RoomRun implements AsyncDisposable {
  readonly #host: Host
  readonly #options: RoomRunOptions
  readonly #subject: TokenSubject
  readonly #friends: FriendLinks | undefined
  readonly #runner: SupervisedProcess
  readonly #closed = new AbortController()
  #wasLive = false

  /** @param host must be started */
  constructor(host: Host, parts: RoomParts, options: RoomRunOptions) {
    this.#host = host
    this.#options = options
    this.#subject = { name: nameAtRelay(host.input, options.room), session: options.room.spec.session }
    this.#friends = parts.friends
    this.#runner = this.#startRunner(parts)
  }

  /**
   * Shows the links once the room is live, and then its changes until the signal aborts or the room ends with its game. Call it once.
   * @throws {NestriError} if the room takes too long to start, or its runner or the relay cannot be kept running
   */
  async follow(): Promise<void> {
    const { room, screen, signal } = this.#options
    const gpu = room.spec.gpu.mode !== 'none'
    const ending = AbortSignal.any([signal, this.#closed.signal])
    const live = Promise.withResolvers<RoomInfo>()
    let before: RoomInfo | undefined
    void this.#host.watchRoom(this.#subject.name, ending, (after, joins) => {
      this.#friends?.onJoins(joins)
      if (this.#wasLive) for (const line of statusLines(before, after, gpu)) screen.status(line)
      if (after?.state === 'live') live.resolve(after)
      before = after
    })
    const ended = Promise.race([this.#host.failed, this.#runner.failed, untilAborted(ending)])
    const info = await withStartTimeout(Promise.race([ended, live.promise]), 'the room is not live')
    if (info === undefined) return
    this.#wasLive = true
    for (const line of encoderLines(undefined, info, gpu)) screen.step(line)
    screen.step(`room live${info.encoder === null ? '' : `, encoded by ${info.encoder.name} (${info.encoder.type})`}`)
    if (this.#friends === undefined) await this.#showLinks()
    await Promise.race([ended, this.#friends?.follow(ending) ?? ended])
  }

  /** Kills the runner without waiting. */
  kill(): void {
    this.#runner.kill()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.#runner[Symbol.asyncDispose]()
    } finally {
      this.#closed.abort()
    }
  }

  #startRunner({ uid, home, sandbox }: RoomParts): SupervisedProcess {
    const { room, args, screen, quit, signal } = this.#options
    const output = new GameOutput(room.spec.runner.workingDirectory)
    return startRunner(this.#host, {
      ...{ room, uid, sandbox, args, screen },
      runId: this.#host.input.runId,
      home: home?.folder,
      gameGraceMs: quit.graceMs,
      wasLive: () => this.#wasLive,
      onStep: (change) => {
        const message = quit.onChange(change, signal.aborted)
        if (message !== undefined) screen.status(message)
        for (const text of output.linesOf(change)) screen.status(text)
        if (change.endsRoom === true) this.#closed.abort()
      },
    })
  }

  async #showLinks(): Promise<void> {
    const { plan, sign, fingerprint } = this.#host
    const { notes, args, screen } = this.#options
    // Links end with the host's key. The expiry only limits those of a host that somebody forgot to stop.
    const exp = expiry(Date.now(), INVITE_LIFETIME_SECONDS)
    const linksOf = async (role: Role): Promise<string[]> => {
      const token = await sign({ ...inviteClaims(this.#subject, role), exp })
      return plan.origins.map((origin) => roomLink({ origin, room: this.#subject.name, token }))
    }
    const player = await linksOf('player')
    const { lan, display, sandbox: isSandboxed } = args
    screen.links({
      player,
      spectator: await linksOf('spectator'),
      code: lan ? player[0] : undefined,
      notes: linkNotes({ notes, fingerprint, lan, links: plan.origins.length, display, isSandboxed }),
    })
  }
}
