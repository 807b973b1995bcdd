// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aPod, merged, unscheduled } from '../../test/support/room-fixtures.ts'
import type { Node } from '../kube/objects.ts'
import { nodeShortages, quotaShortages } from './shortages.ts'

const pod = (cpu: string) =>
  aPod({ spec: { containers: [{ name: 'runner', resources: { requests: { cpu }, limits: { memory: '2Gi' } } }] } })
const waiting = (cpu: string, message = '1 Insufficient cpu') => merged(pod(cpu), unscheduled(message))
const holders = new Map([
  ['a', pod('500m')],
  ['b', pod('500m')],
])
function load(name: string, others: string, spec = {}) {
  const status = { allocatable: { cpu: '2', pods: '110' }, conditions: [{ type: 'Ready', status: 'True' }] }
  const node = { metadata: { name, labels: { name } }, spec, status } as unknown as Node
  return { node, pods: [pod(others), ...holders.values()], holders }
}

test("a node's shortage counts the other workloads, and is left out if all sessions hold too little", () => {
  const held = { a: { cpu: 500 }, b: { cpu: 500 } }
  assert.deepEqual(nodeShortages(waiting('750m'), [], [load('n', '700m')]), [{ lacks: { cpu: 450 }, holders: held }])
  assert.deepEqual(nodeShortages(waiting('1500m'), [], [load('n', '700m')]), [])
})

test('the whole request is lacking if pods that the operator cannot see fill the node', () => {
  assert.deepEqual(nodeShortages(waiting('750m'), [], [load('n', '0')])[0]?.lacks, { cpu: 750 })
})

test('nodes that the pod cannot use have no shortage', () => {
  const elsewhere = [{ matchExpressions: [{ key: 'name', operator: 'In', values: ['m'] }] }]
  assert.deepEqual(nodeShortages(waiting('750m'), elsewhere, [load('n', '700m')]), [])
  for (const spec of [{ unschedulable: true }, { taints: [{ key: 'repair', effect: 'NoSchedule' }] }])
    assert.deepEqual(nodeShortages(waiting('750m'), [], [load('n', '700m', spec)]), [])
  assert.deepEqual(nodeShortages(waiting('750m', "1 node(s) didn't have free ports"), [], [load('n', '0')]), [])
})

test("a quota's shortage is read from its refusal, and only for what sessions hold", () => {
  const refusal = (requested: string, used: string, limited: string) =>
    `the quota …: pods "x" is forbidden: exceeded quota: tenant, requested: ${requested}, used: ${used}, limited: ${limited}. End another room`
  const [shortage] = quotaShortages(
    refusal('limits.memory=2Gi,pods=1', 'limits.memory=15Gi,pods=9', 'limits.memory=16Gi,pods=9'),
    holders,
  )
  assert.deepEqual(shortage?.lacks, { 'limits.memory': 2 ** 30 * 1_000, pods: 1_000 })
  assert.deepEqual(shortage?.holders['a'], { 'limits.memory': 2 ** 31 * 1_000, pods: 1_000 })
  assert.deepEqual(
    quotaShortages(refusal('requests.storage=2Gi', 'requests.storage=9Gi', 'requests.storage=10Gi'), holders),
    [],
  )
  assert.deepEqual(quotaShortages('it waits in queue games of Kueue', holders), [])
})
