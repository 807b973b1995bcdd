// SPDX-License-Identifier: Apache-2.0
// The host adds downloaded games on the page, and a friend plays them in the sandbox.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { look, reacts } from '../support/game-picture.ts'
import { appImageOf } from '../support/launchers/app-image.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  inspect,
  newFriend,
  PAD,
  pressPlay,
  sees,
  showsGame,
  signIn,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { copyGames, installPackages } from '../support/real-games.ts'

/** It has the colour of its argument, or the one that it has saved beside itself. Outside a sandbox it ends. */
const PAINTER = `#!/bin/sh
test -e ../private.txt && exit 1
test -n "$1" && echo "$1" >saved
exec xterm -bg "$(cat saved)" -e sleep 600
`

/** By default without the mode to execute it, as a browser saves a file. */
async function put(path: string, content: string | Buffer, mode = 0o644): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, content, { mode })
}

async function choose(host: Page, name: string, args = ''): Promise<void> {
  await host.getByLabel('Program', { exact: true }).fill(name)
  await host.getByRole('group', { name: 'Found programs' }).getByRole('button').click()
  await host.getByLabel('Arguments').fill(args)
}

async function playsInBlue(page: Page, title: RegExp): Promise<void> {
  await command(page, 'end', {})
  await page.goto(urlOf(page))
  await pressPlay(page, title)
  await showsGame(page)
  await until(`${title} in blue`, async () => {
    const pixels = await look(page)
    return pixels.filter((blue, at) => at % 4 === 2 && blue - Math.max(...pixels.slice(at - 2, at)) > 128).length > 100
  })
}

test('a game is added with arguments, keeps its save over a restart and an update, and is removed', async () => {
  await installPackages(['xterm'])
  await using site = await openMachineSite({ games: [] })
  const games = join(site.home, 'games')
  await put(join(games, 'private.txt'), 'private')
  await put(join(games, 'Painter 1/start.sh'), PAINTER)
  const host = await signIn(site.browser, site.hostLink)
  const friend = await newFriend(host, 'Ada')
  await click(host, 'Host', 'Games', 'Add a game')
  await choose(host, 'painter', '"medium blue')
  await click(host, 'Add')
  await sees(host, 'unclosed quote')
  await inspect(host, 'add-game')
  await host.getByLabel('Arguments').fill('"medium blue"')
  await click(host, 'Add')
  await sees(host, `${games}/Painter 1 (changes are kept for each player)`)
  await inspect(host, 'add-game-share')
  await click(host, 'Share')
  await playsInBlue(friend, /Painter 1/)
  assert.equal(existsSync(join(games, 'Painter 1/saved')), false)

  await command(friend, 'end', {})
  await site.restart()
  await put(join(games, 'Painter 2/start.sh'), PAINTER)
  await host.reload()
  await click(host, 'Edit Painter 1')
  await choose(host, 'painter 2')
  await inspect(host, 'add-game-edit')
  await click(host, 'Save')
  await playsInBlue(friend, /Painter 2/)

  await click(host, 'Edit Painter 2', 'Remove')
  await click(host, 'Remove')
  await until('the end of the session', async () => (await site.countRooms()) === 0)
  await command(host, 'set-program', { path: '~/games/Painter 1/start.sh', arguments: '' })
  await sees(host, /Added.*hidden/)
})

test('a program, an AppImage and an .exe in a subfolder play', async () => {
  await installPackages(['xterm', 'wine', 'wine64'])
  await using site = await openMachineSite({ games: [] })
  const downloads = join(site.home, 'Downloads')
  await put(join(site.home, 'image/AppRun'), '#!/bin/sh\nexec xterm -bg "$1" -e sleep 600\n', 0o755)
  await put(join(downloads, 'Image-x86_64.AppImage'), await appImageOf(join(site.home, 'image')))
  await put(join(downloads, 'Native/native.x86_64'), await readFile('/usr/bin/xterm'))
  await copyGames(join(downloads, 'Süd & West/bin'))
  const host = await signIn(site.browser, site.hostLink)
  const friend = await newFriend(host, 'Ada')
  await command(host, 'set-folders', { folders: ['~/Downloads'] })
  await click(host, 'Host', 'Games')
  for (const [name, args, title] of [
    ['native', '-bg blue -e sleep 600', /Native/],
    ['appimage', 'blue', /Image/],
    ['xinput', '', /Süd & West/],
  ] as const) {
    await click(host, 'Add a game')
    await choose(host, name, args)
    await click(host, 'Add', 'Share')
    await playsInBlue(friend, title)
  }
  await reacts(friend, { press: { button: PAD.a } }, 60_000)
})
