// SPDX-License-Identifier: Apache-2.0
// The host closes a library on this machine while a ROM and Doom are played, restarts it, and opens it again.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import type { AuditEntry } from '@nestri/protocol/library'
import { freePorts } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { openAs, PROFILES } from '../support/browser-profiles.ts'
import { putFile } from '../support/cluster/rom-volume.ts'
import { ROOT } from '../support/config.ts'
import { walkingRom } from '../support/game-roms.ts'
import { MoonlightApp, openScreen, prepareMoonlight, startView } from '../support/index.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { appId, pair, SMALL } from '../support/library/moonlight-journey.ts'
import {
  click,
  command,
  control,
  inspect,
  newFriend,
  pressPlay,
  sees,
  showsGame,
  signIn,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { inspectOnPhones, isPlayer } from '../support/library/phones.ts'
import { showsPosition, walk } from '../support/library/power-cut-journey.ts'
import { play } from '../support/library/rom-play.ts'
import { gameObject, MARKUP, SMALL_ROOM } from '../support/library/site.ts'
import { inGameMenu } from '../support/page/game-menu.ts'

const TIMEOUT = { timeout: 400_000 }
const MESSAGE = `New disk, back at nine. ${MARKUP}`
const COUNTDOWN = /Save your game: the library closes within/
/** It ignores SIGTERM, so only a close request lets it write the file. */
const DOOM = `trap '' TERM; echo 'show_endoom 0' >~/extra.cfg
  chocolate-doom -iwad /usr/share/games/doom/freedoom1.wad -window -geometry 320x240 -warp 1 1 -nomonsters -extraconfig ~/extra.cfg
  echo "quit with $?" >~/quit`

await prepareMoonlight()
const port = await freePorts()
const site = await openMachineSite({
  args: ['--moonlight', '--moonlight-port', String(port)],
  games: [gameObject('doom', 'Doom', { room: { ...SMALL_ROOM, runner: { launchCommand: ['sh', '-c', DOOM] } } })],
  prepare: (home) => putFile(home, 'roms/gb/Walk.gb', walkingRom()),
})
after(async () => await site[Symbol.asyncDispose]())
const host = await signIn(site.browser, site.hostLink)
const rom = `found-${hash('sha256', `ROMs\n${site.home}/roms/gb/Walk.gb`).slice(0, 12)}`
await until('the ROM', async () => !(await command(host, 'share', { games: [rom], isShared: true, groups: [] })).code)
await command(host, 'set-limits', { sessions: 2, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })
const [ada, bo, cy] = [await newFriend(host, 'Ada'), await newFriend(host, 'Bo'), await newFriend(host, 'Cy')]
let phone: Page
let position: number[]

function records(): AuditEntry[] {
  const lines = readFileSync(join(site.home, '.local/share/nestri/library/audit.log'), 'utf8').trim().split('\n')
  return lines.map((line) => JSON.parse(line) as AuditEntry).filter(({ action }) => action === 'session-end')
}

test('closing tells the queue, and everybody in a game sees the countdown', TIMEOUT, async () => {
  await play(ada, rom, false)
  await pressPlay(bo)
  await showsGame(bo)
  await pressPlay(cy)
  await sees(cy, 'You are next in the queue')
  const { code } = await command(bo, 'phone-code', {})
  phone = (await openAs(site.browser, PROFILES.iPhone, urlOf(bo, `?scan#guest=${code}`))).page
  await isPlayer(phone, 2)
  await inGameMenu(ada, 'Settings', 'Full screen')
  await ada.waitForFunction(() => document.fullscreenElement !== null)

  await click(host, 'Host')
  await inspect(host, 'maintenance-open')
  await click(host, 'Close the library')
  await host.getByLabel('Message for everybody').fill(MESSAGE)
  await host.getByLabel('Minutes to save', { exact: true }).fill('10')
  await inspect(host, 'maintenance-dialog')
  await click(host, 'Close the library')
  await sees(host, 'The sessions end within 10 minutes')
  for (const page of [ada, bo, phone]) for (const text of [COUNTDOWN, MESSAGE]) await sees(page, text)
  assert.ok(await ada.getByText(COUNTDOWN).evaluate((text) => document.fullscreenElement?.contains(text)))
  await ada.evaluate(async () => await document.exitFullscreen())
  await sees(cy, MESSAGE)
  assert.equal(await control(cy, 'Play').count(), 0)
  assert.equal((await command(cy, 'play', { game: 'doom' })).code, 'ERR_LIBRARY_CLOSED')
  await inspect(host, 'maintenance-countdown-host')
  await inspect(ada, 'maintenance-countdown')
  await inspectOnPhones(phone, 'maintenance-gamepad')
  await inspect(cy, 'maintenance-closed')
})

test('opening again cancels the countdown', TIMEOUT, async () => {
  await click(host, 'Open the library')
  for (const page of [ada, bo, phone]) await page.getByText(COUNTDOWN).waitFor({ state: 'detached' })
  await sees(cy, `Doom was ended by the host. (Maintenance: ${MESSAGE})`)
  await control(cy, 'Play').waitFor()
  assert.equal(await site.countRooms(), 2)
})

test('after the countdown, Doom has had its close request', TIMEOUT, async () => {
  position = await walk(ada)
  await command(host, 'close-library', { message: MESSAGE, countdownSeconds: 8 })
  await sees(ada, /closes within 10 seconds/)
  await sees(phone, `The library is closed: ${MESSAGE}`)
  await sees(host, 'All sessions have ended')
  assert.equal(await site.inHome('bo', 'cat quit'), 'quit with 0')
  assert.equal(await site.countRooms(), 0)
  await inspect(host, 'maintenance-closed-host')
  await inspectOnPhones(phone, 'maintenance-ended-phone')
  await phone.close()
})

test('it stays closed over a restart, and then the ROM continues at the same picture', TIMEOUT, async () => {
  await site.restart()
  await until('the reminder', () => site.launcher().lines.some((line) => line.includes('The library is closed')))
  await ada.goto(urlOf(ada))
  await sees(ada, MESSAGE)
  await click(host, 'Open the library')
  await play(ada, rom, false)
  await showsPosition(ada, position)
  // That note would mean a checkpoint, and not the state of an orderly end.
  assert.equal(await ada.getByText('The last session was interrupted').count(), 0)
})

test('each session has one record, also after a stop and a power cut', TIMEOUT, async () => {
  await site.restart()
  await play(ada, rom, false)
  await site.cutPower()
  await site.restart()
  const ends = records()
  assert.deepEqual(
    ends.map(({ actor, title, result }) => `${actor} ${title} ${result}`),
    ['cy Doom maintenance', 'ada Walk maintenance', 'bo Doom maintenance', 'ada Walk shutdown', 'ada Walk crash'],
  )
  const [waited, played] = ends
  assert.ok(
    waited?.minutes === 0 && (waited.waitSeconds ?? 0) > 0 && (played?.minutes ?? 0) > 0.1 && played?.gpu === '',
  )
  const [, query = ''] = /```sh\n(jq -s[^`]+)```/.exec(readFileSync(`${ROOT}docs/library-accounts.md`, 'utf8')) ?? []
  const output = execFileSync('sh', ['-c', `HOME=${site.home}; ${query}`], { encoding: 'utf8' })
  assert.deepEqual((JSON.parse(output) as object[]).at(-1), { person: 'cy', sessions: 1, minutes: 0 })
})

test('nestri view shows the countdown, and it and a Moonlight app are refused with the message', TIMEOUT, async () => {
  await using screen = await openScreen()
  await using view = startView([urlOf(cy)], { ...screen.env, XDG_DATA_HOME: screen.folder })
  await command(cy, 'confirm-code', { code: (await view.says(/^Sign in with the code/)).slice(-9) })
  await view.says(/^▶ +Doom/)
  await screen.act('mousemove 300 300 key Return')
  await view.says(/"streaming"/)
  await sees(host, /Playing since/)
  await command(host, 'close-library', { message: MESSAGE, countdownSeconds: 10 })
  assert.ok((await view.says(COUNTDOWN)).endsWith(MESSAGE))
  assert.equal(await view.says(/^The library is closed/), `The library is closed: ${MESSAGE}`)
  await screen.act('key Return')
  await view.says(/^the library is closed: .*Try again/)

  await using app = await MoonlightApp.start({ address: '127.0.0.1', port })
  await pair(app, bo)
  await assert.rejects(app.launch(await appId(app, 'Doom'), SMALL), ({ message }: Error) => message.includes(MESSAGE))
})
