// SPDX-License-Identifier: Apache-2.0
// Who moves which block of a cartridge for two, in RetroArch. The tests continue one session.

import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { KEY_CODES } from '@nestri/protocol'
import { plugInGamepad, tiltGamepad } from '../support/gamepad.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { addCartridge, assertMoves, holdBy, startCartridge } from '../support/library/two-players.ts'
import type { PageDevice, Person } from '../support/library/two-players.ts'
import { movedBetween, restingBlocks } from '../support/library/two-blocks.ts'

describe('an owner and a friend', () => {
  const scene = sceneOf(async () => await openMachineSite({ games: [], prepare: addCartridge }))
  let people: { owner: Person; friend: Person }
  let owner: PageDevice
  let friend: PageDevice
  before(async () => {
    people = await startCartridge(scene.host)
    friend = await people.friend('touch')
    owner = await people.owner('keyboard')
  })

  test('a friend on a phone is player 2 beside an owner on the keyboard', async () => {
    await assertMoves(friend.page, friend, 'green')
    await assertMoves(friend.page, owner, 'red')
  })

  test('no key resets, pauses or ends the game, or loads a state', async () => {
    const press = async (key: string) => await owner.page.keyboard.press(key, { delay: 40 })
    await press('F2')
    await assertMoves(friend.page, friend, 'green')
    const blocks = await restingBlocks(friend.page)
    // Not the arrows, which move the block, nor F1, which opens RetroArch's menu.
    const tried =
      /^(Key.|Digit.|F[3-9]|F1[0-2]|Space|Tab|Enter|Backspace|Backquote|Comma|Period|Page.+|Home|End|Delete)$/
    for (const key of [...KEY_CODES.keys()].filter((name) => tried.test(name))) await press(key)
    for (const key of ['Alt+F4', 'Escape', 'Escape']) await press(key)
    assert.deepEqual(movedBetween(blocks, await restingBlocks(friend.page)), [])
    await assertMoves(friend.page, friend, 'green')
  })

  test('the owner picks up a gamepad and is still player 1, also by its stick', async () => {
    await owner.page.evaluate(plugInGamepad)
    await assertMoves(friend.page, { hold: await holdBy('gamepad', owner.page) }, 'red')
    await assertMoves(
      friend.page,
      { hold: async (_, isDown) => await tiltGamepad(owner.page, 0, isDown ? -1 : 0) },
      'red',
    )
  })

  test('the owner continues on a phone while the first page is open, and is player 1', async () => {
    owner = await people.owner('touch')
    await assertMoves(friend.page, owner, 'red')
  })

  test('a friend with only a keyboard is player 2', async () => {
    await assertMoves(owner.page, await people.friend('keyboard'), 'green')
  })
})
