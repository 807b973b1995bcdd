// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NestriError } from '@nestri/protocol'
import type { SeatInfo } from '@nestri/protocol'
import * as fc from 'fast-check'
import { askEmulator } from './emulator-requests.ts'
import { Lineup, type LineupAction } from './lineup.ts'

const TRAITS = {
  owner: { owner: true },
  friend: { borrowsKeys: true },
  guest: { borrowsKeys: true },
  phone: { borrowsKeys: true, inputOnly: true },
}
const PEOPLE = ['owner', 'friend', 'guest', 'phone'] as const

function reachesRunner(seats: readonly SeatInfo[], id: string, hasControls = true): boolean {
  const [toRunner, toViewer] = [[] as unknown[], [] as unknown[]]
  const stats = { game: { state: 'playing', reason: '', againInMs: 0, hasControls } } as const
  const room = { seats, stats, runner: { send: (message: unknown) => void toRunner.push(message) } }
  askEmulator(
    room,
    { id, send: (one) => toViewer.push(one) },
    { type: 'emulator', id: 1, command: { action: 'reset' } },
  )
  assert.equal(toRunner.length + toViewer.length, 1)
  return toRunner.length === 1
}

test('a runner without the controls gets no request', () => {
  assert.equal(reachesRunner([{ seat: 0, holder: 'owner', connected: true, keys: true }], 'owner', false), false)
})

test('the owner can lend the keyboard with the only seat, and the borrower cannot pass it on', () => {
  const lineup = new Lineup([], 0)
  for (const id of PEOPLE) lineup.join({ id, takesSeat: true, traits: TRAITS[id] })
  for (const [from, to, lent, hasKeys] of [
    ['owner', 'friend', true, true],
    ['friend', 'guest', true, false],
    ['guest', 'owner', false, true],
    ['owner', 'friend', false, false],
    ['friend', 'owner', false, true],
    ['owner', 'phone', true, false],
  ] as const) {
    lineup.act(to, { type: 'seat-ask', seat: 0 }, 0)
    // The owner needs nobody's consent.
    if (to !== 'owner') lineup.act(from, { type: 'seat-grant', seat: 0, to, lent }, 0)
    assert.deepEqual([lineup.status[0]?.holder, lineup.status[0]?.keys], [to, hasKeys])
  }
})

test('only the owner reaches the emulator, and whoever the owner has lent the keyboard to during this visit', async () => {
  const [who, seat] = [fc.constantFrom(...PEOPLE), fc.nat(3)]
  const action: fc.Arbitrary<LineupAction> = fc.oneof(
    fc.record({ type: fc.constantFrom('seat-ask' as const, 'seat-release' as const), seat }),
    fc.record({ type: fc.constant('seat-lend' as const), seat, lent: fc.boolean() }),
    fc.record({ type: fc.constant('seat-grant' as const), seat, to: who, lent: fc.boolean() }),
  )
  const what = fc.oneof(
    fc.constantFrom(...(['join', 'join', 'screen', 'closed', 'lost', 'wait', 'move'] as const)),
    action,
  )
  const seen = { owner: 0, borrower: 0 }
  const property = fc.property(fc.array(fc.record({ who, what }), { minLength: 40, maxLength: 80 }), (steps) => {
    let [lineup, nowMs] = [new Lineup([], 0), 0]
    lineup.resize(3)
    const [here, loans] = [new Set<string>(), new Set<string | null | undefined>()]
    const act = (id: string, wish: LineupAction) => {
      if (!here.has(id)) return
      const holder = 'seat' in wish ? lineup.status[wish.seat]?.holder : undefined
      try {
        lineup.act(id, wish, nowMs)
        if (wish.type === 'seat-lend' && id === 'owner') loans[wish.lent ? 'add' : 'delete'](holder)
        if (wish.type === 'seat-grant' && id === 'owner' && wish.lent) loans.add(wish.to)
      } catch (error) {
        assert.ok(error instanceof NestriError)
      }
    }
    const check = () => {
      for (const person of PEOPLE) {
        const isSeated = lineup.status.some(({ holder }) => holder === person)
        const reaches = reachesRunner(lineup.status, person)
        if (person === 'owner') assert.equal(reaches, isSeated)
        else if (reaches) assert.ok(loans.has(person) && person !== 'phone', person)
        seen[person === 'owner' ? 'owner' : 'borrower'] += Number(reaches)
      }
    }
    for (const { who: id, what: step } of steps) {
      if (step === 'join' || step === 'screen') {
        lineup.join({ id, takesSeat: true, traits: { ...TRAITS[id], screenOnly: id === 'owner' && step === 'screen' } })
        here.add(id)
      } else if (step === 'wait') {
        lineup.expire((nowMs += 45_000))
        for (const other of PEOPLE) if (!here.has(other)) loans.delete(other)
      } else if (step === 'move') {
        lineup = new Lineup(lineup.status, nowMs)
        here.clear()
      } else if (typeof step === 'object') act(id, step)
      else if (here.delete(id)) lineup.leave(id, step, nowMs)
      check()
    }
  })
  await fc.assert(property, { seed: 80, numRuns: process.env['NESTRI_TEST_LONG'] === '1' ? 20_000 : 500 })
  assert.ok(seen.owner > 100 && seen.borrower > 100)
})
