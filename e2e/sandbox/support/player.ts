// SPDX-License-Identifier: Apache-2.0
// A person of a test's library, who plays shell lines as the game `a`, and manages their saved games.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import type { Command, HomeJobResult } from '@nestri/protocol/library'
import { gameFile, TestLibrary } from './library.ts'
import { type HostUser, type LaunchOptions, whileRunning } from './machine.ts'

/** Runs the line of `Player.begin`. Copies leave the cache out. */
export const PLAY_SCRIPT = 'sh ~/.cache/line >~/.cache/part 2>&1; mv ~/.cache/part ~/.cache/out; exec sleep 900'
/** Wine's first start fills its prefix. */
const LINE_DEADLINE_MS = 280_000
const PART_BYTES = 256 * 1024

interface Answer {
  code?: string
  message?: string
  job?: string
  result?: HomeJobResult
}

export class Player {
  readonly library: TestLibrary
  /** Their home, relative to the host's. */
  readonly home: string
  readonly #user: HostUser
  readonly #name: string

  /** Starts a library with the game, and returns its host. */
  static async asHost(
    user: HostUser,
    { runner = {}, ...options }: LaunchOptions & { runner?: object } = {},
  ): Promise<Player> {
    const room = { sandbox: { network: 'none' }, runner: { launchCommand: ['sh', '-c', PLAY_SCRIPT], ...runner } }
    user.put('Games/a.json', gameFile('a', '', room))
    return new Player(user, await TestLibrary.open(user, [], options), 'host')
  }

  constructor(user: HostUser, library: TestLibrary, name: string) {
    this.#user = user
    this.library = library
    this.#name = name
    this.home = `.local/share/nestri/homes/${name}`
  }

  /** Starts a session, and returns the line's output. */
  async begin(line: string): Promise<string> {
    const output = `${this.home}/.cache/out`
    this.#user.put(`${this.home}/.cache/line`, line)
    this.#user.sh(`rm -f ${output}`)
    const video = { widthPixels: 320, heightPixels: 240, framerate: 5 }
    await this.#ask('play', { game: 'a', replace: true, video })
    await whileRunning(this.library.launcher, line, () => this.#user.read(output) !== undefined, LINE_DEADLINE_MS)
    return this.#user.read(output) ?? ''
  }

  /** A whole session, up to the release of the home. */
  async play(line: string): Promise<string> {
    const output = await this.begin(line)
    await this.#ask('end', {})
    const lock = join(this.#user.home, `${this.home}.lock`)
    await whileRunning(
      this.library.launcher,
      'the free home',
      () => spawnSync('flock', ['-n', lock, 'true']).status === 0,
    )
    return output
  }

  /** Restores a copy; by default the one from before the last session. */
  async goBack(copy?: string): Promise<HomeJobResult> {
    const { copies } = await this.#resultOf(await this.#ask('read-saves', { game: 'a' }))
    return await this.#resultOf(await this.#ask('restore-saves', { game: 'a', copy: copy ?? copies[0]?.id }))
  }

  async download(): Promise<Buffer> {
    const started = await this.#ask('download-saves', { game: 'a' })
    await this.#resultOf(started)
    const response = await this.library.request(this.#name, `saves-file?job=${started.job}`)
    return Buffer.from(await response.arrayBuffer())
  }

  async upload(archive: Buffer): Promise<HomeJobResult> {
    const started = await this.#ask('upload-saves', { game: 'a', name: 'saves.tar.gz', bytes: archive.length })
    for (let offset = 0; offset < archive.length; offset += PART_BYTES)
      await this.#ask('upload-part', {
        job: started.job,
        offset,
        base64: archive.toString('base64', offset, offset + PART_BYTES),
      })
    return await this.#resultOf(started)
  }

  async stopLibrary(): Promise<void> {
    await this.library.launcher[Symbol.asyncDispose]()
  }

  async #resultOf({ job }: Answer): Promise<HomeJobResult> {
    const { result } = await this.#ask('read-job', { job }, (answer) => answer.result !== undefined)
    return result ?? assert.fail()
  }

  /** Repeats a command until its answer is final, and throws if it is refused. */
  async #ask(command: Command, body: object, isFinal = (_answer: Answer): boolean => true): Promise<Answer> {
    let answer: Answer = {}
    await whileRunning(this.library.launcher, command, async () => {
      answer = await this.library.send(this.#name, command, body)
      return answer.code === undefined ? isFinal(answer) : answer.code !== 'ERR_TOO_OFTEN'
    })
    if (answer.code !== undefined) throw new Error(`${command}: ${answer.message}`)
    return answer
  }
}
