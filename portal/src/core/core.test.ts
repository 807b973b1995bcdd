// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { World } from '../../test/world.ts'
import { addDevice, callerOf, type Caller } from './devices.ts'
import type { Session } from './documents.ts'
import { DAY_MS } from './facts.ts'
import {
  addPerson,
  editPerson,
  homeOf,
  invite,
  invitedPerson,
  personOf,
  providerHandle,
  removePerson,
} from './people.ts'
import { signInVouched } from './provider-accounts.ts'
import { libraryState } from './views.ts'
import { admittedIds, devicePassId, join, setOpen } from './visitors.ts'

const DEVICE = { hash: 'h'.repeat(43), name: 'Chrome on Windows', by: 'invite', usedAt: 0 } as const
const as = (world: World, handle: string): Caller => ({
  person: personOf(world.state.accounts, handle),
  device: DEVICE,
})
const viewOf = (world: World, handle: string) => libraryState(world.state, as(world, handle), world.library.facts())

test('handles and homes keep their names, because saved games are found by them', async () => {
  const { state } = await World.with('Zoë Ünal', 'zoe--unal', '李雷', 'A very long name - of a person')
  assert.deepEqual(
    state.accounts.people.map(({ handle }) => handle),
    ['host', 'zoe-unal', 'zoe-unal-2', 'p3a47328a', 'a-very-long-name-o'],
  )
  assert.equal(providerHandle('https://id.example.org', '42'), 'id-0c3fcb6d2b673c48c481')
  assert.equal(homeOf({ handle: 'ada' }, { home: { of: 'person', name: 'steam' } }), 'ada--steam')
})

test('accounts of version 1 open whole', async () => {
  const world = new World()
  world.texts.people = readFileSync(new URL('../../test/people-v1.json', import.meta.url), 'utf8')
  await world.tick()
  assert.deepEqual(world.state.accounts, JSON.parse(world.texts.people))
  assert.equal(callerOf(world.state.accounts, 'token', world.nowMs)?.person.handle, 'ada')
})

test('damaged, empty or newer accounts are refused and never written', async () => {
  const good = (await World.with('ada')).texts.people ?? ''
  for (const text of [
    '',
    'null',
    '{}',
    good.slice(0, -1),
    good.replace('"ada"', '"host"'),
    good.replace('"version":1', '"version":2'),
  ]) {
    const world = new World()
    world.texts.people = text
    await assert.rejects(world.press('ada'), { code: 'ERR_PORTAL_DOCUMENT' })
    assert.deepEqual(world.texts, { people: text })
  }
})

test('500 people with 10 devices each fit into a Secret, and an eleventh device is refused', async () => {
  const { library, texts } = await World.with(...Array.from({ length: 499 }, (_, i) => `Somebody number ${i}`))
  await library.update(({ accounts }, facts) => {
    for (const person of accounts.people)
      for (let i = 0; i < 11; i++) addDevice(person, { ...DEVICE, until: facts.nowMs + 1 }, facts)
  })
  assert.ok((texts.people?.length ?? Infinity) < 850_000)
  await assert.rejects(
    library.update(({ accounts }, facts) => addDevice(personOf(accounts, 'host'), { name: 'TV', by: 'code' }, facts)),
    /limit of 10 devices/,
  )
})

test('people are limited by bytes, and a full library still signs its people in', async () => {
  const { library } = await World.with()
  const fill = async (): Promise<void> => {
    for (;;)
      await library.update(({ accounts }) => {
        for (let i = 0; i < 200; i++)
          addPerson(accounts, {
            handle: `p${accounts.people.length}`,
            name: 'x'.repeat(32),
            role: 'player',
            groups: [],
          })
      })
  }
  await assert.rejects(fill, /limit of 0.9 MB for people/)
  assert.ok(library.state.accounts.people.length > 5_000)
  await library.update(({ accounts }, facts) => {
    for (const person of accounts.people.slice(0, 500)) addDevice(person, DEVICE, facts)
  })
})

test('an invite lasts 7 days and an unused device 90, and the last host stays', async () => {
  const { library, nowMs } = await World.with()
  const [{ secret }, token] = await library.update(
    ({ accounts }, facts) =>
      [invite(personOf(accounts, 'host'), facts), addDevice(personOf(accounts, 'host'), DEVICE, facts)] as const,
  )
  const stored = library.state.accounts
  assert.equal(invitedPerson(stored, secret, nowMs + 7 * DAY_MS - 1).handle, 'host')
  assert.throws(() => invitedPerson(stored, secret, nowMs + 7 * DAY_MS), { code: 'ERR_INVITE' })
  assert.deepEqual(
    [89, 90].map((days) => callerOf(stored, token, nowMs + days * DAY_MS)?.person.handle),
    ['host', undefined],
  )
  await assert.rejects(
    library.update(({ accounts }) => editPerson(accounts, { person: 'host', role: 'player' })),
    /at least one host/,
  )
})

test("minutes count from Ready, survive a restart, and begin anew at the host's midnight", async () => {
  const world = await World.with('ada')
  await world.library.update(
    ({ accounts }) => void Object.assign(accounts.limits, { minutesPerDay: 30, timeZone: 'Asia/Kolkata' }),
  )
  world.nowMs = Date.parse('2027-01-05T23:39:00+05:30')
  await world.press('ada')
  await world.tick(60)
  await world.settle()
  await world.run(630)
  world.restart()
  await world.settle()
  assert.deepEqual([viewOf(world, 'ada').me.minutesLeftToday, world.wishes[0]?.seconds], [20, 1_800])
  await world.run(870)
  assert.deepEqual([viewOf(world, 'ada').me.minutesLeftToday, world.wishes[0]?.seconds], [25, 3_000])
  await world.run(1_500)
  assert.equal(viewOf(world, 'ada').ended?.reason, 'time')
  await assert.rejects(world.press('ada'), { code: 'ERR_NO_MINUTES' })
})

test('a session outlives its owner by 5 minutes, or by 2 if somebody waits', async () => {
  const world = await World.with('ada', 'bob', 'cat')
  const playing = (): string => world.wishes.map(({ person }) => person).join()
  await world.press('ada')
  await world.settle()
  world.library.passes.set([])
  await world.tick(200)
  await world.press('bob')
  world.operate()
  await world.tick()
  assert.equal(playing(), 'ada,bob', 'a press for a free place ends nothing')
  await world.press('cat')
  assert.equal(playing(), 'bob')
  world.operate()
  await world.tick(299)
  assert.equal(playing(), 'bob,cat')
  await world.tick(1)
  assert.equal(playing(), 'cat')
})

test('a friend who may not see a game learns nothing of its sessions, and losing a group ends it', async () => {
  const world = await World.with('ada', 'kid')
  const setGroups = async (groups: string[]) =>
    await world.library.update(({ accounts }) => editPerson(accounts, { person: 'ada', groups }))
  await setGroups(['adults'])
  await world.press('ada', 'horror')
  await world.settle()
  assert.deepEqual([viewOf(world, 'kid').friends, viewOf(world, 'host').friends[0]?.access], [[], 'spectator'])
  await setGroups([])
  assert.equal(viewOf(world, 'ada').ended?.reason, 'removed')
})

test('closing a session removes its spectators, who come back with new ids when it opens again', async () => {
  const world = await World.with('ada', 'bob')
  await world.press('ada')
  const open = async (isOpen: boolean) =>
    await world.library.update(({ accounts, play }, facts) =>
      setOpen(accounts, play.sessions[0] as Session, isOpen, facts),
    )
  const watch = async () =>
    await world.library.update(({ play }, facts) => join(play.sessions[0] as Session, as(world, 'bob'), facts).id)
  const first = await open(true).then(watch)
  await assert.rejects(open(false).then(watch), { code: 'ERR_NO_SESSION' })
  const second = await open(true).then(watch)
  assert.deepEqual(
    [first, second].map((id) => admittedIds(world.state.accounts, world.wishes[0] as Session).has(id)),
    [false, true],
  )
  assert.notEqual(devicePassId(first, DEVICE), devicePassId(second, DEVICE))
})

test("a provider's groups admit and promote for 7 days, and a host's removal outweighs them", async () => {
  const { library, nowMs } = await World.with()
  const roleWith = async (groups: string[], playerGroups = ['family'], days = 0) => {
    const identity = { by: 'oidc' as const, issuer: 'i', subject: 's', name: 'Ada', groups }
    const token = await library.update(({ accounts }, facts) =>
      signInVouched(accounts, { identity, device: '', rules: { playerGroups, hostGroups: ['admins'] } }, facts),
    )
    return callerOf(library.state.accounts, token ?? '', nowMs + days * DAY_MS)?.person.role
  }
  assert.deepEqual(
    [
      await roleWith([], []),
      await roleWith(['admins']),
      await roleWith(['family']),
      await roleWith(['other']),
      await roleWith([], ['*'], 7),
    ],
    ['waiting', 'host', 'player', undefined, undefined],
  )
  await library.update(({ accounts }) => removePerson(accounts, providerHandle('i', 's')))
  assert.equal(await roleWith(['admins']), 'waiting')
})
