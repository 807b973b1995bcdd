// SPDX-License-Identifier: Apache-2.0
// Two people play the example games in Moonlight apps, on one machine or on a cluster.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { pause } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { ROOT } from '../config.ts'
import type { MoonlightApp } from '../moonlight/app.ts'
import type { MoonlightStats } from '../moonlight/types.ts'
import { click, command, drawsGame, newFriend, pressPlay, until, urlOf } from './pages.ts'
import { pairInPage } from './pairing.ts'
import type { Site } from './site.ts'

export const SMALL = { widthPixels: 320, heightPixels: 240, framerate: 15 }
const PRESS_MS = 150
/** Kobo Deluxe writes a profile once its name is confirmed with the fire button. */
const READ_SAVE = 'test -s .kobo-scores/A.* && ls .kobo-scores'

export interface MoonlightScene {
  site: Site
  host: Page
  /** Not paired yet. */
  apps: readonly [MoonlightApp, MoonlightApp]
  /** Kills the gateway without warning. It comes back by itself. */
  killGateway: () => Promise<void> | void
}

/** The library refuses a PIN that was typed before. */
let lastPin = 1_000

export async function pair(app: MoonlightApp, page: Page, name = 'TV'): Promise<void> {
  const pin = String(++lastPin)
  await Promise.all([app.pair(pin), pairInPage(page, pin, name)])
}

export async function appId(app: MoonlightApp, title: string): Promise<number> {
  return (await app.apps()).find((one) => one.title.startsWith(title))?.id ?? assert.fail(`${title} is not listed`)
}

/** Waits until more video and sound have been decoded, all without errors. */
export async function plays(app: MoonlightApp): Promise<MoonlightStats> {
  const before = await app.stats()
  const stats = await app.untilStats(
    ({ video, audio }) => video.decoded > before.video.decoded + 3 && audio.decoded > before.audio.decoded + 50,
    60_000,
  )
  assert.deepEqual([stats.video.errors, stats.audio.errors], [0, 0])
  return stats
}

/** Removes the person's only play-only device. */
export async function removeApp(page: Page): Promise<void> {
  const events = await page.evaluate(async () => await (await fetch('portal/events?poll')).text())
  const id = /\{"id":"([^"]+)"[^{}]*"playsOnly":true/.exec(events)?.[1] ?? assert.fail(events)
  assert.deepEqual(await command(page, 'remove-device', { id }), {})
}

/** Needs examples/games in the library. It leaves no session. */
export async function playTogether({ site, host, apps, killGateway }: MoonlightScene): Promise<void> {
  const [tv, deck] = apps
  await command(host, 'set-limits', { sessions: 2, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })
  await using friend = await newFriend(host, 'Friend', { ignoreHTTPSErrors: true })
  await pair(tv, host)
  await pair(deck, friend)
  const [doom, kobo] = [await appId(tv, 'Freedoom'), await appId(deck, 'Kobo')]
  assert.ok((await deck.cover(kobo)).equals(readFileSync(`${ROOT}examples/games/kobo.jpg`)))

  await Promise.all([tv.launch(doom, SMALL), deck.launch(kobo, { ...SMALL, widthPixels: 640, heightPixels: 480 })])
  assert.deepEqual([(await plays(tv)).video.widthPixels, (await plays(deck)).video.widthPixels], [320, 640])
  const save = await until('a saved profile', async () => {
    for (const buttons of [['a'], []] as const) {
      for (const app of apps) await app.gamepad(0, { buttons: [...buttons] })
      await pause(PRESS_MS)
    }
    return await site.inHome('friend', READ_SAVE).catch(() => false)
  })
  for (const app of apps) await app.untilStats(({ audio }) => audio.levels.some((level) => level > 0.001))

  const rooms = async (): Promise<string[]> =>
    await Promise.all([host, friend].map(async (page) => (await command(page, 'pass', {})).room))
  const before = await rooms()
  await killGateway()
  await until('the new gateway', async () => (await tv.serverInfo().catch(() => undefined))?.currentGame === doom)
  await Promise.all(apps.map(async (app) => await app.resume(SMALL).then(async () => await plays(app))))
  assert.deepEqual(await rooms(), before)

  await Promise.all([removeApp(host), tv.ended(2_000)])
  await assert.rejects(tv.resume(SMALL), { status: 401 })
  await command(host, 'end', {})

  await deck.quit()
  assert.deepEqual([(await deck.serverInfo()).currentGame, await deck.ended()], [0, 0])
  await friend.goto(urlOf(friend))
  await pressPlay(friend, 'Kobo Deluxe')
  await drawsGame(friend)
  assert.equal(await site.inHome('friend', READ_SAVE), save)

  // The session moves to the app and back.
  const { room } = await command(friend, 'pass', {})
  await deck.resume(SMALL)
  await plays(deck)
  await click(friend, 'Use this tab')
  assert.equal(await deck.ended(), 0)
  // Moonlight Qt does this after a normal end, if it is set to quit games after streaming.
  await deck.quit()
  await drawsGame(friend)
  assert.equal((await command(friend, 'pass', {})).room, room)
  await command(friend, 'end', {})
}
