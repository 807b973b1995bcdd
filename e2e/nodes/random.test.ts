// SPDX-License-Identifier: Apache-2.0
// Thirty random faults during play. E2E_SEED chooses other ones.

import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import * as faults from '../support/nodes/faults.ts'
import { poll } from '../support/nodes/installation.ts'
import { assertWhole, startPlaying, threeNodes } from '../support/nodes/scene.ts'

const seed = Number(process.env['E2E_SEED'] ?? 1)
const { scene, step } = threeNodes()

const KINDS = {
  "the relay's node dies": async () => await faults.relayNodeDies(scene),
  'the relay pod is replaced': async (roll: number) => await faults.relayIsReplaced(scene, roll % 2 === 0),
  "the portal's node dies": async () => await faults.portalNodeDies(scene),
  'the runner is deleted': async () => await faults.runnerIsDeleted(scene),
  'all nodes are drained': async () => await faults.nodesAreDrained(scene),
  // The node returns at any stage of the recovery.
  'a node is cut off': async (roll: number) => await faults.nodeIsCutOff(scene, `node${1 + (roll % 2)}`, roll * 1000),
}
const choice = fc.tuple(fc.constantFrom(...Object.entries(KINDS)), fc.integer({ min: 10, max: 180 }))
const chosen = await fc.sample(fc.noBias(choice), { seed, numRuns: 30 })

/** All objects, without the random parts of their names. */
async function inventory(): Promise<string> {
  const names = await scene.run(
    'get',
    'nr,pods,pvc,pv,secrets,configmaps,services,networkpolicies,leases',
    '-o',
    'name',
  )
  return names
    .replaceAll(/portal-[\da-f]{12}|-\w{6,10}-\w{5}$/gm, '*')
    .split('\n')
    .sort()
    .join('\n')
}

let before = ''

step('a friend plays and saves, and the host has a home', async () => {
  assert.equal(new Set(chosen.map(([[kind]]) => kind)).size, Object.keys(KINDS).length, 'the seed misses a kind')
  await startPlaying(scene, 'node2')
  await faults.hostPlays(scene, Date.now())
  before = await inventory()
})

for (const [at, [[kind, fault], roll]] of chosen.entries()) {
  step(`fault ${at + 1} of seed ${seed}: ${kind}`, async (t) => {
    faults.report(t, await fault(roll))
    await assertWhole(scene)
  })
}

step('every room plays or sleeps, and no object is left over', async () => {
  await poll('the objects of before', async () => (await inventory()) === before).catch(() => undefined)
  assert.equal(await inventory(), before)
  assert.equal(await scene.run('get', 'nr', '-o', 'jsonpath={.items[*].status.phase}'), 'Streaming Suspended')
})
