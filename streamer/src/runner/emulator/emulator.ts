// SPDX-License-Identifier: Apache-2.0
// The controls of one run of RetroArch: states, reset, fast-forward and discs. The preloaded library carries them out
// (native/preload/states/controls.cpp).

import { STATE_SLOTS } from '@nestri/protocol'
import type { EmulatorAnswer, EmulatorCommand, EmulatorStatus } from '@nestri/protocol'
import { pause } from '@nestri/runtime'
import { RetroArchConfig } from '../launcher/retroarch/config-file.ts'
import { slotSuffix, StateFiles } from './state-files.ts'

const GAME = /^game ([01]) (\d{1,9}) (\d{1,9}) ([01]) (\/.+\.state)\.auto$/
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
        await this.#restore('load', slotSuffix(command.slot))
        break
      case 'undo':
      case 'undo-series':
        await this.#restore('undo', command.action === 'undo' ? 'last' : 'series')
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
    return game === undefined ? {} : { status: statusOf(game) }
  }

  async #save(slot: number, picture: string | undefined): Promise<void> {
    await this.#do(`save ${slotSuffix(slot)}`)
    const game = await this.#game()
    game?.states.setPicture(slot, picture)
  }

  async #restore(request: 'load' | 'undo', which: string): Promise<void> {
    const keepsSave = new RetroArchConfig(this.#env).get('block_sram_overwrite') === 'true'
    await this.#do(`${request}${keepsSave ? '-keeping-save' : ''} ${which}`)
  }

  async #do(request: string): Promise<void> {
    const outcome = await this.#ask(request)
    if (!SUCCESS.includes(outcome)) throw new Error(outcome === 'skipped' ? 'no game with states is running' : outcome)
  }

  async #game(): Promise<Game | undefined> {
    const [, fast, disc, discs, ejected, base] = GAME.exec(await this.#ask('status')) ?? []
    if (base === undefined) return undefined
    const states = new StateFiles(new RetroArchConfig(this.#env).filesAt(base), base)
    return { isFastForward: fast === '1', disc: Number(disc), discs: Number(discs), isEjected: ejected === '1', states }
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

function statusOf({ states, isFastForward, disc, discs, isEjected }: Game): EmulatorStatus {
  const [undoAtUnixMs, seriesAtUnixMs] = [states.savedAtUnixMs('.undo'), states.savedAtUnixMs('.earlier')]
  return {
    savedAtUnixMs: Array.from({ length: STATE_SLOTS }, (_, slot) => states.savedAtUnixMs(slotSuffix(slot))),
    undoAtUnixMs,
    seriesAtUnixMs: seriesAtUnixMs === undoAtUnixMs ? null : seriesAtUnixMs,
    isFastForward,
    discs,
    disc: isEjected || disc >= discs ? null : disc,
  }
}
