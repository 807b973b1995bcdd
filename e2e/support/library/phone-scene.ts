// SPDX-License-Identifier: Apache-2.0
// A library with the two-player cartridge and a program that asks for a name, for tests of the page in a game.

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, before } from 'node:test'
import type { Page } from 'playwright-core'
import { type BrowserProfile, openAs } from '../browser-profiles.ts'
import { installPackages } from '../real-games.ts'
import { twoBlocksRom } from './two-blocks.ts'
import { endAll, sceneOf } from './first-journeys.ts'
import { openMachineSite } from './machine.ts'
import { click, command, control, pressPlay, showsGame, urlOf } from './pages.ts'
import { gameObject, SMALL_ROOM } from './site.ts'

/** Offers the name `Player`. The screen is blue, then green if the answer is `Ada Lo`, and red otherwise. */
const ASK_NAME = String.raw`printf '\e[44m\e[2J'; bind '"\eOQ": " "'; read -e -i Player -p 'Name: ' name
  [ "$name" = 'Ada Lo' ] && printf '\e[42m\e[2J' || printf '\e[41m\e[2J%s' "$name"; exec sleep infinity`
const NAME_GAME = gameObject('name', 'Name your hero, and then save the world', {
  room: {
    ...SMALL_ROOM,
    session: { seats: 3 },
    runner: { launchCommand: ['xterm', '-e', 'bash', '--norc', '-ic', ASK_NAME] },
  },
})

export const LAPTOP: BrowserProfile = { options: { viewport: { width: 800, height: 500 } }, lacks: [] }

export interface PhoneScene {
  /** Opens a link of the library, such as `#guest=…`. */
  open: (profile: BrowserProfile, rest: string) => Promise<Page>
  signIn: (profile: BrowserProfile, name: string) => Promise<Page>
  /** A new person starts a game. */
  play: (profile: BrowserProfile, title: RegExp) => Promise<Page>
  /** A guest plays along. */
  join: (profile: BrowserProfile, owner: Page) => Promise<Page>
  /** A phone scans the owner's QR code. */
  scan: (profile: BrowserProfile, owner: Page) => Promise<Page>
}

async function prepare(home: string): Promise<void> {
  await installPackages(['retroarch', 'libretro-nestopia', 'xterm'])
  await mkdir(join(home, 'roms/nes'), { recursive: true })
  await writeFile(join(home, 'roms/nes/Two Blocks.nes'), twoBlocksRom())
}

/** For a suite. After each test it ends the sessions, and fails if a page has thrown an error. */
export function phoneScene(): PhoneScene {
  const scene = sceneOf(async () => await openMachineSite({ games: [NAME_GAME], prepare }))
  const devices: { page: Page; errors: string[] }[] = []
  const owners: string[] = []
  let count = 0
  before(async () => await click(scene.host, 'Host', 'Games', /^Share/, 'Share'))
  afterEach(async () => {
    const errors = devices.flatMap((device) => device.errors)
    for (const { page } of devices.splice(0)) await page.close()
    await endAll(scene, ...owners.splice(0))
    if (errors.length > 0) throw new Error(errors.join('\n'))
  })
  const open: PhoneScene['open'] = async (profile, rest) => {
    const device = await openAs(scene.site.browser, profile, urlOf(scene.host, rest))
    devices.push(device)
    return device.page
  }
  const signIn: PhoneScene['signIn'] = async (profile, name) => {
    const page = await open(profile, `#invite=${(await command(scene.host, 'invite', { name })).secret}`)
    await click(page, 'Sign in')
    await control(page, 'Library').waitFor()
    return page
  }
  return {
    open,
    signIn,
    play: async (profile, title) => {
      const page = await signIn(profile, `Kim${++count}`)
      owners.push(`kim${count}`)
      await pressPlay(page, title)
      await showsGame(page)
      return page
    },
    join: async (profile, owner) => {
      const page = await open(profile, `#guest=${(await command(owner, 'guest-link', { role: 'player' })).secret}`)
      await showsGame(page)
      return page
    },
    scan: async (profile, owner) => await open(profile, `?scan#guest=${(await command(owner, 'phone-code', {})).code}`),
  }
}
