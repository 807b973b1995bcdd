// SPDX-License-Identifier: Apache-2.0
// The portal's node dies, a runner is deleted, all nodes are drained, and a node is cut off, during play.

import {
  moveTo,
  nodeIsCutOff,
  nodesAreDrained,
  portalNodeDies,
  report,
  runnerIsDeleted,
} from '../support/nodes/faults.ts'
import { assertWhole, startPlaying, threeNodes } from '../support/nodes/scene.ts'

const { scene, step } = threeNodes()

step('a friend plays and saves', async () => await startPlaying(scene))

step("Play works within 45 s after the portal's node turned NotReady", async (t) => {
  report(t, await portalNodeDies(scene), 45)
  await assertWhole(scene)
})

for (const [title, fault] of Object.entries({
  'a deleted runner is replaced, with the save': runnerIsDeleted,
  'draining all nodes in turn loses nothing': nodesAreDrained,
})) {
  step(title, async (t) => {
    report(t, await fault(scene))
    await assertWhole(scene)
  })
}

step('a node that is cut off for 3 minutes leaves one game on the home, and one portal', async (t) => {
  await moveTo(scene, 'node2', 'portal', 'runner', 'relay')
  report(t, await nodeIsCutOff(scene, 'node2', 180_000))
  await assertWhole(scene)
})
