// SPDX-License-Identifier: Apache-2.0
// Random steps of a group that changes its game, against a model that knows only what an outsider could see.

import { test } from 'node:test'
import * as fc from 'fast-check'
import { GROUP_ACTIONS, GroupModel, type GroupStep } from '../../test/group-model.ts'
import { Site } from '../../test/site.ts'

test('a group follows in its order and only if asked, without links, former members, or guests outside the sandbox, and no request is lost', async () => {
  const steps = fc.array(fc.noBias(fc.tuple(fc.constantFrom(...GROUP_ACTIONS), fc.nat(59))), {
    maxLength: 35,
    size: 'max',
  })
  const property = fc.property(steps, async (sequence) => {
    await using site = await Site.open()
    const model = await GroupModel.open(site)
    for (const step of sequence) await model.run(step)
  })
  // The next game loses its sandbox while the group waits in the queue, and gets it back.
  const inQueue: GroupStep[] = [
    ['scan', 0],
    ['own', 0],
    ['change', 1],
    ['restart', 0],
    ['sandbox', 1],
    ['sandbox', 1],
    ['settle', 0],
  ]
  // Requests outlast a game that is played alone and one that is restricted, and are answered in the queue.
  const requests: GroupStep[] = [
    ['knock', 0],
    ['ask', 0],
    ['change', 10],
    ['hide', 0],
    ['change', 3],
    ['answer', 1],
    ['answer', 1],
    ['change', 1],
    ['knock', 0],
    ['answer', 1],
    ['settle', 0],
  ]
  await fc.assert(property, {
    seed: 1,
    examples: [[inQueue], [requests]],
    numRuns: process.env['NESTRI_TEST_LONG'] === '1' ? 1_000 : 40,
  })
})
