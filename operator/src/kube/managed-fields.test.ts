// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { textWithoutManagedFields } from './managed-fields.ts'

const without = (object: object): unknown => JSON.parse(textWithoutManagedFields(Buffer.from(JSON.stringify(object))))

test('managed fields go and all else stays, whatever their managers and keys are called', () => {
  for (const text of ['kubectl', ']', '}]', '[[', '"]', '\\', '\\"]', 'k:{"ip":"[::1]"}', 'größe ]😀']) {
    const managedFields = [{ manager: text, fieldsV1: { [text]: {} } }, { unknown: [[text]] }]
    const metadata = { name: 'zoë', managedFields, uid: text }
    assert.deepEqual(without({ metadata, spec: [text] }), { metadata: { name: 'zoë', uid: text }, spec: [text] })
  }
})

test('an annotation that holds another object is not cut', () => {
  const annotations = { applied: JSON.stringify({ name: 'a', managedFields: [{}] }), managedFields: '[]' }
  const metadata = { name: 'a', annotations }
  assert.deepEqual(without({ metadata }), { metadata })
  assert.deepEqual(without({ metadata: { ...metadata, managedFields: [{}] } }), { metadata })
})

test('a line that ends among them stays as broken as it is', () => {
  const cut = '{"metadata":{"name":"a","managedFields":[{"manager":"]}}'
  assert.equal(textWithoutManagedFields(Buffer.from(cut)), cut)
})
