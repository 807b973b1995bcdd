// SPDX-License-Identifier: Apache-2.0
// Random links, tokens, visitors, lost video, reloads, failing writes and restarts of the portal. The model keeps its own
// counts, from the rooms that are asked for and the passes that visitors get, and holds the portal's records against them.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Site } from '../../test/site.ts'
import { game } from '../../test/world.ts'

const ACTIONS = [
  'link',
  'play',
  'play',
  'play',
  'crash',
  'twice',
  'end',
  'quit',
  'wait',
  'wait',
  'wait',
  'video',
  'rate',
] as const
const RARE_ACTIONS = ['restart', 'revoke', 'member', 'token'] as const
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
  /** The one that has made it. */
  token: string | undefined
  /** Of each visitor who has got a room: how long its video reached them. */
  playedMs: Map<number, number>
}

interface Room {
  link: Link
  visitor: number
  pass: string
  video: 'yes' | 'blocked' | 'gone'
  playedMs: number
  rating?: number
}

class Model {
  readonly links: Link[] = []
  readonly #site: Site
  readonly rooms = new Map<string, Room>()
  #token: { id: string; token: string } | undefined

  constructor(site: Site) {
    this.#site = site
    site.viewers = []
    site.world.games = Array.from({ length: 9 }, (_, at) => game(`game-${at}`, { hasRestrictedPod: true }))
  }

  async run([action, linkAt, visitor]: Step): Promise<void> {
    const link = this.links[linkAt % this.links.length]
    if (action === 'link' || link === undefined) await this.#addLink(linkAt, visitor)
    else await this.#actions(link, linkAt, visitor)[action]()
    await this.#check()
  }

  #actions(link: Link, choice: number, visitor: number): Record<Exclude<Step[0], 'link'>, () => unknown> {
    const { world, host } = this.#site
    return {
      play: () => this.#send('play-test', link, visitor),
      twice: () => Promise.all([visitor, visitor, visitor + 1].map((at) => this.#send('play-test', link, at))),
      crash: () => this.#crashDuringPlay(link, visitor, choice),
      end: () => this.#send('end-test', link, visitor),
      restart: () => this.#site.restart(),
      member: () => host.attempt(visitor % 2 === 0 ? 'play' : 'end', { game: 'game-8' }),
      revoke: async () => (link.isRevoked = (await host.attempt('revoke-test-link', link)) === 'ok'),
      token: () => this.#replaceToken(),
      video: () => this.#changeVideo(choice, visitor),
      rate: () => this.#rate(choice, visitor),
      quit: () => {
        for (const room of [...world.rooms.keys()].slice(0, 1)) world.rooms.set(room, { step: 'ended', reason: 'quit' })
      },
      wait: async () => {
        for (let steps = visitor + 1; steps > 0; steps--) await this.#wait()
      },
    }
  }

  async #addLink(a: number, b: number): Promise<void> {
    if (this.links.length === 3) return
    if (this.#token === undefined) await this.#replaceToken()
    const limits = { visitors: 1 + (a % 4), minutes: 1 + (b % 2), sessions: 1 + ((a + b) % 2) }
    const body = { ...limits, game: `game-${this.links.length}`, validMinutes: 4 + 2 * a }
    const token = b % 2 === 0 ? this.#token?.token : undefined
    const maker = token === undefined ? this.#site.host : this.#site.backend(token)
    const { id, secret } = await maker.send('add-test-link', { ...body, name: 'alpha' })
    assert.equal((await maker.send('add-test-link', { ...body, name: 'alpha' })).secret, secret)
    const untilMs = this.#site.world.nowMs + body.validMinutes * 60_000
    this.links.push({ id, secret, game: body.game, limits, untilMs, isRevoked: false, token, playedMs: new Map() })
  }

  async #replaceToken(): Promise<void> {
    const old = this.#token
    if (old !== undefined) {
      await this.#site.host.send('revoke-test-token', old)
      for (const link of this.links) link.isRevoked ||= link.token === old.token
      assert.equal(await this.#site.backend(old.token).attempt('list-results', {}), 'ERR_PLAYTEST_TOKEN')
    }
    this.#token = await this.#site.host.send('add-test-token', { name: 'ci' })
  }

  #changeVideo(roomAt: number, choice: number): void {
    const { wishes } = this.#site.world
    const room = this.rooms.get(wishes[roomAt % wishes.length]?.room ?? '')
    if (room !== undefined) room.video = (['blocked', 'gone', 'blocked'] as const)[choice] ?? 'yes'
  }

  /** A visitor tries to rate any session. Only their own may take it. */
  async #rate(roomAt: number, visitor: number): Promise<void> {
    const [session, room] = [...this.rooms][roomAt % this.rooms.size] ?? []
    if (session === undefined || room === undefined) return
    const answer = { secret: room.link.secret, tester: String(visitor).repeat(16), session, feedback: '' }
    const outcome = await this.#site.client().attempt('rate-test', { ...answer, rating: visitor + 1 })
    if (outcome === 'ok') room.rating = visitor + 1
    if (room.link.isRevoked || visitor !== room.visitor) assert.notEqual(outcome, 'ok')
    else if (room.playedMs > 0) assert.equal(outcome, 'ok')
  }

  /** The relay's part. */
  #reportViewers(): void {
    this.#site.viewers = [...this.rooms]
      .filter(([name, { video }]) => video !== 'gone' && this.#site.world.rooms.has(name))
      .map(([room, { pass, video }]) => ({ room, id: pass, hasVideo: video === 'yes' }))
    this.#site.portal.relays.emit('rooms')
  }

  async #checkRecords(): Promise<void> {
    const { results } = await this.#site.host.send('list-results', {})
    for (const [session, { link, playedMs, rating }] of this.rooms) {
      const found = results.filter((result) => result.session === session)
      if (found.length === 0 && playedMs === 0) continue
      const isRunning = this.#site.world.wishes.some(({ room }) => room === session)
      assert.deepEqual(
        found.map((one) => [one.link, one.playedSeconds * 1_000, one.end === undefined, one.rating]),
        [[link.id, playedMs, isRunning, rating]],
      )
    }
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
      const known = this.rooms.get(room)
      if (step !== 'ready' || known?.video !== 'yes') continue
      known.playedMs += STEP_MS
      known.link.playedMs.set(known.visitor, (known.link.playedMs.get(known.visitor) ?? 0) + STEP_MS)
    }
    world.nowMs += STEP_MS
  }

  async #check(): Promise<void> {
    const { world, host } = this.#site
    this.#reportViewers()
    for (let round = 0; round < 3; round++) {
      await host.send('end-session', { person: 'nobody' })
      for (const { game: id, limits } of this.links)
        assert.ok(world.wishes.filter((wish) => wish.game === id).length <= limits.sessions, 'sessions at once')
      world.operate()
    }
    await host.send('end-session', { person: 'nobody' })
    for (const link of this.links) await this.#checkLink(link)
    this.#reportViewers()
    await host.send('end-session', { person: 'nobody' })
    await this.#checkRecords()
    const queue = (await host.view('host')).sessions.filter(({ step }) => step === 'queue')
    assert.ok(!queue.slice(1).some(({ owner }) => owner.handle === 'host'), 'a member waits behind a tester')
  }

  async #checkLink(link: Link): Promise<void> {
    const { world } = this.#site
    const wishes = world.wishes.filter((wish) => wish.game === link.game)
    if (link.isRevoked || world.nowMs >= link.untilMs) assert.deepEqual(wishes, [], 'a room of an ended link')
    for (let visitor = 0; visitor < VISITORS && wishes.some(({ room }) => !this.rooms.has(room)); visitor++) {
      const { outcome, body } = await this.#send('test-pass', link, visitor)
      if (outcome !== 'ok') continue
      const { room } = JSON.parse(body) as { room: string }
      assert.equal(this.rooms.get(room)?.visitor ?? visitor, visitor, "a pass for another visitor's room")
      const { pass = '' } = wishes.find((wish) => wish.room === room) ?? {}
      if (!this.rooms.has(room)) this.rooms.set(room, { link, visitor, pass, video: 'yes', playedMs: 0 })
      link.playedMs.set(visitor, link.playedMs.get(visitor) ?? 0)
    }
    const owners = wishes.map(({ room }) => this.rooms.get(room)?.visitor ?? assert.fail('a room without a visitor'))
    assert.equal(new Set(owners).size, owners.length, 'two rooms of one visitor')
    assert.ok(wishes.every(({ home, isTester, seconds }) => home === '' && isTester && seconds > 0))
    assert.ok(link.playedMs.size <= link.limits.visitors, 'visitors')
    assert.ok(Math.max(...link.playedMs.values()) <= link.limits.minutes * 60_000, 'minutes')
  }
}

test('no link exceeds its visitors, minutes, sessions or expiry, a revoked link ends its sessions, and each session has a true record', async () => {
  const action = fc.constantFrom(...ACTIONS, ...ACTIONS, ...RARE_ACTIONS, 'video', 'video', 'rate', 'rate')
  const steps = fc.array(fc.noBias(fc.tuple(action, fc.nat(7), fc.nat(VISITORS - 1))), { maxLength: 50, size: 'max' })
  const reached = { visitors: 0, minutes: 0, absence: 0, ratings: 0, tokens: 0 }
  const property = fc.property(steps, async (sequence) => {
    await using site = await Site.open()
    const model = new Model(site)
    for (const step of sequence) await model.run(step)
    for (const { video, rating } of model.rooms.values()) {
      reached.absence += Number(video !== 'yes')
      reached.ratings += Number(rating !== undefined)
    }
    for (const { playedMs, limits, token } of model.links) {
      reached.tokens += Number(token !== undefined)
      reached.visitors += Number(playedMs.size === limits.visitors)
      reached.minutes += Number([...playedMs.values()].includes(limits.minutes * 60_000))
    }
  })
  await fc.assert(property, { seed: 98, numRuns: process.env['NESTRI_TEST_LONG'] === '1' ? 500 : 20 })
  assert.ok(
    Object.values(reached).every((count) => count >= 5),
    JSON.stringify(reached),
  )
})
