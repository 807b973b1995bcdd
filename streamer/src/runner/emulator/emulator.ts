// SPDX-License-Identifier: Apache-2.0
// The controls of one run of RetroArch: states, reset, fast-forward and discs. The preloaded library carries them out
// (native/preload/states/controls.cpp).

import { LEFT_STATES, STATE_SLOTS } from '@nestri/protocol'
import type { EmulatorAnswer, EmulatorCommand, EmulatorStatus } from '@nestri/protocol'
import { pause } from '@nestri/runtime'
import { orNothing } from '../../system/or-nothing.ts'
import { RetroArchConfig } from '../launcher/retroarch/config-file.ts'
import { romChangedAtMs } from '../launcher/retroarch/saves.ts'
import { asUnixMs, leftSuffix, slotSuffix, StateFiles } from './state-files.ts'

const GAME = /^game ([01]) (\d{1,9}) (\d{1,9}) ([01]) (\/.+\.state)\.auto$/
const SERIES_SUFFIX = '.earlier'
const SUCCESS = ['written', 'done']
/** A game notices a new disc only if the drive was open for a while. */
const DRIVE_OPEN_MS = 1_500
/** RetroArch takes a command like a key, which has to be up for a frame before it counts again. */
const PRESS_MS = 100
const DISC_CHANGE_MS = 10_000

export type Result = Omit<EmulatorAnswer, 'type' | 'id'>

interface Game {
  isFastForward: boolean
  disc: number
  discs: number
  isEjected: boolean
  states: StateFiles
  /** The path of slot 0. */
  base: string
}

export class Emulator {
  readonly #ask: (request: string) => Promise<string>
  readonly #env: Readonly<Record<string, string>>

  /**
   * @param ask sends a line to the library, and resolves with its answer
   * @param env of the game
   */
  constructor(ask: (request: string) => Promise<string>, env: Readonly<Record<string, string>>) {
    this.#ask = ask
    this.#env = env
  }

  /** Calls must not overlap. @throws {Error} with the cause, for the player */
  async run(command: EmulatorCommand): Promise<Result> {
    switch (command.action) {
      case 'picture': {
        const picture = (await this.#game())?.states.picture(command.slot)
        return picture === undefined ? {} : { picture }
      }
      case 'pause':
      case 'fast-forward':
        await this.#do(`${command.action} ${command.isOn ? 'on' : 'off'}`)
        if (command.action === 'pause') return {}
        await pause(PRESS_MS)
        break
      case 'save':
        await this.#save(command.slot, command.picture)
        break
      case 'load':
      case 'go-back':
      case 'undo':
      case 'undo-series':
        await this.#load(suffixToLoad(command))
        break
      case 'reset':
        await this.#do('reset')
        break
      case 'menu':
        await this.#do('press MENU_TOGGLE')
        break
      case 'disc':
        await this.#changeDisc(command.disc)
        break
      case 'status':
    }
    const game = await this.#game()
    return game === undefined ? {} : { status: statusOf(game, new RetroArchConfig(this.#env)) }
  }

  async #save(slot: number, picture: string | undefined): Promise<void> {
    await this.#do(`save ${slotSuffix(slot)}`)
    const game = await this.#game()
    game?.states.setPicture(slot, picture)
  }

  async #load(suffix: string): Promise<void> {
    const keepsSave = new RetroArchConfig(this.#env).get('block_sram_overwrite') === 'true'
    await this.#do(`load${keepsSave ? '-keeping-save' : ''} ${suffix}`)
  }

  async #do(request: string): Promise<void> {
    const outcome = await this.#ask(request)
    if (!SUCCESS.includes(outcome)) throw new Error(outcome === 'skipped' ? 'no game with states is running' : outcome)
  }

  async #game(): Promise<Game | undefined> {
    const [, fast, disc, discs, ejected, base] = GAME.exec(await this.#ask('status')) ?? []
    if (base === undefined) return undefined
    const states = new StateFiles(new RetroArchConfig(this.#env).filesAt(base), base)
    return {
      isFastForward: fast === '1',
      disc: Number(disc),
      discs: Number(discs),
      isEjected: ejected === '1',
      states,
      base,
    }
  }

  /**
   * Through RetroArch's commands, so that it starts with this disc next time. It can miss one, so each step begins with
   * a look at the drive.
   */
  async #changeDisc(wanted: number): Promise<void> {
    await this.#do('pause off')
    for (const endMs = performance.now() + DISC_CHANGE_MS; performance.now() < endMs; await pause(PRESS_MS)) {
      const game = await this.#game()
      if (game === undefined || wanted >= game.discs) throw new Error(`the game has no disc ${wanted + 1}`)
      if (game.disc === wanted && !game.isEjected) return
      if (game.disc === wanted) await pause(DRIVE_OPEN_MS)
      const step = game.disc < wanted ? 'DISK_NEXT' : 'DISK_PREV'
      await this.#do(`press ${game.isEjected && game.disc !== wanted ? step : 'DISK_EJECT_TOGGLE'}`)
    }
    throw new Error("the drive does not respond. Close the emulator's own menu, if it is open")
  }
}

function suffixToLoad(command: EmulatorCommand): string {
  if (command.action === 'load') return slotSuffix(command.slot)
  if (command.action === 'undo-series') return SERIES_SUFFIX
  return leftSuffix(command.action === 'go-back' ? command.place : 0)
}

function statusOf(
  { states, base, isFastForward, disc, discs, isEjected }: Game,
  config: RetroArchConfig,
): EmulatorStatus {
  const leftAtUnixMs = Array.from({ length: LEFT_STATES }, (_, place) => states.savedAtUnixMs(leftSuffix(place)))
  const [undoAtUnixMs, seriesAtUnixMs] = [leftAtUnixMs[0] ?? null, states.savedAtUnixMs(SERIES_SUFFIX)]
  const changedAtMs = orNothing(() => romChangedAtMs(config, base))
  return {
    savedAtUnixMs: Array.from({ length: STATE_SLOTS }, (_, slot) => states.savedAtUnixMs(slotSuffix(slot))),
    undoAtUnixMs,
    seriesAtUnixMs: seriesAtUnixMs === undoAtUnixMs ? null : seriesAtUnixMs,
    leftAtUnixMs,
    ...(changedAtMs !== undefined && { romChangedAtUnixMs: asUnixMs(changedAtMs) }),
    isFastForward,
    discs,
    disc: isEjected || disc >= discs ? null : disc,
  }
}
