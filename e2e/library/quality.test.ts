// SPDX-License-Identifier: Apache-2.0
// A player's own quality and the host's rules for it, from the page to the video of a found game.

import assert from 'node:assert/strict'
import { copyFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import type { Page } from 'playwright-core'
import { endAll, sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  control,
  inspect,
  PAD,
  padClick,
  sees,
  showsGame,
  tap,
  until,
  urlOf,
} from '../support/library/pages.ts'

function prepare(home: string): void {
  mkdirSync(join(home, 'applications'))
  copyFileSync('/usr/share/applications/lbreakouthd.desktop', join(home, 'applications/bricks.desktop'))
}

const scene = sceneOf(async () => await openMachineSite({ games: [], prepare }))

async function shownSize(page: Page): Promise<string> {
  await showsGame(page)
  return await page.locator('#video').evaluate((video: HTMLVideoElement) => `${video.videoWidth}x${video.videoHeight}`)
}

test("a found game starts at the host's default, which cannot be above the limit", async () => {
  const { host } = scene
  const { usual, most } = DEFAULT_VIDEO_RULES
  assert.match(JSON.stringify(await command(host, 'set-video', { usual: most, most: usual })), /default size is above/)
  await click(host, 'Host', 'Games', /^Share /, 'Share', 'Limits')
  for (const [name, button, times] of [
    ['Default', 'Lower size', 3],
    ['Default', 'Lower frame rate', 3],
    ['Limit', 'Lower size', 1],
  ] as const)
    for (let press = 0; press < times; press++) await control(host.getByRole('group', { name }), button).click()
  await sees(host, 'up to 1.7 Mbit/s')
  await inspect(host, 'host-quality')
  await click(host, 'Save quality')
  await sees(host, 'Saved.')
  await click(host, 'Library', 'Play')
  assert.equal(await shownSize(host), '640x360')
  await endAll(scene, 'host')
})

test('a choice by gamepad is remembered and bounded, and bitrate and pin change while playing', async () => {
  const { host } = scene
  const hellos: unknown[] = []
  host.on('websocket', (socket) => socket.once('framesent', ({ payload }) => hellos.push(JSON.parse(String(payload)))))
  await command(host, 'dismiss', {})
  await host.goto(urlOf(host))
  await host.locator('.tile').first().click()
  await inspect(host, 'quality-button')
  for (const name of ['More', 'Quality', 'Higher size', 'Higher size']) await padClick(host, name)
  await sees(host, '1080p')
  await inspect(host, 'quality')
  await tap(host, PAD.b)
  await host.reload()
  await click(host, 'Play')
  assert.equal(await shownSize(host), '1600x900')

  await tap(host, ...PAD.menu)
  for (const name of ['Settings', 'Quality', 'Lower bitrate']) await padClick(host, name)
  await host.getByRole('switch', { name: 'Pin the size' }).click()
  await tap(host, PAD.b)
  await click(host, 'Back to the game')
  assert.partialDeepStrictEqual(await until('a second hello', () => hellos[1]), { maxKbps: 8_000, pinned: true })
  assert.equal(await shownSize(host), '1600x900')
  await endAll(scene, 'host')
})
