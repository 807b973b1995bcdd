// SPDX-License-Identifier: Apache-2.0
// Real games, played through the page in the sandbox: each shows a picture, reacts to a gamepad and ends cleanly.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, mkdtempDisposable, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { environmentOf, listProcesses, waitFor } from '@nestri/runtime'
import type { Browser } from 'playwright-core'
import { reacts, showsPicture, takeSeat } from '../support/game-picture.ts'
import { LONG, openBrowser, openLauncher, plugInGamepad } from '../support/index.ts'
import type { Launcher } from '../support/index.ts'
import { PLAYED_GAMES } from '../support/played-games.ts'
import type { PlayedGame } from '../support/played-games.ts'
import { copyGames, installPackages } from '../support/real-games.ts'

/** Wine's first start fills its prefix. */
const DEADLINE_MS = LONG ? 180_000 : 60_000

describe('games', () => {
  let folder: string
  let browser: Browser
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'nestri-games-'))
    browser = await openBrowser()
    if (LONG) await copyGames(folder)
  })
  after(async () => {
    await browser?.close()
    await rm(folder, { recursive: true, force: true })
  })

  async function start({ command, files = {} }: PlayedGame, user: string, home: string): Promise<Launcher> {
    for (const [name, content] of Object.entries(files)) {
      await mkdir(dirname(join(home, name)), { recursive: true })
      await writeFile(join(home, name), content)
    }
    const spec = {
      flavor: 'custom',
      runner: { launchCommand: command.map((word) => word.replace(/^~/, home)), workingDirectory: folder },
      display: { widthPixels: 640, heightPixels: 480, framerate: 10 },
      gpu: { mode: 'none' },
    }
    const room = { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: 'game' }, spec }
    return await openLauncher(JSON.stringify(room), { HOME: user, NESTRI_WORKERS: '1' }, [
      '--sandbox',
      '--network',
      'none',
    ])
  }

  for (const game of PLAYED_GAMES) {
    const skip = !LONG && game.isQuick !== true && 'it is installed for npm run verify:long'
    test(`${game.name} (${game.stack}) shows a picture, reacts and ends cleanly`, { skip }, async () => {
      if (LONG) await installPackages(game.packages)
      await using user = await mkdtempDisposable(join(tmpdir(), 'nestri-games-user-'))
      const home = join(user.path, '.local/share/nestri/homes/room.game')
      await using room = await start(game, user.path, home)
      const { child, lines } = room.program
      await using page = await browser.newPage({ viewport: { width: 640, height: 360 } })
      await page.addInitScript(plugInGamepad)
      await page.addInitScript(() => localStorage.setItem('nestri:mouse', 'free'))
      await page.goto(room.player)
      try {
        await showsPicture(page, DEADLINE_MS)
        await takeSeat(page, DEADLINE_MS)
        await reacts(page, game, DEADLINE_MS)
      } catch (cause) {
        throw new Error(`${String(cause)}\n${lines.join('\n')}`, { cause })
      }

      child.signal('SIGINT')
      assert.deepEqual(await child.exited, { code: 0, signal: null }, lines.join('\n'))
      // Only these lines, because the summary of a run cuts a long message.
      const badEnds = lines.filter((line) => /was killed|game ended/.test(line))
      assert.deepEqual(badEnds, [])
      if (game.leaves !== undefined)
        assert.ok(existsSync(join(home, game.leaves)), `${game.leaves} is in the room's home`)
      const hasEnded = (): boolean => listProcesses().every(({ pid }) => environmentOf(pid)['HOME'] !== home)
      await waitFor(hasEnded, { what: "the end of the game's processes", deadlineMs: 10_000 })
    })
  }
})
