// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countAudit, isWrite, parseAuditLog, resourceOf } from './audit.ts'
import type { AuditEvent } from './audit.ts'

function event(parts: Partial<AuditEvent>): AuditEvent {
  return {
    auditID: '1',
    stage: 'ResponseComplete',
    verb: 'get',
    user: { username: 'operator' },
    requestURI: '/',
    requestReceivedTimestamp: '2026-01-01T00:00:00.000000Z',
    ...parts,
  }
}

test('a watch that began and ended is one event, its end; a line that is still being written is left out', () => {
  const lines = [
    event({ auditID: 'a', stage: 'ResponseStarted', verb: 'watch' }),
    event({ auditID: 'b' }),
    event({ auditID: 'a', verb: 'watch' }),
  ].map((one) => JSON.stringify(one))
  const events = parseAuditLog(`${lines.join('\n')}\n{"auditID":"c","sta`)
  assert.deepEqual(
    events.map(({ auditID, stage }) => [auditID, stage]),
    [
      ['a', 'ResponseComplete'],
      ['b', 'ResponseComplete'],
    ],
  )
  assert.deepEqual(parseAuditLog(''), [])
})

test('a resource is named with its group and subresource, and counted by who did what', () => {
  const patch = event({
    verb: 'patch',
    objectRef: { apiGroup: 'apps', resource: 'statefulsets', subresource: 'status' },
  })
  const list = event({ verb: 'list', objectRef: { resource: 'pods' } })
  assert.equal(resourceOf(patch), 'apps/statefulsets/status')
  assert.equal(resourceOf(list), 'pods')
  assert.equal(resourceOf(event({})), '')
  assert.deepEqual([...countAudit([patch, list, patch], isWrite)], [['operator patch apps/statefulsets/status', 2]])
})

test('only what changes an object is a write', () => {
  const objectRef = { resource: 'pods' }
  for (const verb of ['create', 'update', 'patch', 'delete', 'deletecollection']) {
    assert.ok(isWrite(event({ verb, objectRef })))
  }
  for (const verb of ['get', 'list', 'watch']) assert.ok(!isWrite(event({ verb, objectRef })))
  assert.ok(!isWrite(event({ verb: 'create' })))
})
