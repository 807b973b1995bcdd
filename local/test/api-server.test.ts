// SPDX-License-Identifier: Apache-2.0
// A room file means the same to `npm start` as to a cluster: the text as it is goes to a real API server, which reads YAML
// by the library of kubectl, and what it makes of it is compared.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { after, before, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { crdSchemaOf, readRoom } from '../src/room-file/room-file.ts'
import { RULE_CASES } from './support/rule-cases.ts'

const CRDS = new URL('../../crds', import.meta.url).pathname
const SCHEMA = crdSchemaOf(readFileSync(`${CRDS}/nestriroom.yaml`, 'utf8'))
const ROOMS = '/apis/nestri.io/v1alpha1/namespaces/default/nestrirooms?dryRun=All&fieldValidation=Strict'

let api: ApiServer
before(async () => {
  api = await startApiServer()
  await applyCrds(api, CRDS)
})
after(async () => await api.stop())

/** What a cluster makes of a file: its spec, or undefined where it refuses it. */
async function byCluster(text: string): Promise<unknown> {
  const answer = await api.request<{ spec?: unknown }>('POST', ROOMS, { body: text, contentType: 'application/yaml' })
  return answer.status === 201 ? answer.json.spec : undefined
}

const HEAD = 'apiVersion: nestri.io/v1alpha1\nkind: NestriRoom\nmetadata: {name: demo}\n'
/** Lines of `spec`. */
const SPECS: readonly string[] = [
  'suspend: no',
  'suspend: Off',
  'suspend: y',
  'suspend: TRUE',
  'video: {cqp: 026}',
  'video: {cqp: 0o26}',
  'video: {cqp: 0x16}',
  'video: {cqp: 0b10110}',
  'video: {bitrateKbps: 6_000}',
  'video: {bitrateKbps: 6e3}',
  'video: {bitrateKbps: +6000}',
  'video:',
  'video: {bitrateKbps: }',
  'video: ~',
  'runner: {env: [{name: A, value: 2026-01-01}, {name: B, value: 1:30}]}',
  'runner: {env: [{name: A, value: }]}',
  'video: &v {bitrateKbps: 4000}\n  audio:\n    <<: {channels: 1}\n    codec: opus',
  'runner:\n    env:\n    - name: A\n      value: |\n        two\n        lines\n    - name: B\n      value: >-\n        one\n        line',
]

for (const spec of SPECS) {
  test(`${spec.replaceAll(/\s+/g, ' ')} means what it means in a cluster`, async () => {
    const text = `${HEAD}spec:\n  ${spec}\n`
    const [there, here] = [await byCluster(text), readRoom(text, SCHEMA)]
    assert.notEqual(there, undefined)
    assert.deepEqual(here.ok ? here.room.spec : here.problems, there)
  })
}

for (const spec of ['runner: {env: [{name: A, value: on}]}', 'runner: {env: [{name: A, value: 1_0}]}']) {
  test(`${spec} is refused there, and a note says so here`, async () => {
    const text = `${HEAD}spec:\n  ${spec}\n`
    assert.equal(await byCluster(text), undefined)
    const here = readRoom(text, SCHEMA)
    assert.match((here.ok && here.notes[0]) || '', /^a cluster refuses line 5: /)
  })
}

for (const spec of ['vdieo:', 'video: {codec: vp8, codec: h264}', 'labels: {a: }']) {
  test(`${spec} is refused by both`, async () => {
    const text = `${HEAD}spec:\n  ${spec}\n`
    assert.deepEqual([await byCluster(text), readRoom(text, SCHEMA).ok], [undefined, false])
  })
}

test('CEL rules give the same result and message as in a cluster', async () => {
  for (const [invalid, valid] of RULE_CASES) {
    const [bad, good] = [`${HEAD}spec: {${invalid}}\n`, `${HEAD}spec: {${valid}}\n`]
    const accepted = readRoom(good, SCHEMA)
    assert.deepEqual(accepted.ok ? accepted.room.spec : accepted.problems, await byCluster(good))

    const refused = readRoom(bad, SCHEMA)
    const messages = refused.ok ? [] : refused.problems.map(({ message }) => message.replace(/^spec\S*: /, ''))
    const answer = await api.request<{ message: string }>('POST', ROOMS, { body: bad, contentType: 'application/yaml' })
    assert.deepEqual([answer.status, messages.length], [422, 1], invalid)
    assert.ok(answer.json.message.endsWith(`: ${messages[0]}`), answer.json.message)
  }
})
