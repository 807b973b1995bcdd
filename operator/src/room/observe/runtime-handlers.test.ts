// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TestCache } from '../../../test/support/cache.ts'
import { aRoom } from '../../../test/support/room-fixtures.ts'
import { resources } from '../../kube/objects.ts'
import type { Node } from '../../kube/objects.ts'
import { DEFAULT_GPU_CONFIG as gpu } from '../state/config.ts'
import { chooseGpu } from '../state/gpu.ts'
import { DEVICE_CLASSES, RUNTIME_CLASSES } from '../state/informers.ts'
import { ClusterView } from './cluster.ts'
import type { RuntimeClass } from './runtime-handlers.ts'

function aNode(name: string, gpus: number, handlers: string[], labels: Record<string, string> = {}): Node {
  const status = {
    allocatable: { 'nvidia.com/gpu': String(gpus) },
    runtimeHandlers: handlers.map((name) => ({ name })),
  }
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, status }
}

/** The class of a room with an NVIDIA GPU after each of these nodes was added or changed. */
function classesAfter(changes: Node[], { handler = 'nvidia', runtimeClassName = '' } = {}): string[] {
  const nodes = new TestCache(resources.nodes)
  const runtimeClasses = new TestCache(RUNTIME_CLASSES)
  const nvidia: RuntimeClass = { apiVersion: 'v1', kind: 'RuntimeClass', metadata: { name: 'nvidia' }, handler }
  runtimeClasses.set(nvidia)
  const caches = {
    nodes,
    runtimeClasses,
    pods: new TestCache(resources.pods),
    deviceClasses: new TestCache(DEVICE_CLASSES),
  }
  const view = new ClusterView({ ...caches, gpu, onGpus: () => {}, onNode: () => {}, onQueue: () => {} })
  const { spec } = aRoom({ gpu: { mode: 'exclusive', vendor: 'nvidia', runtimeClassName } })
  return changes.map((node) => {
    nodes.set(node)
    const choice = chooseGpu(spec.gpu, gpu, view.gpus)
    return 'runtimeClass' in choice ? choice.runtimeClass : choice.kind
  })
}

test('the RuntimeClass nvidia is left out while the GPU nodes list their handlers without it', () => {
  assert.deepEqual(classesAfter([aNode('a', 1, ['', 'runc']), aNode('a', 1, ['', 'nvidia'])]), ['', 'nvidia'])
  assert.deepEqual(classesAfter([aNode('dra', 0, ['runc'], { 'nvidia.com/gpu.product': 'L4' })]), [''])
})

test('the RuntimeClass stays where a GPU node may need it, and where the room names it', () => {
  assert.deepEqual(classesAfter([aNode('no-gpu', 0, ['runc'])]), ['nvidia'], 'an autoscaler may add a GPU node')
  assert.deepEqual(classesAfter([aNode('no-list', 1, []), aNode('a', 1, ['runc'])]), ['nvidia', 'nvidia'])
  assert.deepEqual(classesAfter([aNode('a', 1, ['cdi'])], { handler: 'cdi' }), ['nvidia'])
  assert.deepEqual(classesAfter([aNode('a', 1, ['runc'])], { runtimeClassName: 'nvidia' }), ['nvidia'])
})
