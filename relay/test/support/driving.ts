// SPDX-License-Identifier: Apache-2.0
// A player's input on its way to the game. Who sits down is told so a moment before the way is open, and motion is sent once
// and may be lost: like a player, a test goes on pressing until it has an effect.

import { encodeEcho, encodeInput } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { TestViewer } from '@nestri/testing/viewer'
import type { ReceivedInput } from './input-streams.ts'
import type { Publisher } from './publisher.ts'

const ARRIVES_MS = 10_000
const RETRY_MS = 100
let seq = 0

/** Presses a key, or moves the mouse, until one arrives at the runner; returns the first that did. */
export async function drive(
  player: TestViewer,
  runner: Publisher,
  channel: 'input' | 'motion' = 'input',
): Promise<ReceivedInput> {
  const { viewer } = await player.message('welcome')
  const before = runner.inputs.length
  const arrived = async (): Promise<ReceivedInput | undefined> => {
    const found = runner.inputs.slice(before).find((input) => input.viewer === viewer && input.channel === channel)
    if (found === undefined) await player.input(channel, next(channel))
    return found
  }
  return await waitFor(arrived, { what: `${channel} at the runner`, deadlineMs: ARRIVES_MS, everyMs: RETRY_MS })
}

function next(channel: 'input' | 'motion'): Uint8Array {
  seq += 1
  return channel === 'input'
    ? encodeInput({ type: 'key', code: 30, pressed: true, seq })
    : encodeInput({ type: 'relative', dx: 3, dy: -4, seq })
}

/** Sends frame echoes, which are never sent twice, until the player has one. */
export async function echo(runner: Publisher, player: TestViewer): Promise<void> {
  const before = player.echoes.length
  const arrived = (): boolean => {
    if (player.echoes.length > before) return true
    seq += 1
    runner.echo(encodeEcho({ rtpTimestamp: 7, seq }))
    return false
  }
  await waitFor(arrived, { what: 'a frame echo', deadlineMs: ARRIVES_MS, everyMs: RETRY_MS })
}
