// SPDX-License-Identifier: Apache-2.0
// Plays unmodified games as `npm start` runs them.

import { hash } from 'node:crypto'
import { mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { clockRoom, inboundStats, openBrowser, openLauncher, openPage, ROOT, SMALL_WINDOW } from '@nestri/e2e'
import {
  command,
  drawsGame,
  type MachineSite,
  openMachineSite,
  pressPlay,
  scrollingRom,
  showsGame,
  signIn,
  until,
} from '@nestri/e2e/library'
import type { Page } from 'playwright-core'
import { isStreaming, measurePlayed, measureUnwatched, type Played, type Timing } from './cost.ts'

export interface Session extends Played {
  /** CPU while nobody is connected. */
  unwatchedPercent: number
}

const ROM_TITLE = 'Scroll'
export const ROM_FILE: string = `games/roms/gb/${ROM_TITLE}.gb`

/** The default room. `unwatchedPercent` is that of runner and sound server, before the first player. */
export async function measureDoom(timing: Timing): Promise<Session> {
  await using home = await mkdtempDisposable(join(tmpdir(), 'nestri-bench-'))
  const example = await readFile(`${ROOT}examples/local-room.yaml`, 'utf8')
  // A paused game would leave the sound server nothing to do.
  const file = example.replace('pauseWithoutPlayers: true', 'pauseWithoutPlayers: false')
  // bench:sandbox measures what the sandbox adds.
  await using room = await openLauncher(file, { HOME: home.path }, ['--without-sandbox'])
  const unwatchedPercent = await measureUnwatched(room.program, timing, isStreaming)
  await using browser = await openBrowser()
  const page = await openPage(browser, room.player, SMALL_WINDOW)
  await until('video', async () => ((await inboundStats(page))?.framesDecoded ?? 0) > 5)
  return { ...(await measurePlayed(room.program, page, timing)), unwatchedPercent }
}

/** A library that finds one Game Boy ROM. */
export async function openRomLibrary(): Promise<MachineSite> {
  const prepare = async (home: string): Promise<void> => {
    await mkdir(dirname(join(home, ROM_FILE)), { recursive: true })
    await writeFile(join(home, ROM_FILE), scrollingRom())
  }
  return await openMachineSite({ games: [], prepare })
}

/** Shares the ROM with everybody as soon as it is found, and returns its id. */
export async function shareRom({ home }: MachineSite, host: Page): Promise<string> {
  const game = `found-${hash('sha256', `ROMs\n${join(home, ROM_FILE)}`).slice(0, 12)}`
  const body = { games: [game], isShared: true, groups: [] }
  await until('the ROM', async () => (await command(host, 'share', body)).code === undefined, 15_000)
  return game
}

/** A found ROM. `unwatchedPercent` is that of the whole session, after its player has closed the page. */
export async function measureRom(timing: Timing): Promise<Session> {
  await using site = await openRomLibrary()
  const page = await signIn(site.browser, site.hostLink)
  await shareRom(site, page)
  await pressPlay(page, new RegExp(ROM_TITLE))
  await showsGame(page)
  await page.setViewportSize(SMALL_WINDOW)
  const played = await measurePlayed(site.launcher(), page, timing)
  await page.close()
  return { ...played, unwatchedPercent: await measureUnwatched(site.launcher(), timing) }
}

/** The frames a second that glxgears counts, in a room of 30. */
export async function measureVsync(): Promise<number> {
  await using home = await mkdtempDisposable(join(tmpdir(), 'nestri-bench-'))
  const file = clockRoom('gears', '  display: { framerate: 30 }\n', ['sh', '-c', 'exec glxgears >~/rate'])
  await using _room = await openLauncher(file, { HOME: home.path }, ['--sandbox', '--network', 'none'])
  const output = join(home.path, '.local/share/nestri/homes/room.gears/rate')
  const rate = async (): Promise<string | undefined> =>
    /([\d.]+) FPS/.exec(await readFile(output, 'utf8').catch(() => ''))?.[1]
  return Number(await until('the rate of glxgears', rate))
}

/** The first screen of each game of examples/games, by title. */
export async function measureExamples(timing: Timing): Promise<Map<string, Played>> {
  await using site = await openMachineSite({ games: `${ROOT}examples/games` })
  const page = await signIn(site.browser, site.hostLink)
  await page.locator('.tile').first().waitFor()
  const examples = new Map<string, Played>()
  for (const title of await page.locator('.tile').allInnerTexts()) {
    await pressPlay(page, title)
    await drawsGame(page)
    examples.set(title, await measurePlayed(site.launcher(), page, timing))
    await command(page, 'end', {})
    await until('the end of the session', async () => (await site.countRooms()) === 0)
  }
  return examples
}
