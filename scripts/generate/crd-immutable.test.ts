// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { withImmutableFields } from './crd-immutable.ts'
import { readCrdSchema } from './crd.ts'

const CRD = new URL('../../crds/nestriroom.yaml', import.meta.url)
const TEXT = readFileSync(CRD, 'utf8')

/** The lines that are generated for one more field in the list. */
function linesFor(field: string): string[] {
  const { schema } = readCrdSchema(CRD)
  const rule = schema['x-kubernetes-validations']?.find(({ message }) => message.includes('while the runner runs'))
  assert.ok(rule)
  rule.message += ` ${field}`
  const before = new Set(TEXT.split('\n'))
  const after = withImmutableFields(TEXT, schema).split('\n')
  return after.filter((line) => !before.has(line)).map((line) => line.trim())
}

test('a field that is added to the list is compared and named', () => {
  assert.deepEqual(linesFor('session.seats'), [
    '&& self.spec.session.seats == oldSelf.spec.session.seats',
    "+ (self.spec.session.seats == oldSelf.spec.session.seats ? '' : ' session.seats')",
  ])
})

test('a field that cannot be compared is refused by name', () => {
  assert.throws(() => linesFor('video.codek'), /spec\.video\.codek, which is not in the schema/)
  assert.throws(() => linesFor('storage.home'), /spec\.storage\.home needs a default/)
})
