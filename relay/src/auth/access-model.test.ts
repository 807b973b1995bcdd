// SPDX-License-Identifier: Apache-2.0
// Random sequences of joins, invitations, revocations, removals and restarts against the real admission code of one or two
// relays. A plain model says which links are valid. fast-check prints the seed and the shortest sequence that fails.

import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { mock, test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { INGEST_VERSION, MAX_LINK_DEPTH, SIGNALING_VERSION, TOKEN_SKEW_SECONDS } from '@nestri/protocol'
import type { Role } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { inSeconds, inviteClaims, makeKeys, runnerClaims, type TestKeys } from '@nestri/testing'
import * as fc from 'fast-check'
import { SimulatedNetwork } from '../../test/mesh/network.ts'
import { SeededRandom } from '../../test/mesh/random.ts'
import { VirtualTime } from '../../test/mesh/virtual-time.ts'
import { InProcessRelay } from '../../test/support/in-process-relay.ts'
import type { RunnerSocket, ViewerSocket } from '../../test/support/in-process-relay.ts'
import { aFolder } from '../../test/support/mesh-node.ts'
import { withOperator } from './access-record.ts'
import { KeyFolder } from './key-folder.ts'

const room = 'demo'
const HELLO = { type: 'hello', version: SIGNALING_VERSION, room } as const
/** Longer than the clock difference that relays forgive, so that a link is clearly valid or clearly expired. */
const STEP_SECONDS = 100 * TOKEN_SKEW_SECONDS
const DAY_SECONDS = 86_400

interface Link {
  token: string
  role: Role
  generation: number
  exp: number
  /** The links that it was minted from, and itself. */
  chain: Link[]
  isRemoved: boolean
}

interface Visit {
  id: string
  link: Link
  relay: InProcessRelay
  socket: ViewerSocket
  resume: string
  resumeExp: number
}

/** How often each outcome was seen, to show that the sequences reach them all. */
const seen = new Set<string>()
const pick = <T>(items: readonly T[], n: number): T | undefined => items[n % items.length]

class World implements AsyncDisposable {
  readonly #keys: { signer: TestKeys; folder: KeyFolder }
  readonly #network = new SimulatedNetwork(new VirtualTime(), new SeededRandom(1), [1, 100])
  readonly #relays: InProcessRelay[] = []
  readonly #folders: string[] = []
  readonly #links: Link[] = []
  readonly #visits: Visit[] = []
  readonly #runners: { token: string; epoch: number; generation: number; socket?: RunnerSocket }[] = []
  #generation = 0
  /** The lowest epoch whose session has not ended. */
  #epoch = 1

  constructor(signer: TestKeys, folder: KeyFolder) {
    this.#keys = { signer, folder }
  }

  async start(relays: number): Promise<void> {
    for (let i = 0; i < relays; i++) await this.#startRelay(i, true)
    this.#update(0)
    await this.issue(0, 0)
    await this.join(0, 0)
  }

  /** The host sends a link, which is valid for some steps of time. */
  async issue(role: number, steps: number): Promise<void> {
    const exp = inSeconds(((steps % 4) + 0.5) * STEP_SECONDS)
    const claims = { generation: this.#generation, exp, jti: String(this.#links.length) }
    const invite = inviteClaims(room, role % 3 === 2 ? 'spectator' : 'player', claims)
    this.#addLink({ ...invite, token: await this.#keys.signer.sign(invite) }, [])
  }

  async join(n: number, at: number): Promise<void> {
    const link = pick(this.#links.toReversed(), n) as Link
    await this.#enter({ token: link.token }, link, link.exp, at)
  }

  async resume(n: number, at: number): Promise<void> {
    const visit = pick(this.#visits.toReversed(), n)
    // The old connection stays open, as that of a viewer who tries to keep two.
    if (visit !== undefined) await this.#enter({ resume: visit.resume }, visit.link, visit.resumeExp, at)
  }

  async invite(n: number, role: number): Promise<void> {
    const visit = pick(this.#connected, n)
    if (visit === undefined) return
    const { link } = visit
    // A seat change also sends tokens, possibly signed before the clock moved. Requests run in order, so this one flushes them.
    await visit.socket.ask({ type: 'list-viewers' }, 'viewers')
    const tokens = await visit.socket.ask({ type: 'new-links' }, 'resume-token')
    assert.equal(tokens.type, 'resume-token')
    const plays = role % 2 === 0
    const token = plays ? tokens.playAlong : tokens.guest
    const mayInvite = link.role === 'player' && link.exp > inSeconds(0) && link.chain.length < MAX_LINK_DEPTH
    assert.equal(token !== undefined, mayInvite, 'only players with a link that has not expired invite')
    if (token === undefined) return
    const exp = Math.min(link.exp, inSeconds(DAY_SECONDS))
    this.#addLink({ token, role: plays ? 'player' : 'spectator', generation: link.generation, exp }, link.chain)
    await this.join(0, n)
  }

  async revoke(at: number): Promise<void> {
    this.#generation++
    this.#update(at)
    await this.check()
    await this.issue(0, at)
    await this.join(0, at)
  }

  async remove(n: number, other: number): Promise<void> {
    const player = pick(this.#connected, n)
    const target = pick(
      this.#connected.filter((one) => one !== player && one.relay === player?.relay),
      other,
    )
    if (player === undefined || target === undefined) return
    const may = player.relay.registry.here(room).seatOf(player.id) === 0 && !player.link.chain.includes(target.link)
    const answer = await player.socket.ask({ type: 'remove-viewer', viewer: target.id }, 'viewers')
    seen.add(answer.type === 'error' ? answer.code : 'removed')
    assert.equal(answer.type === 'viewers', may, 'only the first seat removes, and never its own link')
    target.link.isRemoved = may
  }

  async suspend(at: number): Promise<void> {
    this.#epoch++
    this.#update(at)
  }

  async wake(n: number): Promise<void> {
    const visit = pick(this.#connected, n)
    const here = visit?.relay.registry.here(room)
    if (visit === undefined || here === undefined || here.runner !== undefined) return
    here.waitStatus.clear()
    visit.relay.registry.setWaitStatus(room, { state: 'asleep', generation: 0 })
    await visit.socket.ask({ type: 'wake' }, 'room-state')
    const may = visit.link.role === 'player' && visit.link.exp > inSeconds(0)
    seen.add(may ? 'woken' : 'not woken')
    assert.equal(here.waitStatus.forOperator.wake, may, 'only players with a link that has not expired wake the room')
    if (!may) return
    const session = { epoch: this.#epoch, generation: this.#generation }
    this.#runners.push({
      ...session,
      token: await this.#keys.signer.sign(runnerClaims(room, { ...session, seats: 2 })),
    })
    await this.publish(0, this.#relays.indexOf(visit.relay))
  }

  /** A runner announces, or somebody with a copy of its token. */
  async publish(n: number, at: number): Promise<void> {
    const runner = pick(this.#runners.toReversed(), n)
    if (runner === undefined) return
    const { epoch, token, generation } = runner
    runner.socket = this.#relay(at).runner()
    const bitrate = { minKbps: 1, startKbps: 1, maxKbps: 1 }
    const announce = { type: 'announce', version: INGEST_VERSION, room, epoch, token, bitrate, encoder: null } as const
    const answer = await runner.socket.ask(announce, 'admitted')
    seen.add(`runner ${answer.type === 'error' ? answer.code : 'admitted'}`)
    assert.equal(answer.type === 'admitted', epoch === this.#epoch && generation === this.#generation)
  }

  async expire(): Promise<void> {
    mock.timers.tick(STEP_SECONDS * 1_000)
  }

  /** No operator repeats anything afterwards. A relay that has another one beside it may lose its disk. */
  async restart(at: number, disk: number): Promise<void> {
    const index = at % this.#relays.length
    await this.#relay(index)[Symbol.asyncDispose]()
    this.#network.crash(String(index))
    await this.#startRelay(index, this.#relays.length > 1 && disk % 2 === 0)
  }

  /** Lets two seconds of the mesh's time pass, and checks who is still connected or seated. */
  async check(): Promise<void> {
    for (let ms = 0; ms < 2_000; ms += 200) {
      await setImmediate()
      await this.#network.time.pass(200)
    }
    for (const { id, link, socket, relay } of this.#visits) {
      const refusal = socket.received.findLast((message) => message.type === 'error' && message.final)
      if (!this.#isRefused(link)) {
        assert.doesNotMatch(JSON.stringify(refusal ?? ''), /ERR_TOKEN/, 'a viewer with a valid link was disconnected')
        continue
      }
      assert.ok(!socket.isOpen, 'a revoked or removed viewer is still connected')
      const seat = relay.registry.rooms[0]?.seats.find(({ holder }) => holder === id)
      assert.notEqual(seat?.connected, true, 'a revoked or removed viewer still sends input')
    }
    for (const { epoch, socket } of this.#runners) {
      assert.ok(epoch === this.#epoch || socket?.isOpen !== true, 'the runner of an ended session is still connected')
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const relay of this.#relays) await relay[Symbol.asyncDispose]()
    for (const folder of this.#folders) await rm(folder, { recursive: true, force: true })
  }

  /** Visits that are connected and were not superseded. */
  get #connected(): Visit[] {
    const newest = new Map(this.#visits.map((visit) => [`${this.#relays.indexOf(visit.relay)} ${visit.id}`, visit]))
    return [...newest.values()].filter(({ socket }) => socket.isOpen)
  }

  #isRefused({ generation, chain }: Link): boolean {
    return generation < this.#generation || chain.some(({ isRemoved }) => isRemoved)
  }

  #relay(at: number): InProcessRelay {
    return pick(this.#relays, at) as InProcessRelay
  }

  #addLink({ token, role, generation, exp }: Omit<Link, 'chain' | 'isRemoved'>, parents: Link[]): void {
    const link: Link = { token, role, generation, exp, chain: [...parents], isRemoved: false }
    link.chain.push(link)
    this.#links.push(link)
  }

  async #enter(tokens: { token: string } | { resume: string }, link: Link, exp: number, at: number): Promise<void> {
    const relay = this.#relay(at)
    const socket = relay.viewer()
    const answer = await socket.ask({ ...HELLO, ...tokens }, 'welcome')
    seen.add(`${Object.keys(tokens).join()} ${answer.type === 'error' ? answer.code : 'admitted'}`)
    assert.equal(answer.type === 'welcome', !this.#isRefused(link) && exp > inSeconds(0), JSON.stringify(answer))
    if (answer.type !== 'welcome') return
    const resumeExp = Math.min(link.exp, inSeconds(600))
    this.#visits.push({ id: answer.viewer, link, relay, socket, resume: answer.resume, resumeExp })
  }

  /** The operator reaches only one relay. */
  #update(at: number): void {
    const access = { room, uid: 'uid-demo', generation: this.#generation, epoch: this.#epoch, removedLinks: [] }
    this.#relay(at).registry.access.update(room, (record) => withOperator(record, access, inSeconds(0)))
  }

  async #startRelay(index: number, hasNewDisk: boolean): Promise<void> {
    if (hasNewDisk) this.#folders[index] = await mkdtemp(join(this.#keys.signer.folder, 'persist-'))
    const host = this.#network.join(String(index))
    this.#relays[index] = await InProcessRelay.start(this.#keys.folder, this.#folders[index] ?? '', host)
  }
}

const STEPS = [
  'issue',
  'join',
  'join',
  'resume',
  'resume',
  'invite',
  'invite',
  'invite',
  'revoke',
  'remove',
  'remove',
  'remove',
  'suspend',
  'wake',
  'publish',
  'expire',
  'restart',
] as const
const steps = fc.array(fc.tuple(fc.constantFrom(...STEPS), fc.nat(5), fc.nat(5)), { maxLength: 40, size: 'max' })

test('a revoked, removed or expired link is never admitted, and its viewers are gone within 2 s', async (t) => {
  await using folder = await aFolder()
  const signer = await makeKeys(folder.path)
  using keys = await KeyFolder.open(folder.path, createLogger('test', 'silent'))
  mock.timers.enable({ apis: ['Date'], now: Date.UTC(2030, 0) })
  t.after(() => mock.timers.reset())
  const holds = fc.property(fc.constantFrom(1, 2), steps, async (relays, sequence) => {
    await using world = new World(signer, keys)
    await world.start(relays)
    await world.check()
    for (const [step, a, b] of sequence) {
      await world[step](a, b)
      await world.check()
    }
  })
  const isLong = process.env['NESTRI_TEST_LONG'] === '1'
  await fc.assert(holds, isLong ? { numRuns: 3_000 } : { numRuns: 60, seed: 33 })
  const refusals = ['EXPIRED', 'GENERATION', 'REMOVED'].flatMap((code) => [
    `token ERR_TOKEN_${code}`,
    `resume ERR_TOKEN_${code}`,
  ])
  const runners = ['admitted', 'ERR_ROOM_TAKEN', 'ERR_TOKEN_GENERATION'].map((outcome) => `runner ${outcome}`)
  const others = ['resume admitted', 'removed', 'ERR_SEAT', 'ERR_REMOVE', 'woken', 'not woken']
  assert.deepEqual(
    [...refusals, ...runners, ...others].filter((outcome) => !seen.has(outcome)),
    [],
  )
})
