// SPDX-License-Identifier: Apache-2.0
// Each person moves their own block with every pair of devices, and after everything that interrupts a session.
// Only an owner can use a Moonlight app.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { freePorts } from '@nestri/runtime'
import { MoonlightApp, prepareMoonlight } from '../support/index.ts'
import { descendants, PROCESS } from '../support/launcher.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { pair, plays, SMALL } from '../support/library/moonlight-journey.ts'
import { click, command, openDevice, sees, showsGame, urlOf } from '../support/library/pages.ts'
import { addCartridge, assertMoves, PAGE_KINDS, startCartridge } from '../support/library/two-players.ts'
import type { Device, PageDevice, Person } from '../support/library/two-players.ts'

await prepareMoonlight()
const port = await freePorts()

describe('an owner and a friend', () => {
  const args = ['--moonlight', '--moonlight-port', String(port)]
  const scene = sceneOf(async () => await openMachineSite({ games: [], args, prepare: addCartridge }))
  let people: { owner: Person; friend: Person }
  let app: MoonlightApp
  let owner: Device | undefined
  let friend: PageDevice
  before(async () => {
    app = await MoonlightApp.start({ address: '127.0.0.1', port })
    await pair(app, scene.host)
    people = await startCartridge(scene.host)
    friend = await people.friend('touch')
  })
  after(async () => await app[Symbol.asyncDispose]())

  const appGamepad =
    (index: number): Device['hold'] =>
    async (way, isDown) =>
      await app.gamepad(index, { buttons: isDown ? [way === 'Left' ? 'left' : 'right'] : [] })
  const openApp = async (): Promise<Device> => {
    const resume = async () => void (await app.resume(SMALL).then(async () => await plays(app)))
    await resume()
    return {
      hold: appGamepad(0),
      reconnect: async () => await app.disconnect().then(resume),
      [Symbol.asyncDispose]: async () => await app.disconnect(),
    }
  }
  /** The old device stays open until the new one shows the game. */
  const replace = async <D>(old: Device | undefined, next: Promise<D>): Promise<D> => {
    await using _old = old
    return await next
  }
  const assertOrder = async (...[red, green]: (Pick<Device, 'hold'> | undefined)[]) => {
    assert.ok(red && green)
    await assertMoves(friend.page, green, 'green')
    await assertMoves(friend.page, red, 'red')
  }
  const restart = async (pattern: RegExp) => {
    const [pid] = descendants(scene.site.launcher().child.pid ?? 0, pattern)
    process.kill(pid ?? assert.fail(`no ${pattern}`), 'SIGKILL')
    await friend.page.locator('.room:not([data-state="playing"])').waitFor()
    await showsGame(friend.page)
  }

  for (const ofOwner of [...PAGE_KINDS, 'Moonlight'] as const) {
    for (const ofFriend of PAGE_KINDS) {
      test(`change to ${ofOwner} and ${ofFriend}, and reconnect`, async () => {
        if (ofFriend === PAGE_KINDS[0])
          owner = await replace(owner, ofOwner === 'Moonlight' ? openApp() : people.owner(ofOwner))
        friend = await replace(friend, people.friend(ofFriend))
        await assertOrder(owner, friend)
        for (const device of [owner, friend]) {
          await device?.reconnect()
          await assertOrder(owner, friend)
        }
      })
    }
  }

  test('a swap holds for an owner on the keyboard, after a reload, and after relay and encoder have died', async () => {
    const phone = await replace(owner, people.owner('touch'))
    await phone.page.locator('.player-badge').click()
    await click(phone.page, 'You as player 2')
    await sees(friend.page, 'Player 1')
    owner = await replace(phone, people.owner('keyboard'))
    await assertOrder(friend, owner)
    await owner.reconnect()
    await assertOrder(friend, owner)
    for (const pattern of [PROCESS.encoder, PROCESS.relay]) {
      await restart(pattern)
      await assertOrder(friend, owner)
    }
  })

  test('a page whose hello is 6 s late dials again, and is the same player', async () => {
    await friend.page.addInitScript(() => {
      let delayMs = 6_000
      window.WebSocket = class extends WebSocket {
        override send(text: string): void {
          setTimeout(() => super.send(text), delayMs)
          delayMs = 0
        }
      }
    })
    await friend.reconnect()
    await assertOrder(friend, owner)
  })

  test("the app's second gamepad takes the free number, and a later friend reads that it is player 3", async () => {
    owner = await replace(owner, openApp())
    const { secret } = await command(scene.host, 'guest-link', { role: 'spectator' })
    await using screen = await openDevice(scene.site.browser, urlOf(scene.host, `#guest=${secret}`))
    await friend.page.goto(urlOf(friend.page))
    await assertMoves(screen, owner, 'green')
    for (let times = 0; times < 3; times++) await assertMoves(screen, { hold: appGamepad(1) }, 'red')
    const guest = await command(scene.host, 'guest-link', { role: 'player' })
    await using late = await openDevice(scene.site.browser, urlOf(scene.host, `#guest=${guest.secret}`))
    await late.locator('.player-badge', { hasText: 'Player 3' }).waitFor({ state: 'attached' })
    await assertMoves(screen, { hold: appGamepad(1) }, 'red')
  })
})
