// SPDX-License-Identifier: Apache-2.0
// A model of Ada's group. It drives a portal by its routes, keeps its own list of who belongs, and after each step tries
// every secret and code that was ever given out.

import assert from 'node:assert/strict'
import type { Client, Site } from './site.ts'
import { game } from './world.ts'

/** Repeats make an action more likely. */
export const GROUP_ACTIONS = [
  'code',
  'scan',
  'scan',
  'scan',
  'own',
  'link',
  'friend',
  'remove',
  'change',
  'change',
  'change',
  'settle',
  'settle',
  'settle',
  'settle',
  'sandbox',
  'hide',
  'removeTv',
  'restart',
] as const
export type GroupStep = [action: (typeof GROUP_ACTIONS)[number], n: number]

interface Member {
  kind: 'phone' | 'own' | 'link' | 'friend'
  id: string
  secret: string
  hasFollowed?: boolean
}

interface Claims {
  room: string
  inputOnly?: boolean
  owner?: boolean
  player?: number
}

const GAME_IDS = ['a', 'b', 'c']

export class GroupModel {
  readonly #site: Site
  readonly #ada: Client
  readonly #bo: Client
  readonly #everybody: Member[] = []
  readonly #codes: string[] = []
  readonly #unsandboxed = new Set(['c'])
  readonly #hidden = new Set<string>()
  #tv: Client
  /** In the order of their numbers. */
  #members: Member[] = []
  #code: string | undefined
  #game = 'a'
  #isQueued = false
  #addresses = 0

  constructor(site: Site, { ada, bo, tv }: Record<'ada' | 'bo' | 'tv', Client>) {
    this.#site = site
    this.#ada = ada
    this.#bo = bo
    this.#tv = tv
  }

  /** Ada plays on a TV, and Bo is her friend. */
  static async open(site: Site): Promise<GroupModel> {
    const [ada, bo] = [await site.invite('Ada'), await site.invite('Bo')]
    const model = new GroupModel(site, { ada, bo, tv: await site.client().signInByCode(ada) })
    await site.host.send('edit-person', { person: 'ada', groups: ['adults'] })
    model.#listGames()
    await ada.send('play', { game: 'a' })
    await model.run(['settle', 0])
    return model
  }

  async run([action, n]: GroupStep): Promise<void> {
    const id = GAME_IDS[n % GAME_IDS.length] ?? ''
    const actions: Record<GroupStep[0], () => unknown> = {
      code: async () => await this.#newCode(),
      scan: async () => {
        const code = this.#code ?? (await this.#newCode())
        await this.#add('phone', await this.#stranger().send('join-phone', { code }))
      },
      own: async () => this.#has('own') || (await this.#add('own', await this.#ada.send('use-as-gamepad', {}))),
      link: async () => await this.#add('link', await this.#ada.send('guest-link', { role: 'player' })),
      friend: async () => await this.#admitFriend(),
      remove: async () => {
        const member = this.#members[n % this.#members.length]
        await this.#tv.send('remove-visitor', { id: member?.id ?? '' })
        this.#drop((one) => one === member)
      },
      change: async () => await this.#change(id, n % 5 > 0),
      settle: async () => await this.#settle(),
      sandbox: () => this.#unsandboxed.delete(id) || this.#unsandboxed.add(id),
      hide: () => this.#hidden.delete(id) || this.#hidden.add(id),
      removeTv: async () => {
        await this.#ada.send('remove-device', { id: (await this.#tv.view('state')).me.device })
        this.#tv = await this.#stranger().signInByCode(this.#ada)
        this.#drop(({ kind }) => kind === 'phone')
        this.#code = undefined
      },
      restart: async () => await this.#site.restart(),
    }
    if (this.#isQueued && ['code', 'scan', 'link', 'friend'].includes(action)) await this.#settle()
    this.#site.world.nowMs += 3_000
    await actions[action]()
    this.#listGames()
    await this.#tick()
    if (this.#unsandboxed.has(this.#game))
      this.#drop(({ kind, hasFollowed }) => kind === 'phone' && hasFollowed === true)
    if (this.#hidden.has(this.#game)) this.#drop(({ kind }) => kind === 'friend')
    await this.#checkSecrets()
    await this.#checkPasses()
  }

  /** Each has an address of its own, so that no rate hides a result. */
  #stranger(): Client {
    return this.#site.client(`2001:db8:${(this.#addresses++).toString(16)}::1`)
  }

  #listGames(): void {
    this.#site.world.games = GAME_IDS.map((id) =>
      game(id, {
        seats: 16,
        hasRestrictedPod: !this.#unsandboxed.has(id),
        groups: this.#hidden.has(id) ? ['adults'] : [],
      }),
    )
  }

  #has(kind: Member['kind']): boolean {
    return this.#members.some((one) => one.kind === kind)
  }

  #drop(isDropped: (member: Member) => boolean): void {
    if (this.#members.filter(isDropped).some(({ kind }) => kind === 'phone' || kind === 'own')) this.#code = undefined
    this.#members = this.#members.filter((one) => !isDropped(one))
  }

  async #add(kind: Member['kind'], { secret }: { secret: string }): Promise<string> {
    const id = (await this.#tv.view('state')).session?.visitors.at(-1)?.id ?? ''
    const member = { kind, id, secret }
    this.#members.push(member)
    this.#everybody.push(member)
    return id
  }

  async #newCode(): Promise<string> {
    this.#code = (await this.#tv.send('phone-code', {})).code
    this.#codes.push(this.#code)
    return this.#code
  }

  async #admitFriend(): Promise<void> {
    if (this.#has('friend') || (await this.#bo.attempt('ask', { owner: 'ada' })) !== 'ok') return
    await this.#tv.send('answer', { id: await this.#add('friend', { secret: '' }), yes: true })
  }

  /** The next session waits in the queue until the last room is gone. */
  async #change(id: string, keepGroup: boolean): Promise<void> {
    const outcome = await this.#tv.attempt('play', { game: id, replace: true, keepGroup })
    if (outcome === 'ERR_TOO_OFTEN' || id === this.#game) return
    this.#drop(({ kind }) => !keepGroup || kind === 'link')
    for (const member of this.#members) member.hasFollowed = true
    this.#game = id
    this.#code = undefined
    this.#isQueued = true
  }

  async #settle(): Promise<void> {
    for (const _step of ['the last room goes', 'the next is ready']) {
      this.#site.world.operate()
      await this.#tick()
    }
    this.#isQueued = false
  }

  /** Any command lets the portal decide. */
  async #tick(): Promise<void> {
    await this.#site.host.send('dismiss', {})
  }

  async #checkSecrets(): Promise<void> {
    const { session } = await this.#tv.view('state')
    assert.equal(session?.step, this.#isQueued ? 'queue' : 'ready')
    assert.deepEqual(
      session.visitors.map(({ id }) => id),
      this.#members.map(({ id }) => id),
    )
    for (const { secret, kind } of this.#everybody.filter((one) => !this.#members.includes(one)))
      assert.equal(await this.#stranger().attempt('guest-pass', { secret }), 'ERR_GUEST_LINK', `a former ${kind}`)
    for (const code of this.#codes.filter((one) => one !== this.#code))
      assert.equal(await this.#stranger().attempt('join-phone', { code }), 'ERR_PHONE_CODE')
    if (!this.#has('friend')) assert.equal(await this.#bo.attempt('pass', { owner: 'ada' }), 'ERR_NO_SESSION')
  }

  async #checkPasses(): Promise<void> {
    let lastPlayer = 0
    for (const { kind, secret, hasFollowed } of this.#members) {
      const pass =
        kind === 'friend' ? this.#bo.send('pass', { owner: 'ada' }) : this.#stranger().send('guest-pass', { secret })
      if (this.#isQueued) {
        await assert.rejects(pass, { code: 'ERR_NO_SESSION' })
        continue
      }
      const { room, owner, inputOnly = false, player = 0 } = JSON.parse((await pass).token) as Claims
      assert.deepEqual(
        [room, owner, inputOnly],
        [this.#site.world.wishes[0]?.room, undefined, kind === 'phone' || kind === 'own'],
      )
      if (hasFollowed) assert.ok(player > lastPlayer, 'the group has changed its order')
      lastPlayer = player
    }
  }
}
