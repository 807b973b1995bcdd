// SPDX-License-Identifier: Apache-2.0
// The copy from before a save was spoilt outlives what a player does next.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SAVES_LIMITS } from '@nestri/protocol/library'
import { pruned } from '../src/copies/retention.ts'
import { TestHome } from './test-home.ts'

const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000]

for (const [file, minutes] of [
  ['Player.log', 20],
  ['settings.ini', 1],
] as const)
  test(`the good copy survives retries that write ${file}, and an evening of other games`, async (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: DAY_MS })
    using home = new TestHome('mkdir home/kart; echo early >home/kart/save')
    const play = async (script: string, length: number, game?: string) => {
      const copy = await home.play(script, game)
      t.mock.timers.tick(length * MINUTE_MS)
      return copy
    }
    await play('echo good >home/kart/save', 30)
    const good = await play(': >home/kart/save', 30)
    for (let retry = 0; retry < 8; retry++) await play(`echo ${retry} >home/kart/${file}`, minutes)
    for (let rom = 0; rom < 12; rom++) await play(`echo 1 >home/${rom}.state`, 10, `rom-${rom}`)
    await home.restore(good)
    assert.equal(home.sh('cat home/kart/save'), 'good')
  })

test("another game's progress outlives repeated going back", async () => {
  using home = new TestHome('mkdir home/{kart,mine}')
  const start = await home.play('echo 0 >home/kart/save')
  await home.play('echo progress >home/mine/save', 'mine')
  const { undo } = await home.restore(start)
  for (let attempt = 1; attempt <= 5; attempt++) await home.restore(await home.play(`echo ${attempt} >home/kart/save`))
  await home.restore(undo)
  assert.equal(home.sh('cat home/mine/save'), 'progress')
})

/** The ids that are left after ten sessions on each of twenty days. */
function keptAfterWeeks(replacedBytes: number, gameOf: (id: string) => string): string[] {
  let history: Parameters<typeof pruned>[0] = { version: 1, copies: [] }
  const empty = { before: 'session' as const, bytes: 0, files: 0, leftOut: [], leftOutCount: 0, affects: [] }
  for (let day = 1; day <= 20; day++)
    for (let session = 0; session < 10; session++) {
      const id = `${day}.${session}`
      const copy = { ...empty, id, game: gameOf(id), replacedBytes, atUnixMs: day * DAY_MS + session * 30 * MINUTE_MS }
      history = pruned({ ...history, copies: [copy, ...history.copies] }, SAVES_LIMITS)
    }
  return history.copies.map(({ id }) => id)
}

test('keeps the first copy of seven days, and bounds the number and size of older copies', () => {
  const days = ['20.0', '19.0', '18.0', '17.0', '16.0', '15.0', '14.0']
  assert.deepEqual(keptAfterWeeks(1, () => 'kart').slice(5), days)
  assert.deepEqual(keptAfterWeeks(SAVES_LIMITS.bytes, () => 'kart').slice(5), days.slice(0, 4))
  const ofMany = keptAfterWeeks(1, (id) => id)
  assert.deepEqual([ofMany.length, days.filter((id) => !ofMany.includes(id))], [48, []])
})
