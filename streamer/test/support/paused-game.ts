// SPDX-License-Identifier: Apache-2.0
// A paused game whose position can be read. Its cartridge must be that of `EACH_FRAME.storesPosition`.

import fs from 'node:fs'
import { pause, waitFor } from '@nestri/runtime'
import { SOON } from './retroarch-player.ts'
import type { Player } from './retroarch-player.ts'

/** From the cartridge's memory in a state, which Gambatte labels. */
function positionIn(file: string) {
  const state = fs.readFileSync(file)
  const at = state.indexOf('sram\0') + 8
  return { boots: (state.readUInt8(at) + 1) % 256, position: state.readUInt16LE(at + 2) }
}

/** What the files of the states that were left hold, the newest first. */
export function leftPositions(player: Player) {
  return player.find('*.state.undo*').split(',').filter(Boolean).sort().map(positionIn)
}

/** Starts the game and pauses it. */
export async function open(player: Player) {
  const game = await player.start()
  await game.checkpoint()
  const run = game.emulator.run.bind(game.emulator)
  await run({ action: 'pause', isOn: true })
  const where = async () => {
    await game.checkpoint()
    return positionIn(player.find('*.state.auto'))
  }
  const play = async () => {
    const { position } = await where()
    await run({ action: 'pause', isOn: false })
    await pause(100)
    await waitFor(async () => (await where()).position !== position, { what: 'frames', ...SOON })
    await run({ action: 'pause', isOn: true })
    return await where()
  }
  return { ...game, run, where, play }
}
