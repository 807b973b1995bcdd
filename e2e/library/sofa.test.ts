// SPDX-License-Identifier: Apache-2.0
// An evening on the sofa: the host shares the games that were found, a TV with only a remote starts a SNES game, and
// four phones play it.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import { fourPlayersSnesRom, putNonFreeCore } from '@nestri/testing/roms'
import type { Page } from 'playwright-core'
import { openAs, PROFILES } from '../support/browser-profiles.ts'
import { putFile } from '../support/cluster/rom-volume.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, control, inspect, sees, showsGame, signIn, until } from '../support/library/pages.ts'
import { isPlayer, scanScreen } from '../support/library/phones.ts'
import { openTv, signInByCode, unreachable } from '../support/library/remote.ts'
import { blocksOf, movedBetween, restingBlocks } from '../support/library/two-blocks.ts'
import { installPackages } from '../support/real-games.ts'
import { FIGURES, figuresMovedBy } from '../support/roms/four-players.ts'
import { type Thumbs, thumbsOn } from '../support/touch-gamepad.ts'

const TITLE = 'The Four-Way Race'
/** Enough for the library to show its filters. No gamelist names their players. */
const OTHERS = 24
const SMALL_AND_SLOW = { widthPixels: 320, heightPixels: 240, framerate: 15, maxKbps: 500 }

async function putRoms(home: string): Promise<void> {
  const [roms, rom] = [join(home, 'ROMs'), fourPlayersSnesRom()]
  await putNonFreeCore(home, 'snes9x')
  await putFile(roms, 'snes/race.sfc', rom)
  const entry = `<game><path>./race.sfc</path><name>${TITLE}</name><players>4</players></game>`
  await putFile(roms, 'snes/gamelist.xml', `<gameList>${entry}</gameList>`)
  for (let at = 1; at <= OTHERS; at++) await putFile(roms, `snes/Quest ${at}.sfc`, Buffer.from(rom).fill(at, 0x8000))
}

async function moves(tv: Page, thumbs: Thumbs): Promise<string[]> {
  // A gamepad is plugged in by its first press, which RetroArch may miss.
  await thumbs.press('A')
  return await figuresMovedBy(tv, async (isDown) => await (isDown ? thumbs.hold('Right') : thumbs.release()))
}

test("with only a remote's keys, a TV starts a SNES game, and four phones each move their own figure", async () => {
  await installPackages(['retroarch'])
  await using site = await openMachineSite({ games: [], prepare: putRoms })
  const host = await signIn(site.browser, site.hostLink)
  const tv = await openTv(site.browser, host)
  const { page, choose, back, showsDialogs, sizes } = tv

  await sees(host, `${OTHERS + 1} games found on this machine`)
  await control(host, `Share all ${OTHERS + 1}`).waitFor()
  await inspect(host, 'sofa-found', sizes)
  await click(host, `Share all ${OTHERS + 1}`)
  await sees(host, /25 files in .*ROMs\/snes \(read-only\)/)
  await inspect(host, 'sofa-share', sizes)
  await click(host, 'Share')
  await control(host, 'Play').waitFor()
  assert.equal(await host.getByText('found on this machine').count(), 0)
  await command(host, 'set-video', { ...DEFAULT_VIDEO_RULES, usual: SMALL_AND_SLOW })

  await signInByCode(tv, host)
  await host.close()
  await choose('2+ players')
  await sees(page, /^1 game$/)
  await choose('2+ players')
  await tv.type(page.getByLabel('Search games'), 'fourway')
  await sees(page, /^1 game$/)
  await choose(TITLE, 'Play with phones')
  const link = await scanScreen(page)
  const phones: Thumbs[] = []
  for (const at of FIGURES.keys()) {
    const phone = await openAs(site.browser, PROFILES[at % 2 === 0 ? 'android' : 'iPhone'], link)
    await isPlayer(phone.page, at + 1)
    phones.push(await thumbsOn(phone.page))
  }
  await inspect(page, 'sofa-phones', { tv540: sizes.tv540 })
  await back()
  await showsDialogs()
  await showsGame(page)
  for (const [at, thumbs] of phones.entries()) assert.deepEqual(await moves(page, thumbs), [FIGURES[at]])

  // Select with Start, Down and A chose Restart in RetroArch's menu.
  const [first = assert.fail()] = phones
  const before = await restingBlocks(page, FIGURES)
  await first.hold('Select')
  await first.hold('Start', 1)
  await page.waitForTimeout(500)
  await first.release()
  for (const button of ['Down', 'A']) await first.press(button, 300)
  assert.deepEqual(movedBetween(before, await restingBlocks(page, FIGURES), FIGURES), [FIGURES[0]])

  await back()
  await choose('Save and load', 'Save Slot 1')
  await page.locator('.state-slots img').waitFor()
  assert.deepEqual(await unreachable(page), [])
  await inspect(page, 'sofa-emulator', { tv540: sizes.tv540 })
  const saved = await blocksOf(page)
  await choose('Back to the game')
  await moves(page, first)
  await back()
  await choose('Save and load', 'Load Slot 1')
  await until('the saved figures', async () => movedBetween(saved, await blocksOf(page), FIGURES).length === 0)

  await site.inHome('host', "find . -name '*.state' -exec truncate -s 200 {} +")
  await back()
  await choose('Save and load', 'Load Slot 1')
  const problem = page.getByRole('dialog').last().getByText('the state is damaged')
  const { y, height } = (await problem.boundingBox()) ?? assert.fail()
  assert.ok(y + height <= sizes.tv540.height, 'the problem is on the screen')
  await back()
  await showsDialogs(TITLE)
  assert.deepEqual(await unreachable(page), [])
  await choose('Players', 'Phones as gamepads')
  assert.equal(await scanScreen(page), link)
  await back('history')
  await showsDialogs()
  assert.deepEqual(await moves(page, first), [FIGURES[0]])

  await back('history')
  await choose('Quit', 'End session')
  await sees(page, 'Next time, it continues where you are now.')
  await choose('End session')
  await sees(page, 'Continues where you stopped')
  await until('no room', async () => (await site.countRooms()) === 0)
  assert.deepEqual(tv.errors, [])
})
