// SPDX-License-Identifier: Apache-2.0
// The operator has exactly the rights that it uses: what it asked of the API server in all journeys, by the audit log, is
// compared with what the chart gives it. Runs after the other journeys.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe } from 'node:test'
import { parseAuditLog } from '@nestri/cluster'
import type { AuditEvent } from '@nestri/cluster'
import '@nestri/testing/end-process'
import { openSuite, OPERATOR_NAMESPACE, step } from '../support/cluster/suite.ts'

const OPERATOR = `system:serviceaccount:${OPERATOR_NAMESPACE}:nestri-operator`

interface Rule {
  apiGroups: string[]
  resources: string[]
  verbs: string[]
}

/** Rights that are used only where something goes wrong, or where the API server is another one. */
const RARE: readonly string[] = [
  // The pod of a room is there although the cache did not show it.
  'get pods',
  // A volume that is somebody else's, and one that is to grow.
  'get persistentvolumeclaims',
  'patch persistentvolumeclaims',
  // No request uses them: OpenShift looks for them when an object is made that blocks the deletion of its room or relay.
  'update nestrirooms/finalizers.nestri.io',
  'update nestrirelays/finalizers.nestri.io',
  // OpenShift also demands these of whoever adopts a restored object.
  'delete secrets',
  'delete configmaps',
  'delete statefulsets.apps',
  'delete poddisruptionbudgets.policy',
  // The journey with a collection runs on a cluster of its own.
  'patch nestricollections/status.nestri.io',
  'list limitranges',
  // A room cannot be scheduled because of its volume.
  'get persistentvolumes',
]

/** The chart grants these with a portal, in its namespace. That Role has gone with the library's journey. */
const WITH_PORTAL = [
  ...['create', 'patch', 'delete'].map((verb) => `${verb} nestrirooms.nestri.io`),
  'delete persistentvolumeclaims',
]

/** Server-side apply of what is not there yet is a patch that needs the right to create; a watch lists by itself where the server can. */
function impliedBy(used: ReadonlySet<string>, right: string): boolean {
  const [verb = '', resource = ''] = right.split(' ')
  return (verb === 'create' && used.has(`patch ${resource}`)) || (verb === 'list' && used.has(`watch ${resource}`))
}

describe('the rights of the operator', async () => {
  const suite = await openSuite()
  const { cluster, kubectl } = suite
  const all = process.env['NESTRI_E2E_ALL'] === '1'
  const log = await readFile(join(cluster?.logs ?? '', 'audit.log'), 'utf8').catch(() => '')
  // Clusters write one where they are brought up for the journeys.
  if (log === '') return

  const granted = async (): Promise<Set<string>> => {
    const roles = [
      ['clusterrole', `nestri-operator-${OPERATOR_NAMESPACE}`],
      ['role', 'nestri-operator-lease'],
    ]
    const found = await Promise.all(
      roles.map(async (role) => await kubectl.get<{ rules: Rule[] }>(OPERATOR_NAMESPACE, role)),
    )
    const rights = found
      .flatMap((role) => role?.rules ?? [])
      .flatMap(({ apiGroups, resources, verbs }) =>
        apiGroups.flatMap((group) =>
          resources.flatMap((resource) => verbs.map((verb) => rightOf(verb, group, resource))),
        ),
      )
    return new Set(rights)
  }
  const events = parseAuditLog(log).filter(({ user }) => user.username === OPERATOR)
  const wanted = new Set(events.flatMap(rightOfEvent))

  step('are all that it asked for', async () => {
    const has = await granted()
    assert.ok(wanted.size > 0, 'the audit log tells what the operator did')
    assert.deepEqual([...wanted].filter((right) => !has.has(right) && !WITH_PORTAL.includes(right)).toSorted(), [])
  })

  step('are no more than that', async (t) => {
    if (!all) {
      t.skip('not all journeys were run')
      return
    }
    const has = await granted()
    const idle = [...has].filter((right) => !wanted.has(right) && !impliedBy(wanted, right) && !RARE.includes(right))
    assert.deepEqual(idle.toSorted(), [])
  })
})

function rightOf(verb: string, group: string, resource: string): string {
  return `${verb} ${resource}${group === '' ? '' : `.${group}`}`
}

function rightOfEvent({ verb, objectRef }: AuditEvent): string[] {
  if (objectRef === undefined) return []
  const { apiGroup = '', resource, subresource } = objectRef
  return [rightOf(verb, apiGroup, subresource === undefined ? resource : `${resource}/${subresource}`)]
}
