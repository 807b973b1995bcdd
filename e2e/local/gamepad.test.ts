// SPDX-License-Identifier: Apache-2.0
// Gamepads of players, from the browser to a program in the room and back. The pads themselves are played.

import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import type { Browser, Page } from 'playwright-core'
import {
  evtestCommand,
  openBrowser,
  openRelay,
  openRunner,
  plugInGamepad,
  pressGamepad,
  pressUntil,
  type Program,
  type Relay,
  rumblesOf,
  runnerClaims,
  SMALL_WINDOW,
  tiltGamepad,
  X11_CLOCK,
} from '../support/index.ts'

const ROOM = 'gamepad'
const SEATS = 2

describe('two players with a gamepad each', () => {
  let relay: Relay
  let browser: Browser
  let runner: Program
  let folder: string
  const pages: Page[] = []

  const heard = async (pad: number): Promise<string> =>
    await readFile(join(folder, `pad${pad}`), 'utf8').catch(() => '')
  const hears = async (pad: number, pattern: RegExp): Promise<void> => {
    const what = `${String(pattern)} at pad ${pad}`
    await waitFor(async () => pattern.test(await heard(pad)), { what, deadlineMs: 10_000 })
  }

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'nestri-gamepad-'))
    const game = join(folder, 'game.sh')
    const read = (pad: number): string => `(${evtestCommand(pad)} > ${folder}/pad${pad}) &`
    const shake = `(until [ -e ${folder}/shake ]; do sleep 0.1; done; (echo 4; sleep 1; echo -1) | fftest /dev/input/event1) &`
    await writeFile(game, ['#!/bin/sh', read(0), read(1), shake, `exec ${X11_CLOCK} --fps 20`, ''].join('\n'), {
      mode: 0o755,
    })
    relay = await openRelay()
    const token = await relay.keys.sign({ ...runnerClaims(ROOM), seats: SEATS })
    runner = await openRunner(relay, { room: ROOM, game, env: { NESTRI_TOKEN: token } })
    browser = await openBrowser()
  })
  after(async () => {
    await browser?.close()
    await runner?.[Symbol.asyncDispose]()
    await relay?.[Symbol.asyncDispose]()
    await rm(folder, { recursive: true, force: true })
  })

  test('a button of the pad takes the free seat, and each player moves his own', async () => {
    for (let player = 0; player < SEATS; player++) {
      const context = await browser.newContext({ viewport: SMALL_WINDOW })
      await context.addInitScript(plugInGamepad)
      const page = await context.newPage()
      pages.push(page)
      await page.goto(await relay.link(ROOM, 'player'))
      await waitFor(async () => await page.evaluate(() => document.querySelector('video') !== null), {
        what: 'a picture',
        deadlineMs: 20_000,
      })
      await pressGamepad(page, 9, true)
      await waitFor(
        async () =>
          (await page.evaluate(() => (window as unknown as { nestri: { seat?: number } }).nestri.seat)) === player,
        { what: `seat ${player}`, deadlineMs: 10_000 },
      )
      // The seat comes before the input channel. Until the room gets a press, it takes the next gamepad for its only one.
      await pressUntil(page, 9, `Start at pad ${player}`, async () =>
        /\(BTN_START\), value 1/.test(await heard(player)),
      )
    }
    const [first, second] = pages as [Page, Page]
    await pressGamepad(first, 0, true)
    await hears(0, /\(BTN_SOUTH\), value 1/)
    await pressGamepad(second, 1, true)
    await hears(1, /\(BTN_EAST\), value 1/)
    assert.doesNotMatch(await heard(0), /\(BTN_EAST\), value 1/)
    assert.doesNotMatch(await heard(1), /\(BTN_SOUTH\), value 1/)
    await tiltGamepad(first, 0, -1)
    await hears(0, /\(ABS_X\), value -32767/)
  })

  test('a game lets the pad of one player rumble, and no other', async () => {
    await writeFile(join(folder, 'shake'), '')
    const [first, second] = pages as [Page, Page]
    await waitFor(async () => (await rumblesOf(second)).length > 0, {
      what: 'the second pad to rumble',
      deadlineMs: 10_000,
    })
    assert.ok((await rumblesOf(second)).some(({ strongMagnitude }) => strongMagnitude > 0.3))
    assert.deepEqual(await rumblesOf(first), [])
  })

  test('a seat that is handed over keeps its gamepad in the game, also when it is handed back', async () => {
    const [first] = pages as [Page]
    const context = await browser.newContext({ viewport: SMALL_WINDOW })
    await context.addInitScript(plugInGamepad)
    const third = await context.newPage()
    await third.goto(await relay.link(ROOM, 'player'))
    for (const [from, to, button, event] of [
      [first, third, 4, /\(BTN_TL\), value 1/],
      [third, first, 5, /\(BTN_TR\), value 1/],
    ] as const) {
      await to.locator('.seat').getByText('Ask to play').dispatchEvent('click')
      await from.getByRole('button', { name: 'Hand over' }).dispatchEvent('click')
      await to.locator('.seat[data-mine="true"]').waitFor({ state: 'attached' })
      await pressGamepad(to, button, true)
      await hears(0, event)
    }
  })
})
