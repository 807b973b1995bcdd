// SPDX-License-Identifier: Apache-2.0
// An owner and a friend in one session of the two-block cartridge, each on any kind of device.

import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { openAs, PROFILES } from '../browser-profiles.ts'
import { plugInGamepad, pressGamepad } from '../gamepad.ts'
import { thumbsOn } from '../touch-gamepad.ts'
import { blocksMovedBy, blocksOf, twoBlocksRom } from './two-blocks.ts'
import type { Block } from './two-blocks.ts'
import { click, command, control, newFriend, PAD, pressPlay, showsGame, until, urlOf } from './pages.ts'
import { inGameMenu } from '../page/game-menu.ts'

export const PAGE_KINDS = ['keyboard', 'gamepad', 'touch'] as const
export type PageKind = (typeof PAGE_KINDS)[number]

export interface Device extends AsyncDisposable {
  hold: (way: 'Left' | 'Right', isDown: boolean) => Promise<unknown>
  reconnect: () => Promise<void>
}
export interface PageDevice extends Device {
  page: Page
}
/** Opens the session on a new device of one person. */
export type Person = (kind: PageKind) => Promise<PageDevice>

const LAPTOP = { options: { viewport: { width: 640, height: 480 } }, lacks: [] }
const MIDDLE_X = 128

export function addCartridge(home: string): void {
  mkdirSync(join(home, 'roms/nes'), { recursive: true })
  writeFileSync(join(home, 'roms/nes/Two Blocks.nes'), twoBlocksRom())
  // So that a third person gets a seat.
  writeFileSync(
    join(home, 'roms/nes/gamelist.xml'),
    '<gameList><game><path>./Two Blocks.nes</path><players>4</players></game></gameList>',
  )
}

/** The host starts the cartridge and lets a friend play. Neither is connected afterwards. */
export async function startCartridge(host: Page): Promise<{ owner: Person; friend: Person }> {
  await using lee = await newFriend(host, 'Lee')
  await host.goto(urlOf(host))
  await click(host, 'Host', 'Games', /^Share/, 'Share', 'Library')
  await pressPlay(host, /Two Blocks/)
  await showsGame(host)
  await command(host, 'open', { isOpen: true })
  await click(lee, 'Watch')
  await showsGame(lee)
  await inGameMenu(lee, 'Players', 'Ask to play along')
  // The game has the host's mouse.
  await control(host, 'Let them play').dispatchEvent('click')
  await lee.locator('.room[data-role="player"]').waitFor()
  const [owner, friend] = [await personAt(host), await personAt(lee)]
  await host.goto(urlOf(host))
  return { owner, friend }
}

async function personAt(signedIn: Page): Promise<Person> {
  const [link, context] = [signedIn.url(), signedIn.context()]
  const storageState = { cookies: await context.cookies(), origins: [] }
  return async (kind) => {
    const profile = kind === 'touch' ? PROFILES.iPhone : LAPTOP
    const { page } = await openAs(context.browser() as Browser, profile, link, { storageState })
    const pickUp = async (): Promise<void> => {
      await showsGame(page)
      if (kind === 'gamepad') await page.evaluate(plugInGamepad)
      if (kind === 'keyboard') await page.mouse.click(320, 240)
    }
    await pickUp()
    return {
      page,
      hold: await holdBy(kind, page),
      reconnect: async () => await page.reload().then(pickUp),
      [Symbol.asyncDispose]: async () => await page.close(),
    }
  }
}

export async function holdBy(kind: PageKind, page: Page): Promise<Device['hold']> {
  if (kind === 'keyboard') return async (way, isDown) => await page.keyboard[isDown ? 'down' : 'up'](`Arrow${way}`)
  if (kind === 'gamepad')
    return async (way, isDown) => await pressGamepad(page, way === 'Left' ? PAD.left : PAD.right, isDown)
  const thumbs = await thumbsOn(page)
  return async (way, isDown) => await (isDown ? thumbs.hold(way) : thumbs.release())
}

/** Fails unless the device moves this block and no other. It presses again while its connection is not ready. */
export async function assertMoves(screen: Page, { hold }: Pick<Device, 'hold'>, block: Block): Promise<void> {
  const way = (await blocksOf(screen))[block].x > MIDDLE_X ? 'Left' : 'Right'
  const attempt = async (): Promise<Block[] | false> => {
    const moved = await blocksMovedBy(screen, async (isDown) => await hold(way, isDown), 5_000)
    return moved.length > 0 && moved
  }
  assert.deepEqual(await until(`a move of the ${block} block`, attempt, 20_000), [block])
}
