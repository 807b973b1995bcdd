// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HOME_LABEL } from '../../api/labels.ts'
import type { Node, PersistentVolumeClaim } from '../../kube/objects.ts'
import { SELECTED_NODE_ANNOTATION } from '../state/home-counts.ts'
import { countHomes } from './count-homes.ts'

const nodes = ['a', 'b'].map(
  (name) =>
    ({ metadata: { name, labels: { 'driver/node': name, 'topology.kubernetes.io/zone': name } } }) as unknown as Node,
)
/** The volume's name is its node affinity, as `KEY=VALUE`. */
const home = (volumeName: string, selected?: string, storageClassName = 'local') =>
  ({
    metadata: { labels: { [HOME_LABEL]: 'x' }, annotations: selected && { [SELECTED_NODE_ANNOTATION]: selected } },
    spec: { volumeName, storageClassName },
  }) as unknown as PersistentVolumeClaim
const volumes = {
  of: async (claim: PersistentVolumeClaim | undefined) => {
    const [key = '', value] = claim?.spec?.volumeName?.split('=') ?? []
    if (key === '') return undefined
    return value === undefined ? [] : [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }]
  },
}
const count = async (...claims: PersistentVolumeClaim[]) => {
  const counts = await countHomes({ claims, nodes, volumes, storageClassName: 'local' }, AbortSignal.timeout(1_000))
  return counts && Object.fromEntries(counts)
}

test('counts provisioned homes, those being provisioned, and those on static volumes', async () => {
  assert.deepEqual(await count(home('driver/node=a', 'a'), home('', 'a'), home('driver/node=b')), { a: 2, b: 1 })
})

test('gives no counts for network or zonal storage, even if a zone has one node', async () => {
  assert.equal(await count(home('nfs', 'a')), undefined)
  assert.equal(await count(home('topology.kubernetes.io/zone=a', 'a')), undefined)
})

test('gives empty counts before the first home of the class', async () => {
  assert.deepEqual(await count(home('driver/node=a', 'a', 'other')), {})
})
