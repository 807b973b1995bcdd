// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aRoom } from '../../../test/support/room-fixtures.ts'
import type { Node } from '../../kube/objects.ts'
import type { GpuChoice } from './gpu.ts'
import { getsUserNamespace, hasUserNamespaces, isRunnerNode } from './user-namespaces.ts'
import type { UserNamespaceNodes } from './user-namespaces.ts'

interface About {
  kernel?: string
  runtime?: boolean
  labels?: Record<string, string>
  taints?: { key: string; value?: string; effect: string }[]
}

function aNode({ kernel = '6.12.0-1014-aws', runtime = true, labels = {}, taints = [] }: About = {}): Node {
  const handler = { features: { userNamespaces: runtime, recursiveReadOnlyMounts: true } }
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'node', labels },
    spec: { taints },
    status: {
      nodeInfo: { kernelVersion: kernel, operatingSystem: 'linux' },
      runtimeHandlers: [{ ...handler, name: 'runc' }, handler],
    },
  } as unknown as Node
}

function nodes(...all: Node[]): UserNamespaceNodes {
  const without = all.filter((node) => !hasUserNamespaces(node))
  return { some: without.length < all.length, without }
}

const NONE: GpuChoice = { kind: 'none' }
const NVIDIA: GpuChoice = {
  ...{ kind: 'extendedResource', vendor: 'nvidia', resource: 'nvidia.com/gpu', count: 1 },
  ...{ runtimeClass: '', env: {}, nodes: [] },
}
const OLD = { kernel: '5.15.0-173-generic' }

test('a node can where kubelet, runtime and kernel can', () => {
  const kernels = ['6.3.0', '6.12.0-1014-aws', '7.0.1', '6.1.0-49-amd64', '5.14.0-570.el9', 'unknown']
  assert.deepEqual(
    kernels.map((kernel) => hasUserNamespaces(aNode({ kernel }))),
    [true, true, true, false, false, false],
  )
  assert.equal(hasUserNamespaces(aNode({ runtime: false })), false)
  // A kubelet before 1.31 tells nothing of its runtime.
  const { runtimeHandlers: _, ...status } = aNode().status ?? {}
  assert.equal(hasUserNamespaces({ ...aNode(), status } as Node), false)
})

test('a room with a GPU gets a user namespace only where all shall have one', () => {
  const gets = (userNamespaces: 'auto' | 'true' | 'false', gpu: GpuChoice, ...all: Node[]): boolean =>
    getsUserNamespace({ userNamespaces }, aRoom(), { gpu, nodes: nodes(...all) })
  assert.deepEqual([gets('auto', NONE, aNode()), gets('auto', NVIDIA, aNode())], [true, false])
  assert.deepEqual([gets('true', NONE, aNode(OLD)), gets('true', NVIDIA, aNode(OLD))], [true, true])
  assert.deepEqual([gets('false', NONE, aNode()), gets('false', NVIDIA, aNode())], [false, false])
  // Nobody knows what an autoscaler will bring.
  assert.equal(gets('auto', NONE), false)
})

test('a room with a volume of somebody else gets none by itself: NFS cannot map ids', () => {
  const gets = (storage: object): boolean =>
    getsUserNamespace({ userNamespaces: 'auto' }, aRoom({ storage }), { gpu: NONE, nodes: nodes(aNode()) })
  assert.equal(gets({ saves: { enabled: true } }), true)
  assert.equal(gets({ saves: { enabled: true, existingClaim: 'nas' } }), false)
  assert.equal(gets({ library: { existingClaim: 'games' } }), false)
})

test('one node that cannot is enough where the room may land on it', () => {
  const room = aRoom({
    scheduling: {
      nodeSelector: { pool: 'games' },
      tolerations: [{ key: 'games', operator: 'Equal', value: 'yes', effect: 'NoSchedule' }],
    },
  })
  const besides = (about: About): boolean => {
    const old = aNode({ ...OLD, ...about })
    return getsUserNamespace({ userNamespaces: 'auto' }, room, { gpu: NONE, nodes: nodes(aNode(), old) })
  }
  const labels = { pool: 'games' }
  const taint = (key: string, value: string, effect = 'NoSchedule'): About => ({
    labels,
    taints: [{ key, value, effect }],
  })
  assert.equal(besides({ labels }), false)
  assert.equal(besides({ labels: { pool: 'databases' } }), true)
  assert.equal(besides(taint('nvidia.com/gpu', 'present')), true)
  assert.equal(besides(taint('games', 'yes')), false)
  assert.equal(besides(taint('games', 'no')), true)
  assert.equal(besides(taint('games', 'yes', 'NoExecute')), true)
  assert.equal(besides(taint('busy', '', 'PreferNoSchedule')), false)
  assert.equal(besides(taint('node.kubernetes.io/not-ready', '')), false, 'it will be ready again')
})

test('nodes of Windows do not count', () => {
  const node = aNode()
  const windows = { ...node, status: { ...node.status, nodeInfo: { operatingSystem: 'windows' } } } as Node
  assert.deepEqual([isRunnerNode(node), isRunnerNode(windows)], [true, false])
})
