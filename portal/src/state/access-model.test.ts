// SPDX-License-Identifier: Apache-2.0
// Random invites, devices, guest links and removals, against a model that knows only what an outsider could see.

import { test } from 'node:test'
import * as fc from 'fast-check'
import { ACCESS_ACTIONS, AccessModel, type AccessStep } from '../../test/access-model.ts'
import { Site } from '../../test/site.ts'

test('nothing that a removed person or device created admits anybody as them or as a host, and a session can always be ended', async () => {
  const steps = fc.array(fc.noBias(fc.tuple(fc.constantFrom(...ACCESS_ACTIONS), fc.nat(59), fc.nat(59))), {
    maxLength: 80,
    size: 'max',
  })
  const property = fc.property(steps, async (sequence) => {
    await using site = await Site.open()
    const model = new AccessModel(site)
    for (const action of ['invite', 'accept'] as const) await model.run([action, 0, 0])
    for (const action of ['promote', 'play'] as const) await model.run([action, 0, 1])
    for (const step of sequence) await model.run(step)
    await model.run(['restart', 0, 0])
  })
  // A removed host's guest adds a device, and is promoted.
  const promotion: AccessStep[] = [
    ['invite', 0, 0],
    ['accept', 0, 0],
    ['removePerson', 0, 1],
    ['code', 0, 0],
    ['promote', 0, 1],
  ]
  await fc.assert(property, {
    seed: 1,
    examples: [[promotion]],
    numRuns: process.env['NESTRI_TEST_LONG'] === '1' ? 1_000 : 60,
  })
})
