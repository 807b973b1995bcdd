// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FormatChoice, VideoFormat } from '@nestri/protocol'
import { SeededRandom } from '../../test/mesh/random.ts'
import { CARD, player, spectator } from '../../test/support/format-devices.ts'
import type { FormatViewer } from './choose-format.ts'
import { CHANGE_TIMEOUT_MS, FormatPlan, RETRY_MS, RETURN_MS, SPECTATOR_RETURN_MS } from './format-plan.ts'

const WITHOUT_AV1 = CARD.filter(({ format }) => format !== 'av1')

/** A room whose runner makes each change at once, while `follows` is set. */
function openRoom(choices: readonly FormatChoice[] = WITHOUT_AV1, start?: VideoFormat) {
  const plan = new FormatPlan(choices, start, 0)
  const viewers = new Set<FormatViewer>()
  let nowMs = 0
  let last = plan.decide([], 0)
  plan.setSent(last.format)
  const decide = (): void => {
    const before = last.format
    last = plan.decide([...viewers], nowMs)
    if (last.format !== before) room.changes.push(last.format)
    if (room.follows) plan.setSent(last.decoder)
  }
  const room = {
    plan,
    decide,
    follows: true,
    changes: [] as VideoFormat[],
    refusals: () => [...last.refusals.values()],
    join: (viewer: FormatViewer) => {
      viewers.add(viewer)
      decide()
      return viewer
    },
    leave: (viewer: FormatViewer, end: 'closed' | 'lost' = 'closed') => {
      viewers.delete(viewer)
      plan.onLeave(viewer, end, nowMs)
      decide()
    },
    /** Decides only at the times that the plan asks for. */
    wait: (ms: number) => {
      const untilMs = nowMs + ms
      while (last.nextMs <= untilMs) {
        nowMs = last.nextMs
        decide()
      }
      nowMs = untilMs
    },
  }
  return room
}

for (const end of ['closed', 'lost'] as const) {
  test(`the format waits for a player whose connection was ${end}, and then returns`, () => {
    const room = openRoom()
    room.join(player('laptop'))
    room.leave(room.join(player('firefox')), end)
    room.wait(RETURN_MS[end] - 1)
    room.leave(room.join(player('firefox')), end)
    room.wait(RETURN_MS[end] - 1)
    assert.deepEqual(room.changes, ['h265', 'vp8'])
    room.wait(1)
    assert.deepEqual(room.changes, ['h265', 'vp8', 'h265'])
  })
}

test('the upgrade returns once after a spectator, and not after the next, until the players have left', () => {
  const room = openRoom()
  const owner = room.join(player('laptop'))
  for (let visit = 0; visit < 3; visit++) {
    room.leave(room.join(spectator('chromium')))
    room.wait(SPECTATOR_RETURN_MS)
  }
  assert.deepEqual(room.changes, ['h265', 'h264', 'h265', 'h264'])
  room.leave(owner)
  room.join(owner)
  assert.equal(room.changes.at(-1), 'h265')
})

test('however spectators and old pages come and go, they cause at most five changes, and none to software', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new SeededRandom(seed)
    const room = openRoom(CARD)
    room.join(player('desktop'))
    const devices = ['unknown', 'chromium', 'firefox', 'laptop', 'whep', 'moonlight'] as const
    const guests = [...devices.map(spectator), { ...spectator('unknown'), id: 'old page', isPlayer: true }]
    const here = new Set<FormatViewer>()
    for (let step = 0; step < 100; step++) {
      const guest =
        here.size > 1 || (here.size > 0 && random.chance(0.7)) ? random.pick([...here]) : random.pick(guests)
      if (here.delete(guest)) room.leave(guest, random.pick(['closed', 'lost'] as const))
      else here.add(room.join(guest))
      room.wait(random.pick([0, 1_000, 20_000, 600_000]))
    }
    const changes = room.changes.slice(1)
    assert.ok(changes.length <= 5 && !changes.includes('vp8'), `seed ${seed}: ${changes.join()}`)
  }
})

test('a change that takes too long is taken back with the reason, and tried again later', () => {
  const room = openRoom()
  room.follows = false
  room.join(player('firefox'))
  room.wait(CHANGE_TIMEOUT_MS)
  assert.deepEqual([room.changes, room.refusals()], [['vp8', 'h264'], ['CHANGE']])
  room.follows = true
  room.wait(RETRY_MS)
  assert.deepEqual([room.changes.at(-1), room.refusals()], ['vp8', []])
})

test('a format that the runner takes off its list is given up at once', () => {
  const room = openRoom()
  room.follows = false
  room.join(player('firefox'))
  room.plan.setChoices([{ format: 'h264', type: 'hardware' }], 0)
  room.decide()
  assert.deepEqual([room.changes, room.refusals()], [['vp8', 'h264'], ['CHANGE']])
})

test('a room with 10 bits falls back for a decoder of 8', () => {
  const room = openRoom([
    { format: 'h265', type: 'hardware' },
    { format: 'h264', type: 'hardware' },
  ])
  room.plan.setSent('h265-main10')
  room.join({ id: 'ten', isPlayer: true, decoders: { formats: ['h265-main10', 'h264'], hardware: [] } })
  assert.deepEqual(room.changes, [])
  room.join(player('laptop'))
  assert.deepEqual(room.changes, ['h264'])
})

test('after a restart of the relay, the format waits for its viewers to come back', () => {
  const room = openRoom(WITHOUT_AV1, 'vp8')
  room.join(player('laptop'))
  room.wait(RETURN_MS.closed - 1)
  room.join(player('firefox'))
  room.wait(RETRY_MS)
  assert.deepEqual(room.changes, [])
})

test("a spectator's change is taken back if only the CPU could make it", () => {
  const room = openRoom()
  room.join(player('laptop'))
  room.follows = false
  room.join(spectator('chromium'))
  room.plan.setChoices(
    WITHOUT_AV1.map((choice) => (choice.format === 'h264' ? { ...choice, type: 'software' } : choice)),
    0,
  )
  room.decide()
  assert.deepEqual(room.changes, ['h265', 'h264', 'h265'])
})

test('a room that started in VP8 for a released page keeps it, and takes its preferred format after that page', () => {
  const room = openRoom([
    { format: 'h264', type: 'hardware', isUpgrade: true, isPreferred: true },
    { format: 'vp8', type: 'software' },
  ])
  const released = room.join({ ...spectator('unknown'), isPlayer: true })
  room.join(player('chromium'))
  room.wait(2 * SPECTATOR_RETURN_MS)
  assert.deepEqual(room.changes, [])
  room.leave(released)
  room.wait(SPECTATOR_RETURN_MS)
  assert.deepEqual(room.changes, ['h264'])
})
