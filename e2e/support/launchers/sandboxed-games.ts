// SPDX-License-Identifier: Apache-2.0
// The library of a stand-in game launcher (play.sh), and a player who presses a button in its games.

import { execFile } from 'node:child_process'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { encodeInput } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { Receiver } from '../receiver.ts'

const execute = promisify(execFile)
/** Only PCs run both kinds of programs. */
const WORD_SIZES = process.arch === 'x64' ? [64, 32] : [64]

/** Fills `folder` with the launcher and its games. */
export async function fillLibrary(folder: string): Promise<void> {
  for (const name of ['play.sh', 'pressure-vessel.sh']) await cp(join(import.meta.dirname, name), join(folder, name))
  for (const bits of WORD_SIZES) {
    const output = ['-o', join(folder, `reader${bits}`)]
    await execute('/usr/bin/gcc', [
      ...(bits === 32 ? ['-m32'] : []),
      join(import.meta.dirname, 'gamepad-reader.c'),
      ...output,
    ])
  }
}

/** Presses and releases the lower face button of the player's gamepad until `hasReacted`. */
export async function pressUntil(player: Receiver, what: string, hasReacted: () => Promise<boolean>): Promise<void> {
  let seq = 0
  const press = async (): Promise<boolean> => {
    seq += 1
    player.press(encodeInput({ type: 'pad', pad: 0, buttons: seq % 2, sticks: [0, 0, 0, 0], triggers: [0, 0], seq }))
    return await hasReacted()
  }
  await waitFor(press, { what, deadlineMs: 60_000, everyMs: 300 })
}

/**
 * Resolves when the games of both word sizes have seen the player's button.
 * @param read a file in the launcher's home
 */
export async function playInSandbox(player: Receiver, read: (file: string) => Promise<string>): Promise<void> {
  let outputs: string[] = []
  const havePlayed = async (): Promise<boolean> => {
    outputs = await Promise.all(WORD_SIZES.map(async (bits) => await read(`gamepad${bits}`)))
    return WORD_SIZES.every((bits, index) =>
      new RegExp(`^${bits} bits: Microsoft X-Box 360 pad$[^]*^button 0x130: 1$`, 'm').test(outputs[index] ?? ''),
    )
  }
  await pressUntil(player, 'a button in the sandbox', havePlayed).catch((error: unknown) => {
    throw new Error(`${String(error)}; the games wrote:\n${outputs.join('\n--\n')}`)
  })
}
