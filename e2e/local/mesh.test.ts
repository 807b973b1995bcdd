// SPDX-License-Identifier: Apache-2.0
// Three relays and one room: a browser plays on another relay than the room's, and goes on when relays drain or die.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { RoomList } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { Browser, Page } from 'playwright-core'
import {
  longestPauseMs,
  openBrowser,
  openPage,
  openRelay,
  openRunner,
  operatorClaims,
  type Program,
  type Relay,
  showsNewFrames,
  SMALL_WINDOW,
} from '../support/index.ts'

const ROOM = 'mesh'
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1' }

/** Waits until each relay hears from all others: before that nobody can be sent on. */
async function untilWhole(relays: readonly Relay[]): Promise<void> {
  const heard = async ({ url, keys }: Relay): Promise<number> => {
    const headers = { authorization: `Bearer ${await keys.sign(operatorClaims())}` }
    const { mesh } = (await (await fetch(`${url}/api/rooms`, { headers })).json()) as RoomList
    return mesh?.members.length ?? 0
  }
  const isWhole = async (): Promise<boolean> =>
    (await Promise.all(relays.map(heard))).every((count) => count === relays.length - 1)
  await waitFor(isWhole, { what: `a mesh of ${relays.length}`, deadlineMs: 20_000 })
}

interface Diagnostics {
  state: string
  seat: number | undefined
  lastEcho: { inputToPhotonMs: number } | undefined
}

describe('a room on a mesh of three relays', () => {
  const relays: Relay[] = []
  let runner: Program
  let browser: Browser
  let player: Page
  let spectator: Page

  before(async () => {
    const first = await openRelay(MESH)
    relays.push(first)
    const peers = { ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${first.port}` }
    relays.push(...(await Promise.all([openRelay(peers, first.keys), openRelay(peers, first.keys)])))
    await untilWhole(relays)
    // Just wide enough for its clock, because three pages decode it on the cores that encode it.
    runner = await openRunner(first, { room: ROOM, env: { RESOLUTION: '800x450' } })
    browser = await openBrowser()
  })
  after(async () => {
    await browser?.close()
    await runner?.[Symbol.asyncDispose]()
    for (const relay of relays.reverse()) await relay[Symbol.asyncDispose]()
  })

  const diagnostics = async (page: Page): Promise<Diagnostics> =>
    await page.evaluate(() => {
      const { state, seat, lastEcho } = (window as unknown as { nestri: Diagnostics }).nestri
      return { state, seat, lastEcho }
    })

  const picture = async (page: Page): Promise<void> => {
    await showsNewFrames(page, 'a new picture', 30_000).catch(async (error: unknown) => {
      const words = relays.map(({ program }) => program.lines.slice(-12).join('\n')).join('\n\n')
      throw new Error(`${String(error)}\n${JSON.stringify(await diagnostics(page))}\n${words}`)
    })
  }

  /** Waits until a page has the seat. */
  const seated = async (page: Page): Promise<void> => {
    await waitFor(async () => (await diagnostics(page)).seat === 0, { what: 'the seat', deadlineMs: 10_000 })
  }

  /** Waits for the relay that carries the room; while it moves there may be none. */
  const origin = async (): Promise<Relay> => {
    const find = async (): Promise<Relay | undefined> => {
      for (const relay of relays) {
        if (relay.program.child.status === undefined && (await relay.room(ROOM))?.state === 'live') return relay
      }
      return undefined
    }
    return await waitFor(find, { what: 'a relay with the room', deadlineMs: 10_000 })
  }

  test('is played from another relay than its own: a key comes back as a picture', async () => {
    const [, second, third] = relays as [Relay, Relay, Relay]
    player = await openPage(browser, await second.link(ROOM, 'player'), SMALL_WINDOW)
    spectator = await openPage(browser, await third.link(ROOM, 'spectator'), SMALL_WINDOW)
    await Promise.all([picture(player), picture(spectator)])
    await seated(player)
    await player.locator('.stage').click()
    // The way for input is open a moment after the picture is there.
    const pressed = async (): Promise<Diagnostics['lastEcho']> => {
      await player.keyboard.press('w')
      return (await diagnostics(player)).lastEcho
    }
    const echo = await waitFor(pressed, { what: 'the picture that shows the key', deadlineMs: 10_000, everyMs: 250 })
    assert.ok(echo.inputToPhotonMs > 0)
  })

  test('goes on while its relay is emptied, and so does everybody who watches', async (t) => {
    const [first] = relays as [Relay, Relay, Relay]
    const guest = await openPage(browser, await first.link(ROOM, 'spectator'), SMALL_WINDOW)
    await picture(guest)
    const pages = { player, spectator, guest }
    for (const page of Object.values(pages)) await longestPauseMs(page)
    await first.drain()
    for (const [name, page] of Object.entries(pages)) {
      await picture(page)
      t.diagnostic(`row: drain-black ${name} ${Math.round(await longestPauseMs(page))} ms`)
    }
    await seated(player)
    assert.notEqual(await origin(), first)
    await guest.context().close()
  })

  test('goes on when the relay that carries it is killed: runner, player and seat find another one', async (t) => {
    const carrier = await origin()
    const pages = { player, spectator }
    for (const page of Object.values(pages)) await longestPauseMs(page)
    carrier.program.child.signal('SIGKILL')
    await carrier.program.child.exited
    for (const [name, page] of Object.entries(pages)) {
      await picture(page)
      t.diagnostic(`row: relay-kill-black ${name} ${Math.round(await longestPauseMs(page))} ms`)
    }
    await seated(player)
  })
})
