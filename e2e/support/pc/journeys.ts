// SPDX-License-Identifier: Apache-2.0
// What people do with PC games, on one machine and on a cluster.

import fs from 'node:fs'
import { join } from 'node:path'
import { DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import type { Page } from 'playwright-core'
import { inboundStats } from '../browser.ts'
import { difference, look } from '../game-picture.ts'
import { openMachineSite } from '../library/machine.ts'
import type { MachineSite } from '../library/machine.ts'
import {
  click,
  command,
  control,
  drawsGame,
  sees,
  showsGame,
  signIn,
  startWithinRateLimit,
  until,
  urlOf,
} from '../library/pages.ts'
import type { Site } from '../library/site.ts'
import { buildProbe, putGame, putLayouts } from './games.ts'
import { holdUntilShown, probeShows } from './screen.ts'
import type { Debian13 } from './system.ts'

/** Two Windows games and two pages must share two cores. */
export const SMALL_VIDEO: typeof DEFAULT_VIDEO_RULES.usual = {
  ...DEFAULT_VIDEO_RULES.usual,
  widthPixels: 640,
  heightPixels: 360,
  framerate: 10,
}
const GOG_START = '#!/bin/sh\ncd game\nchmod +x *\necho x >>slot.sav\nexec glxgears\n'

export interface PcLibrary extends AsyncDisposable {
  site: MachineSite
  host: Page
  /** The library's `pc` folder. */
  pc: string
}

/** Starts a library whose `pc` folder `fill` has filled, on Debian 13 or else on this machine, and shares those games. */
export async function openPcLibrary(
  system: Debian13 | undefined,
  fill?: (pc: string) => Promise<void> | void,
  env: Record<string, string> = {},
): Promise<PcLibrary> {
  await using stack = new AsyncDisposableStack()
  const site = stack.use(
    await openMachineSite({
      games: [],
      ...(system && { prefix: system.prefix }),
      // The tests' usual XDG_DATA_DIRS hides the machine's menu entries, and with them Vulkan's drivers.
      env: { VK_ADD_DRIVER_FILES: '/usr/share/vulkan/icd.d', ...env },
      prepare: async (home) => await fill?.(join(home, 'games/pc')),
    }),
  )
  const host = await signIn(site.browser, site.hostLink)
  await command(host, 'set-video', { ...DEFAULT_VIDEO_RULES, usual: SMALL_VIDEO })
  await command(host, 'set-limits', { sessions: 2, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })
  if (fill !== undefined) {
    await host.goto(urlOf(host, '?host=games'))
    await host
      .getByRole('button', { name: /^Share / })
      .first()
      .click()
    await control(host.getByRole('dialog'), 'Share').click()
    await host.getByRole('dialog').waitFor({ state: 'detached' })
  }
  const opened = stack.move()
  return { site, host, pc: join(site.home, 'games/pc'), [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}

/** Opens the library and presses Play. */
export async function start(page: Page, title: string): Promise<void> {
  await page.goto(urlOf(page))
  await click(page, new RegExp(`^${title}`))
  await startWithinRateLimit(page, async () => await click(page, 'Play'))
}

/** Ends these people's sessions, and waits until no game runs. */
export async function end(site: Site, ...pages: Page[]): Promise<void> {
  for (const page of pages) await command(page, 'end', {})
  await until('the end of the rooms', async () => (await site.countRooms()) === 0, 90_000)
}

/** Two people play the test game at once through DXVK. Both hear it and press A, and only the first one saves. */
export async function playTogether(site: Site, title: string, [first, second]: [Page, Page]): Promise<void> {
  for (const page of [first, second]) await start(page, title)
  for (const page of [first, second]) {
    await probeShows(page, { background: 'blue', saves: [0, 0, 0, 0], isDxvk: true }, 150_000)
    await holdUntilShown(page, 'a', { background: 'green' })
    await until('the tone', async () => ((await inboundStats(page, 'audio'))?.totalAudioEnergy ?? 0) > 0.01)
  }
  await holdUntilShown(first, 'b', { saves: [1, 1, 1, 1] })
  await probeShows(second, { background: 'blue', saves: [0, 0, 0, 0] })
  await end(site, first, second)
}

/** Adds games in the usual layouts, a 32-bit game for 800x600, and two real programs of the system in `tree`. */
export async function putCollection(pc: string, tree: string): Promise<string[]> {
  const layouts = await putLayouts(pc)
  const full = JSON.stringify({ arguments: ['d3d9=800x600'] })
  putGame(join(pc, 'Nine'), ['nine.exe', await buildProbe(32)], { 'nestri-game.json': full })
  putGame(join(pc, 'Mines'), ['winemine.exe', join(tree, 'usr/lib/x86_64-linux-gnu/wine/x86_64-windows/winemine.exe')])
  putGame(join(pc, 'Racer'), ['etr', join(tree, 'usr/games/etr')])
  fs.mkdirSync(join(pc, 'Gog/game'), { recursive: true })
  fs.writeFileSync(join(pc, 'Gog/start.sh'), GOG_START)
  fs.writeFileSync(join(pc, 'Gog/game/big.pck'), '')
  fs.truncateSync(join(pc, 'Gog/game/big.pck'), 300 * 2 ** 20)
  return layouts
}

/** Plays the games of `putCollection` that are no layouts. A person may start only a few games in a minute. */
export async function playOthers(site: Site, [first, second]: [Page, Page]): Promise<void> {
  await start(first, 'Nine')
  await probeShows(first, { background: 'blue', isDxvk: true, aspect: 1.3 }, 120_000)
  await holdUntilShown(first, 'a', { background: 'green' })
  await end(site, first)

  await start(second, 'Mines')
  await showsGame(second)
  await until('the minefield', async () => (await look(second)).some((green, at) => at % 4 === 1 && green > 150))
  const closed = await look(second)
  await second.locator('video').click()
  await second.keyboard.press('Alt+g', { delay: 200 })
  await until('its menu', async () => difference(closed, await look(second)) > 0.02)
  await end(site, second)

  for (const [page, title] of [
    [first, 'Racer'],
    [second, 'Gog'],
  ] as const) {
    await start(page, title)
    await drawsGame(page)
    await end(site, page)
  }
}

/** Presses Play, and waits until the player reads this cause. */
export async function failsWith(site: Site, page: Page, title: string, cause: RegExp): Promise<void> {
  await start(page, title)
  await sees(page, cause, 120_000)
  await end(site)
}
