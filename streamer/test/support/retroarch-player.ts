// SPDX-License-Identifier: Apache-2.0
// A home in which the real RetroArch plays a cartridge without a screen, with the library that writes checkpoints.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { sessionEnv } from '@nestri/homes'
import { spawnChild, waitFor } from '@nestri/runtime'
import { Emulator } from '../../src/runner/emulator/emulator.ts'
import { Checkpoints } from '../../src/runner/game/checkpoints.ts'
import { prepareLaunch } from '../../src/runner/launcher/launcher.ts'
import { RetroArchConfig } from '../../src/runner/launcher/retroarch/config-file.ts'
import { installGamepadLibrary } from '../../src/system/gamepad-library.ts'

export const SOON = { deadlineMs: 30_000, everyMs: 20 }
export const SAVED = 0x42
/** What a cartridge does in each frame. DE counts the frames since it has booted. */
export const EACH_FRAME = {
  nothing: '',
  /** As games do that use the cartridge's memory for their variables. */
  storesPosition: '7b ea02a0 7a ea03a0',
  savesAtFrame120: '7a b7 200a 7b fe78 2005 3e42 ea01a0',
}

/** It counts its boots in the first byte of its battery save, which starts at 255. */
function cartridge(eachFrame: string): Buffer {
  const loop = `f044 fe90 20fa 13 ${eachFrame} f044 fe90 28fa`.replaceAll(' ', '')
  const back = (256 - 2 - loop.length / 2).toString(16)
  const rom = Buffer.alloc(32_768).fill('00c35001', 0x100, 0x104, 'hex').fill('030002', 0x147, 0x14a, 'hex')
  rom.write(`f33e0aea00002100a0341100003e91e040${loop}18${back}`, 0x150, 'hex')
  return rom
}

export class Player implements Disposable {
  readonly #root = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-checkpoints-'))
  readonly home = join(this.#root.path, 'home')
  rom = join(this.#root.path, 'gb/Quest.gb')
  core = 'gambatte'
  /** As for a found ROM. */
  variables: Record<string, string> = { RETROARCH_RUN_AHEAD: '1' }
  /** False as in a hand-written room. */
  isInLibrary = true
  readonly warnings: string[] = []
  readonly #gamepadEnv = { LD_PRELOAD: installGamepadLibrary(join(this.#root.path, 'lib')) }

  constructor(eachFrame: string, settings: Record<string, string> = {}) {
    fs.mkdirSync(dirname(this.rom))
    fs.writeFileSync(this.rom, cartridge(eachFrame))
    const drivers = ['video', 'audio', 'input', 'input_joypad', 'menu'].map(
      (name) => [`${name}_driver`, 'null'] as const,
    )
    const realTime = { vrr_runloop_enable: 'true', video_vsync: 'false', autosave_interval: '1' }
    const skeleton = fs.readFileSync('/etc/retroarch.cfg', 'utf8')
    new RetroArchConfig({ HOME: this.home }).set({ ...Object.fromEntries(drivers), ...realTime, ...settings }, skeleton)
  }

  find(name: string): string {
    return fs.globSync(`${this.home}/.config/retroarch/{saves,states}/**/${name}`).join()
  }

  get save() {
    const bytes = this.find('*.srm') === '' ? Buffer.alloc(8_192, 255) : fs.readFileSync(this.find('*.srm'))
    assert.equal(bytes.length, 8_192, 'the battery save is torn')
    return { boots: (bytes.readUInt8(0) + 1) % 256, mark: bytes.readUInt8(1), position: bytes.readUInt16LE(2) }
  }

  /** Starts a session as a runner does. `isPlain` leaves our libraries out. */
  async start({ options = [] as string[], env = {}, preload = '', isPlain = false } = {}) {
    const session = { game: 'quest', room: crypto.randomUUID(), fresh: false, copiedBy: 'runner' } as const
    const gameEnv = {
      HOME: this.home,
      PATH: '/usr/bin',
      ...(this.isInLibrary && sessionEnv(session)),
      ...this.variables,
      ...env,
    }
    const warn = (message: string) => void this.warnings.push(message)
    await using launch = await prepareLaunch({
      settings: {
        flavor: 'retroarch',
        launchCommand: ['retroarch', ...options, '-L', this.core, this.rom],
        allowSandbox: false,
        acceptSteamLicense: false,
        libraryFolder: '',
        pauseWithoutPlayers: true,
        workingDirectory: '',
      },
      ...{ gameEnv, serviceEnv: {}, gamepadEnv: this.#gamepadEnv, folder: this.#root.path, gpu: undefined, warn },
    })
    const resume = launch.beforeStart()
    const [checkpoints, answers, ended] = [new Checkpoints(warn), [] as string[], new AbortController()]
    const [command = '', ...args] = launch.command
    const onStdout = (line: string) => void (checkpoints.takeAnswer(line) && answers.push(line))
    const whole: Record<string, string> = isPlain ? gameEnv : launch.env(gameEnv)
    const LD_PRELOAD = [preload, whole['LD_PRELOAD']].filter(Boolean).join(':')
    const child = spawnChild({ name: 'retroarch', command, args, env: { ...whole, LD_PRELOAD }, onStdout })
    checkpoints.start((line) => child.writeLine(line), ended.signal)
    const exited = child.exited.finally(() => ended.abort())
    const kill = async () => {
      child.signal('SIGKILL')
      await exited
    }
    /** RetroArch skips requests until its game runs. */
    const checkpoint = async () => {
      const answer = async () => {
        await checkpoints.write()
        return /(?<=: )(?!skipped).+/.exec(answers.at(-1) ?? '')?.[0]
      }
      return await waitFor(answer, { what: 'a checkpoint', ...SOON })
    }
    const emulator = new Emulator(checkpoints.ask.bind(checkpoints), gameEnv)
    return { resume, emulator, child, exited, kill, checkpoint, checkpoints, [Symbol.asyncDispose]: kill }
  }

  /** Plays a few frames and quits, which writes the battery save. */
  async playBriefly() {
    await using game = await this.start({ options: ['--max-frames=20'] })
    assert.equal((await game.exited).code, 0)
    return { cause: game.resume?.cause, ...this.save }
  }

  [Symbol.dispose](): void {
    this.#root.remove()
  }
}
