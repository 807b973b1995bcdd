// SPDX-License-Identifier: Apache-2.0
// The long journeys of a library on a cluster.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openSuite } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { endAll, sceneOf } from '../support/library/first-journeys.ts'
import { longJourneys } from '../support/library/long-journeys.ts'
import { drawsGame, newFriend, pressPlay, until } from '../support/library/pages.ts'

const suite = await openSuite()
const scene = sceneOf(async () => await openClusterSite(suite))

test('each example game plays in the demo image', async () => {
  const examples = ['-n', LIBRARY_NAMESPACE, '-k', `${ROOT}examples/games`]
  await suite.kubectl.run(['apply', ...examples])
  await using _applied = { [Symbol.asyncDispose]: async () => void (await suite.kubectl.run(['delete', ...examples])) }
  await using friend = await newFriend(scene.host, 'Player 2')
  const tiles = friend.locator('.tile:has([data-fit="fill"])')
  await until('four covers', async () => (await tiles.count()) === 4)
  for (const title of await tiles.allInnerTexts()) {
    await pressPlay(friend, title)
    await drawsGame(friend)
    assert.equal(await scene.site.countRooms(), 1)
    await endAll(scene, 'player-2')
  }
})

longJourneys(scene)
