// SPDX-License-Identifier: Apache-2.0
// Single rooms of the flavor `windows`, as an ordinary user on Debian 13. Unlike a library's, they can choose their desktop.

import assert from 'node:assert/strict'
import { mkdir, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startOurs } from '@nestri/testing'
import type { BrowserContextOptions, Page } from 'playwright-core'
import { openBrowser } from '../browser.ts'
import { openRelay, roomIsLive, runnerEnv } from '../programs.ts'
import { openDebian13 } from './system.ts'

export const WIDTH = 640
export const HEIGHT = 360
/** The first room builds Wine's template. */
export const START_MS = 150_000
/** Each desktop, with its value of NESTRI_CAPTURE. */
export const DESKTOPS = [
  ['Xvfb', 'x11'],
  ['labwc', 'wayland'],
] as const

export interface WindowsRooms extends AsyncDisposable {
  home: string
  /** Put the programs here. */
  gameFolder: string
  /** Runs a command line of that folder with further variables of the runner, until `check` has ended. */
  play: (
    game: string,
    env: Record<string, string>,
    check: (page: Page) => Promise<void>,
    device?: BrowserContextOptions,
  ) => Promise<void>
}

export async function openWindowsRooms(): Promise<WindowsRooms> {
  await using stack = new AsyncDisposableStack()
  const home = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-windows-'))).path
  const gameFolder = join(home, 'game')
  await mkdir(gameFolder)
  const { prefix } = stack.use(await openDebian13(32))
  const relay = stack.use(await openRelay())
  const browser = stack.use(await openBrowser())
  let rooms = 0
  const play: WindowsRooms['play'] = async (game, more, check, device) => {
    const room = `windows-${rooms++}`
    const env = {
      HOME: home,
      RESOLUTION: `${WIDTH}x${HEIGHT}`,
      FRAMERATE: '5',
      NESTRI_FLAVOR: 'windows',
      NESTRI_WORKING_DIRECTORY: gameFolder,
      NESTRI_LAUNCH_CMD: `wine ${join(gameFolder, game)}`,
      NESTRI_ON_EXIT: 'end',
      ...more,
    }
    await using runner = startOurs('streamer/src/runner/main.ts', await runnerEnv(relay, { room, env }), [], prefix)
    await roomIsLive(relay, room, runner, START_MS)
    await using context = await browser.newContext({ viewport: { width: WIDTH, height: HEIGHT }, ...device })
    await context.addInitScript(() => localStorage.setItem('nestri:mouse', 'free'))
    const page = await context.newPage()
    await page.goto(await relay.link(room, 'player'))
    await page.locator('.play').click({ timeout: 30_000 })
    const ended = runner.child.exited.then(() => runner.lines.slice(-8).join('\n'))
    assert.equal(await Promise.race([check(page), ended]), undefined)
  }
  const opened = stack.move()
  return { home, gameFolder, play, [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}
