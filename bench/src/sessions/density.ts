// SPDX-License-Identifier: Apache-2.0
// How many ROM sessions one core carries at full speed. Their players are receivers that decode nothing.

import { setTimeout as wait } from 'node:timers/promises'
import { command, newFriend, signIn, until, urlOf } from '@nestri/e2e/library'
import type { Page } from 'playwright-core'
import { buildNativePrograms } from '../support/native-programs.ts'
import { pinTree } from '../support/pinning.ts'
import { Receivers } from '../support/receivers.ts'
import { progress } from '../support/run-bench.ts'
import { runnersOf, type Timing } from './cost.ts'
import { openRomLibrary, shareRom } from './games.ts'
import { FULL_ROM_FPS } from './rows.ts'

const MOST_SESSIONS = 16

/** Adds sessions on CPU 0 until one of them falls below full speed. */
export async function measureDensity({ seconds, warmUpSeconds }: Timing): Promise<number> {
  await buildNativePrograms()
  await using site = await openRomLibrary()
  const host = await signIn(site.browser, site.hostLink)
  const game = await shareRom(site, host)
  await command(host, 'set-limits', {
    sessions: MOST_SESSIONS,
    minutesPerSession: 0,
    minutesPerDay: 0,
    timeZone: 'UTC',
  })
  await using receivers = new Receivers(1)
  const players: number[] = []
  const countFrames = async (): Promise<number[]> => {
    const counts: number[] = []
    for (const player of players) counts.push((await receivers.frames(player)).size)
    return counts
  }
  while (players.length < MOST_SESSIONS) {
    players.push(await play(await newFriend(host, `Player ${players.length + 1}`), game, receivers))
    for (const runner of runnersOf(site.launcher())) await pinTree(runner, '0')
    await wait(warmUpSeconds * 1_000)
    await countFrames()
    const startMs = performance.now()
    await wait(seconds * 1_000)
    const slowestFps = (Math.min(...(await countFrames())) * 1_000) / (performance.now() - startMs)
    progress(`the slowest of ${players.length} sessions has ${slowestFps.toFixed(1)} frames/s`)
    if (slowestFps < FULL_ROM_FPS) return players.length - 1
  }
  return MOST_SESSIONS
}

/** Starts the game as the page's person, and returns the receiver in its seat once the game moves. */
async function play(page: Page, game: string, receivers: Receivers): Promise<number> {
  const { code } = await command(page, 'play', { game })
  if (code !== undefined) throw new Error(`the library refuses to start the ROM: ${code}`)
  const { room, token } = await until('a pass', async () => {
    const pass = await command(page, 'pass', {})
    return pass.code === undefined && pass
  })
  const url = urlOf(page, 'signal').replace('http', 'ws')
  await page.close()
  const player = await receivers.joinWith(url, room, token)
  receivers.record(player)
  let frames = 0
  await until('a second of the game', async () => (frames += (await receivers.frames(player)).size) > FULL_ROM_FPS)
  return player
}
