// SPDX-License-Identifier: Apache-2.0
// The runner's node dies together with the relay, and is cut off while its game goes on, during play.

import { inspect, sees, showsGame } from '../support/library/pages.ts'
import { moveTo, report, restore, sharedNodeDies } from '../support/nodes/faults.ts'
import { assertWhole, startPlaying, threeNodes } from '../support/nodes/scene.ts'

const { scene, step } = threeNodes()

step('a friend plays and saves', async () => await startPlaying(scene))

step('the game restarts from its save when the node of relay and runner dies', async (t) => {
  report(t, await sharedNodeDies(scene))
  await assertWhole(scene)
})

step('player and host read that a node that is cut off still holds the home', async () => {
  await moveTo(scene, 'node0', 'relay', 'portal')
  await moveTo(scene, 'node2', 'runner')
  await scene.cluster.worker('node2').disconnect()
  await sees(scene.friend, 'The machine that ran this game does not answer', 120_000)
  await sees(scene.friend, 'Your saved games are held by a machine that does not answer', 150_000)
  await sees(scene.host, /still locks the home.*switch it off/)
  await inspect(scene.friend, 'cause-cut-off')
  await restore(scene, 'node2')
  await showsGame(scene.friend)
  await assertWhole(scene)
})
