// SPDX-License-Identifier: Apache-2.0
// Random links, visitors, reloads, failing writes and restarts of the portal. The model reads none of the portal's counts:
// it watches the rooms that are asked for, and the passes that visitors get.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Site } from '../../test/site.ts'
import { game } from '../../test/world.ts'

const ACTIONS = ['link', 'play', 'play', 'play', 'crash', 'twice', 'end', 'quit', 'wait', 'wait', 'wait'] as const
const RARE_ACTIONS = ['restart', 'revoke', 'member'] as const
type Step = [action: (typeof ACTIONS | typeof RARE_ACTIONS)[number], link: number, visitor: number]

const STEP_MS = 20_000
const VISITORS = 5

interface Link {
  id: string
  secret: string
  game: string
  limits: { visitors: number; minutes: number; sessions: number }
  untilMs: number
  isRevoked: boolean
  /** Of each visitor who has got a room: how long it was playable. */
  playedMs: Map<number, number>
}

class Model {
  readonly links: Link[] = []
  readonly #site: Site
  readonly #rooms = new Map<string, { link: Link; visitor: number }>()

  constructor(site: Site) {
    this.#site = site
    site.world.games = Array.from({ length: 9 }, (_, at) => game(`game-${at}`, { hasRestrictedPod: true }))
  }

  async run([action, linkAt, visitor]: Step): Promise<void> {
    const { world, host } = this.#site
    const link = this.links[linkAt % this.links.length]
    if (action === 'link' || link === undefined) await this.#addLink(linkAt, visitor)
    else if (action === 'play') await this.#send('play-test', link, visitor)
    else if (action === 'twice')
      await Promise.all([visitor, visitor, visitor + 1].map(async (at) => await this.#send('play-test', link, at)))
    else if (action === 'crash') await this.#crashDuringPlay(link, visitor, linkAt)
    else if (action === 'end') await this.#send('end-test', link, visitor)
    else if (action === 'restart') await this.#site.restart()
    else if (action === 'member') await host.attempt(visitor % 2 === 0 ? 'play' : 'end', { game: 'game-8' })
    else if (action === 'revoke') link.isRevoked = (await host.attempt('revoke-test-link', link)) === 'ok'
    else if (action === 'quit')
      for (const room of [...world.rooms.keys()].slice(0, 1)) world.rooms.set(room, { step: 'ended', reason: 'quit' })
    for (let steps = action === 'wait' ? visitor + 1 : 0; steps > 0; steps--) await this.#wait()
    await this.#check()
  }

  async #addLink(a: number, b: number): Promise<void> {
    if (this.links.length === 3) return
    const limits = { visitors: 1 + (a % 4), minutes: 1 + (b % 2), sessions: 1 + ((a + b) % 2) }
    const body = { ...limits, game: `game-${this.links.length}`, validMinutes: 4 + 2 * a }
    const { id, secret } = await this.#site.host.send('add-test-link', body)
    const untilMs = this.#site.world.nowMs + body.validMinutes * 60_000
    this.links.push({ id, secret, game: body.game, limits, untilMs, isRevoked: false, playedMs: new Map() })
  }

  /** Each request comes from a new page. */
  async #send(command: 'play-test' | 'end-test' | 'test-pass', { secret }: Link, visitor: number) {
    const body = JSON.stringify({ secret, tester: String(visitor % VISITORS).repeat(16) })
    return await this.#site.client().request('POST', command, body)
  }

  /** The portal dies at its first or second write, which may have arrived. */
  async #crashDuringPlay(link: Link, visitor: number, choice: number): Promise<void> {
    const { world } = this.#site
    const lost = Array.from({ length: 99 }, () => 'lost' as const)
    world.faults = [...(choice % 2 === 0 ? ['none' as const] : []), choice % 4 < 2 ? 'lost' : 'unconfirmed', ...lost]
    await this.#send('play-test', link, visitor)
    await this.#site[Symbol.asyncDispose]()
    const texts = { ...world.texts }
    await this.#site.restart()
    world.faults = []
    assert.deepEqual(world.texts, texts)
  }

  async #wait(): Promise<void> {
    await this.#check()
    const { world } = this.#site
    for (const [room, { step }] of world.rooms) {
      const { link, visitor = 0 } = this.#rooms.get(room) ?? {}
      if (step === 'ready') link?.playedMs.set(visitor, (link.playedMs.get(visitor) ?? 0) + STEP_MS)
    }
    world.nowMs += STEP_MS
  }

  async #check(): Promise<void> {
    const { world, host } = this.#site
    for (let round = 0; round < 3; round++) {
      await host.send('end-session', { person: 'nobody' })
      for (const { game: id, limits } of this.links)
        assert.ok(world.wishes.filter((wish) => wish.game === id).length <= limits.sessions, 'sessions at once')
      world.operate()
    }
    await host.send('end-session', { person: 'nobody' })
    for (const link of this.links) await this.#checkLink(link)
    const queue = (await host.view('host')).sessions.filter(({ step }) => step === 'queue')
    assert.ok(!queue.slice(1).some(({ owner }) => owner.handle === 'host'), 'a member waits behind a tester')
  }

  async #checkLink(link: Link): Promise<void> {
    const { world } = this.#site
    const wishes = world.wishes.filter((wish) => wish.game === link.game)
    if (link.isRevoked || world.nowMs >= link.untilMs) assert.deepEqual(wishes, [], 'a room of an ended link')
    for (let visitor = 0; visitor < VISITORS && wishes.some(({ room }) => !this.#rooms.has(room)); visitor++) {
      const { outcome, body } = await this.#send('test-pass', link, visitor)
      if (outcome !== 'ok') continue
      const { room } = JSON.parse(body) as { room: string }
      assert.equal(this.#rooms.get(room)?.visitor ?? visitor, visitor, "a pass for another visitor's room")
      this.#rooms.set(room, { link, visitor })
      link.playedMs.set(visitor, link.playedMs.get(visitor) ?? 0)
    }
    const owners = wishes.map(({ room }) => this.#rooms.get(room)?.visitor ?? assert.fail('a room without a visitor'))
    assert.equal(new Set(owners).size, owners.length, 'two rooms of one visitor')
    assert.ok(wishes.every(({ home, isTester, seconds }) => home === '' && isTester && seconds > 0))
    assert.ok(link.playedMs.size <= link.limits.visitors, 'visitors')
    assert.ok(Math.max(...link.playedMs.values()) <= link.limits.minutes * 60_000, 'minutes')
  }
}

test('no link exceeds its visitors, minutes, sessions or expiry, and a revoked link ends its sessions', async () => {
  const action = fc.constantFrom(...ACTIONS, ...ACTIONS, ...RARE_ACTIONS)
  const steps = fc.array(fc.noBias(fc.tuple(action, fc.nat(7), fc.nat(VISITORS - 1))), { maxLength: 50, size: 'max' })
  const reached = { visitors: 0, minutes: 0 }
  const property = fc.property(steps, async (sequence) => {
    await using site = await Site.open()
    const model = new Model(site)
    for (const step of sequence) await model.run(step)
    for (const { playedMs, limits } of model.links) {
      reached.visitors += Number(playedMs.size === limits.visitors)
      reached.minutes += Number([...playedMs.values()].includes(limits.minutes * 60_000))
    }
  })
  await fc.assert(property, { seed: 98, numRuns: process.env['NESTRI_TEST_LONG'] === '1' ? 500 : 20 })
  assert.ok(reached.visitors >= 5 && reached.minutes >= 5, JSON.stringify(reached))
})
