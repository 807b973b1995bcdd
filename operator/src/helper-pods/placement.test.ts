// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aRoom, CONFIG } from '../../test/support/room-fixtures.ts'
import type { Node, PersistentVolumeClaim } from '../kube/objects.ts'
import { SELECTED_NODE_ANNOTATION } from '../room/state/home-counts.ts'
import { gamesPlacement, volumePlacement } from './placement.ts'

const node = (name: string, ...taints: string[]) =>
  ({
    metadata: { name, labels: { 'kubernetes.io/hostname': name } },
    spec: { taints: taints.map((key) => ({ key, effect: 'NoSchedule' })) },
    status: { allocatable: { cpu: '4' }, conditions: [{ type: 'Ready', status: 'True' }] },
  }) as unknown as Node
const facts = {
  room: aRoom({ storage: { home: { name: 'ada', size: '1Gi' } }, scheduling: { nodeSelector: { pool: 'games' } } }),
  gameTolerations: [],
  homeCounts: undefined,
  config: CONFIG,
}

test("a pod for a bound volume tolerates the cordon and its own node's taints, but prefers other nodes", () => {
  const claim = {
    metadata: { annotations: { [SELECTED_NODE_ANNOTATION]: 'a' } },
    spec: { volumeName: 'v' },
  } as unknown as PersistentVolumeClaim
  const nodes = [node('a', 'repair', 'node.kubernetes.io/unreachable'), node('b', 'control-plane'), node('c')]
  const { nodeSelector, tolerations, affinity } = volumePlacement({ ...facts, claim, nodes })
  const keys = tolerations.map(({ key }) => key).filter((key) => !key?.includes('gpu'))
  assert.deepEqual([nodeSelector, keys], [{}, ['node.kubernetes.io/unschedulable', 'repair']])
  assert.match(
    JSON.stringify(affinity),
    /"matchFields":\[\{"key":"metadata.name","operator":"NotIn","values":\["a"\]\}\]/,
  )
})

test('a pod for a new home prefers the node with the fewest homes, and respects a cordon', () => {
  const nodes = [node('a'), node('b')]
  const room = aRoom({ storage: { home: { name: 'ada', size: '1Gi' } } })
  const placed = volumePlacement({ ...facts, room, claim: undefined, nodes, homeCounts: new Map([['a', 1]]) })
  assert.deepEqual(placed.tolerations, [])
  assert.match(JSON.stringify(placed.affinity), /"weight":50,.*\["b"\].*"weight":16,.*\["a"\]/)
})

test('a scanner may run on the GPU nodes to which its games are confined', () => {
  const { nodeSelector, tolerations } = gamesPlacement({ nodeSelector: { pool: 'gpu' } }, CONFIG)
  assert.deepEqual(nodeSelector, { pool: 'gpu' })
  assert.ok(tolerations.some(({ key }) => key === 'nvidia.com/gpu'))
})
