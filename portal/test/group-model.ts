// SPDX-License-Identifier: Apache-2.0
// A model of Ada's group. It drives a portal by its routes, keeps its own list of who belongs, and after each step tries
// every secret and code that was ever given out.

import assert from 'node:assert/strict'
import type { Departure } from '@nestri/protocol/library'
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
  'ask',
  'invite',
  'knock',
  'knock',
  'answer',
  'answer',
  'party',
  'away',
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
  kind: 'phone' | 'own' | 'link' | 'friend' | 'guest'
  id: string
  secret: string
  hasFollowed?: boolean
  isAsking?: boolean
  wasExcluded?: boolean
  /** What they are told about the end of their visit. */
  departure?: Departure | undefined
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
  /** Those whom the present game keeps out. */
  #excluded: Member[] = []
  /** Every party link so far. Only `#party` is valid. */
  readonly #parties: string[] = []
  #party: string | undefined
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
      ask: async () => await this.#ask(),
      invite: async () => await this.#inviteFriend(),
      knock: async () => await this.#knock(),
      answer: async () => await this.#answer(n % 4 > 0),
      party: async () => await (n % 2 === 0 ? this.#newParty() : this.#revokeParty()),
      away: async () => await this.#stayAway(),
      remove: async () => {
        const group = [...this.#members, ...this.#excluded]
        const member = group[n % group.length]
        await this.#tv.send('remove-visitor', { id: member?.id ?? '' })
        this.#drop((one) => one === member, 'dismissed')
        if (member?.kind === 'friend') assert.equal((await this.#bo.view('state')).departure?.reason, 'dismissed')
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
    if (this.#isQueued && ['code', 'scan', 'link', 'friend', 'ask', 'invite', 'away'].includes(action))
      await this.#settle()
    this.#site.world.nowMs += 3_000
    await actions[action]()
    this.#listGames()
    await this.#tick()
    this.#exclude()
    await this.#checkSecrets()
    await this.#checkPasses()
    await this.#checkOutsiders()
  }

  #exclude(): void {
    const [isOpen, isHidden] = [this.#unsandboxed.has(this.#game), this.#hidden.has(this.#game)]
    const keptOut = this.#members.filter(
      ({ kind, hasFollowed, isAsking }) =>
        (kind === 'phone' && hasFollowed && isOpen) ||
        (kind === 'friend' && isHidden) ||
        (kind === 'guest' && !isAsking && (isOpen || isHidden)),
    )
    this.#drop((one) => keptOut.includes(one))
    this.#excluded.push(...keptOut.map((one) => Object.assign(one, { wasExcluded: true })))
  }

  async #newParty(): Promise<string> {
    this.#party = (await this.#ada.send('party-link', {})).secret
    this.#parties.push(this.#party)
    this.#drop(({ kind }) => kind === 'guest')
    return this.#party
  }

  async #revokeParty(): Promise<void> {
    await this.#tv.send('revoke-party-link', {})
    this.#party = undefined
    this.#drop(({ kind }) => kind === 'guest')
  }

  async #knock(): Promise<void> {
    if (this.#members.filter(({ kind, isAsking }) => kind === 'guest' && isAsking).length === 8) return
    const secret = this.#party ?? (await this.#newParty())
    await this.#add('guest', await this.#stranger().send('join-party', { secret, name: 'Kim' }), true)
  }

  async #answer(yes: boolean): Promise<void> {
    const asker = [...this.#members, ...this.#excluded].find(({ isAsking }) => isAsking)
    if (asker === undefined) return
    await this.#tv.send('answer', { id: asker.id, yes })
    asker.isAsking = false
    if (yes) return
    this.#drop((one) => one === asker, 'declined')
    if (asker.kind === 'friend') assert.equal((await this.#bo.view('state')).friends[0]?.request, 'declined')
  }

  /** Ada has no page open for two and a half minutes. */
  async #stayAway(): Promise<void> {
    // The portal learns a moment later that the last page has closed.
    for (const seconds of [0, 0, 75, 75]) {
      this.#site.world.nowMs += seconds * 1_000
      await this.#tick()
    }
    if (this.#party !== undefined) {
      assert.deepEqual(await this.#stranger().send('read-party', { secret: this.#party }), {})
      assert.equal(
        await this.#stranger().attempt('join-party', { secret: this.#party, name: 'Kim' }),
        'ERR_LIBRARY_STATE',
      )
    }
    this.#drop(({ kind }) => kind === 'guest', 'idle')
    await this.#site.restart()
  }

  async #inviteFriend(): Promise<void> {
    if (this.#has('friend')) return
    const outcome = await this.#tv.attempt('invite-friend', { person: 'bo' })
    assert.equal(outcome, this.#hidden.has(this.#game) ? 'ERR_LIBRARY_STATE' : 'ok')
    if (outcome !== 'ok') return
    this.#excluded = this.#excluded.filter(({ kind }) => kind !== 'friend')
    await this.#add('friend', { secret: '' })
  }

  /** Whoever asks or is kept out gets neither a pass nor the game's name. */
  async #checkOutsiders(): Promise<void> {
    for (const { kind, secret, isAsking } of [...this.#excluded, ...this.#members.filter((one) => one.isAsking)]) {
      if (kind === 'friend') {
        assert.equal(await this.#bo.attempt('pass', { owner: 'ada' }), 'ERR_NO_SESSION')
        const { friends } = await this.#bo.view('state')
        const friend = { handle: 'ada', name: 'Ada', ...(isAsking && { request: 'asked' }) }
        if (this.#hidden.has(this.#game)) assert.deepEqual(friends, [{ ...friend, isExcluded: true }])
        else if (this.#has('friend')) assert.deepEqual(friends, [friend])
        continue
      }
      assert.equal(await this.#stranger().attempt('guest-pass', { secret }), 'ERR_NO_SESSION')
      const { title, sessionId, ending } = await this.#stranger().send('read-guest', { secret })
      assert.deepEqual([title, sessionId, ending], ['', '', undefined])
    }
    for (const secret of this.#parties.filter((one) => one !== this.#party))
      assert.equal(await this.#stranger().attempt('join-party', { secret, name: 'Kim' }), 'ERR_PARTY_LINK')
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

  #drop(isDropped: (member: Member) => boolean, departure?: Departure): void {
    for (const member of [...this.#members, ...this.#excluded].filter(isDropped)) member.departure = departure
    if ([...this.#members, ...this.#excluded].filter(isDropped).some(({ kind }) => kind === 'phone' || kind === 'own'))
      this.#code = undefined
    this.#members = this.#members.filter((one) => !isDropped(one))
    this.#excluded = this.#excluded.filter((one) => !isDropped(one))
  }

  async #add(kind: Member['kind'], { secret }: { secret: string }, isAsking = false): Promise<Member> {
    const { visitors = [] } = (await this.#tv.view('state')).session ?? {}
    // A friend who was refused before is still in their former place.
    const at = kind === 'friend' ? visitors.findIndex(({ handle }) => handle === 'bo') : visitors.length - 1
    const member = { kind, id: visitors[at]?.id ?? '', secret, isAsking }
    this.#members.splice(at, 0, member)
    this.#everybody.push(member)
    return member
  }

  async #newCode(): Promise<string> {
    this.#code = (await this.#tv.send('phone-code', {})).code
    this.#codes.push(this.#code)
    return this.#code
  }

  async #ask(): Promise<Member | undefined> {
    if (this.#has('friend') || (await this.#bo.attempt('ask', { owner: 'ada' })) !== 'ok') return undefined
    this.#excluded = this.#excluded.filter(({ kind }) => kind !== 'friend')
    return await this.#add('friend', { secret: '' }, true)
  }

  async #admitFriend(): Promise<void> {
    const friend = await this.#ask()
    if (friend === undefined) return
    await this.#tv.send('answer', { id: friend.id, yes: true })
    friend.isAsking = false
  }

  /** The next session waits in the queue until the last room is gone. */
  async #change(id: string, keepGroup: boolean): Promise<void> {
    const outcome = await this.#tv.attempt('play', { game: id, replace: true, keepGroup })
    if (outcome === 'ERR_TOO_OFTEN' || id === this.#game) return
    this.#drop(({ kind, isAsking }) => !isAsking && (!keepGroup || kind === 'link'), 'left-behind')
    this.#members.push(...this.#excluded.splice(0))
    this.#members.sort((a, b) => Number(a.isAsking) - Number(b.isAsking))
    for (const member of this.#members) member.hasFollowed = !member.isAsking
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
    const group = [...this.#members, ...this.#excluded]
    assert.deepEqual(
      [...session.visitors, ...(session.excluded ?? [])].flatMap(({ id, asks }) => (asks ? id : [])),
      group.flatMap(({ id, isAsking }) => (isAsking ? id : [])),
      'the owner sees every open request',
    )
    for (const { secret, kind, departure } of this.#everybody.filter((one) => !group.includes(one))) {
      assert.equal(await this.#stranger().attempt('guest-pass', { secret }), 'ERR_GUEST_LINK', `a former ${kind}`)
      if (kind === 'friend' || departure === undefined) continue
      const view = await this.#stranger().send('read-guest', { secret, explains: true })
      assert.deepEqual([view.departure, view.title, view.sessionId], [departure, '', ''])
    }
    for (const code of this.#codes.filter((one) => one !== this.#code))
      assert.equal(await this.#stranger().attempt('join-phone', { code }), 'ERR_PHONE_CODE')
    if (!this.#has('friend')) assert.equal(await this.#bo.attempt('pass', { owner: 'ada' }), 'ERR_NO_SESSION')
  }

  async #checkPasses(): Promise<void> {
    const numbers = new Set<number>()
    let lastPlayer = 0
    for (const { kind, secret, hasFollowed, wasExcluded } of this.#members.filter(({ isAsking }) => !isAsking)) {
      const pass =
        kind === 'friend' ? this.#bo.send('pass', { owner: 'ada' }) : this.#stranger().send('guest-pass', { secret })
      if (this.#isQueued) {
        await assert.rejects(pass, { code: 'ERR_NO_SESSION' })
        if (kind === 'guest') assert.ok((await this.#stranger().send('read-guest', { secret })).isWaiting)
        continue
      }
      const { room, owner, inputOnly = false, player = 0 } = JSON.parse((await pass).token) as Claims
      assert.deepEqual(
        [room, owner, inputOnly],
        [this.#site.world.wishes[0]?.room, undefined, kind === 'phone' || kind === 'own'],
      )
      if (hasFollowed) assert.ok(player > 0 && !numbers.has(player), 'two of the group have one number')
      numbers.add(player)
      if (wasExcluded) continue
      if (hasFollowed) assert.ok(player > lastPlayer, 'the group has changed its order')
      lastPlayer = player
    }
  }
}
